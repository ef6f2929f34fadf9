package akkord.actors.group.core.streams;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfig;
import java.util.Arrays;
import java.util.List;

/**
 * Limits for members of streams groups.
 *
 * @param heartbeatMillis the maximum heartbeat interval
 * @param heartbeatPerMemberMillis the heartbeat interval per member in the group. Small groups beat more often, because
 *     a member learns of released tasks only from a heartbeat
 * @param soonestHeartbeatMillis the minimum heartbeat interval
 * @param initialDelayMillis how long the first member of a group waits for others
 * @param assignmentIntervalMillis how long later members wait for others that join with them
 * @param offsetIntervalMillis how often members report their task offsets
 * @param acceptableLag the lag in records up to which a task's state counts as caught up
 */
public record StreamsLimits(
        int sessionTimeoutMillis,
        int heartbeatMillis,
        int heartbeatPerMemberMillis,
        int soonestHeartbeatMillis,
        int membersMax,
        int initialDelayMillis,
        int assignmentIntervalMillis,
        int offsetIntervalMillis,
        long acceptableLag,
        SharingRules rules) {

    /** The heartbeat interval for a group of this size. */
    int heartbeatMillis(int members) {
        long shared = Math.max(soonestHeartbeatMillis, (long) heartbeatPerMemberMillis * members);
        return (int) Math.min(heartbeatMillis, shared);
    }

    /** Applies the group's own settings and the node's dynamic ones. */
    public StreamsLimits with(GroupConfig group) {
        int intervalMillis = group.integer("streams.assignment.interval.ms");
        if (group.own().isEmpty()) return assigningEvery(intervalMillis);
        return new StreamsLimits(
                group.integer("streams.session.timeout.ms"),
                group.integer("streams.heartbeat.interval.ms"),
                heartbeatPerMemberMillis,
                soonestHeartbeatMillis,
                membersMax,
                group.integer("streams.initial.rebalance.delay.ms"),
                intervalMillis,
                group.integer("streams.task.offset.interval.ms"),
                group.number("streams.acceptable.recovery.lag"),
                new SharingRules(
                        group.integer("streams.num.standby.replicas"),
                        group.list("streams.rack.aware.assignment.tags")));
    }

    private StreamsLimits assigningEvery(int intervalMillis) {
        if (intervalMillis == assignmentIntervalMillis) return this;
        return new StreamsLimits(
                sessionTimeoutMillis,
                heartbeatMillis,
                heartbeatPerMemberMillis,
                soonestHeartbeatMillis,
                membersMax,
                initialDelayMillis,
                intervalMillis,
                offsetIntervalMillis,
                acceptableLag,
                rules);
    }

    public static StreamsLimits of(BrokerSettings settings, int heartbeatPerMemberMillis, int soonestHeartbeatMillis) {
        return new StreamsLimits(
                settings.integer("group.streams.session.timeout.ms"),
                settings.integer("group.streams.heartbeat.interval.ms"),
                heartbeatPerMemberMillis,
                soonestHeartbeatMillis,
                settings.integer("group.streams.max.size"),
                settings.integer("group.streams.initial.rebalance.delay.ms"),
                settings.integer("group.streams.assignment.interval.ms"),
                settings.integer("group.streams.task.offset.interval.ms"),
                settings.number("group.streams.acceptable.recovery.lag"),
                new SharingRules(
                        settings.integer("group.streams.num.standby.replicas"),
                        tags(String.valueOf(settings.text("group.streams.rack.aware.assignment.tags")))));
    }

    private static List<String> tags(String names) {
        return Arrays.stream(names.split(","))
                .map(String::trim)
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
