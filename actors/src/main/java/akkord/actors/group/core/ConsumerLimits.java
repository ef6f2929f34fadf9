package akkord.actors.group.core;

import akkord.actors.group.core.consumer.Assignor;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfig;
import java.util.Arrays;
import java.util.List;

/**
 * Limits for members that use the consumer protocol.
 *
 * @param heartbeatMillis the maximum heartbeat interval
 * @param heartbeatPerMemberMillis the heartbeat interval per member in the group. Small groups beat more often, because
 *     a member learns of released partitions only from a heartbeat
 * @param unsettledHeartbeatMillis the interval while a member waits for a partition that another still owns; also the
 *     minimum interval
 * @param assignmentPerMemberMillis the delay, per member in the group, between an assignment and the next one for new
 *     members, so that members that join together share one assignment
 * @param assignors the names of the enabled assignors, the default first
 * @param migration the directions in which a non-empty group may change its protocol
 */
public record ConsumerLimits(
        int sessionTimeoutMillis,
        int heartbeatMillis,
        int heartbeatPerMemberMillis,
        int unsettledHeartbeatMillis,
        int assignmentPerMemberMillis,
        int membersMax,
        List<String> assignors,
        MigrationPolicy migration) {

    /** The maximum delay of a new member's assignment. */
    private static final int ASSIGNMENT_MILLIS_MAX = 1_000;

    /** Limits with bidirectional migration and no assignment delay. */
    public ConsumerLimits(
            int sessionTimeoutMillis,
            int heartbeatMillis,
            int heartbeatPerMemberMillis,
            int unsettledHeartbeatMillis,
            int membersMax,
            List<String> assignors) {
        this(
                sessionTimeoutMillis,
                heartbeatMillis,
                heartbeatPerMemberMillis,
                unsettledHeartbeatMillis,
                0,
                membersMax,
                assignors,
                MigrationPolicy.BIDIRECTIONAL);
    }

    /**
     * The heartbeat interval for a member.
     *
     * @param settled whether the member has reached its target assignment
     */
    int heartbeatMillis(boolean settled, int members) {
        if (!settled) return unsettledHeartbeatMillis;
        long shared = Math.max(unsettledHeartbeatMillis, (long) heartbeatPerMemberMillis * members);
        return (int) Math.min(heartbeatMillis, shared);
    }

    /** The minimum interval between assignments that are caused only by new members. */
    int assignmentMillis(int members) {
        return (int) Math.min(ASSIGNMENT_MILLIS_MAX, (long) assignmentPerMemberMillis * members);
    }

    /** Applies the group's own settings. */
    ConsumerLimits with(GroupConfig group) {
        if (group.own().isEmpty()) return this;
        int heartbeat = group.integer("consumer.heartbeat.interval.ms");
        return new ConsumerLimits(
                group.integer("consumer.session.timeout.ms"),
                heartbeat,
                heartbeatPerMemberMillis,
                Math.min(heartbeat, unsettledHeartbeatMillis),
                assignmentPerMemberMillis,
                membersMax,
                assignors,
                migration);
    }

    static ConsumerLimits of(BrokerSettings settings, MemberPace pace) {
        List<String> assignors = Arrays.stream(String.valueOf(settings.text("group.consumer.assignors"))
                        .split(","))
                .map(String::trim)
                .filter(name -> !name.isEmpty())
                .toList();
        int heartbeat = settings.integer("group.consumer.heartbeat.interval.ms");
        return new ConsumerLimits(
                settings.integer("group.consumer.session.timeout.ms"),
                heartbeat,
                pace.heartbeatPerMemberMillis(),
                Math.min(heartbeat, pace.unsettledHeartbeatMillis()),
                pace.assignmentPerMemberMillis(),
                settings.integer("group.consumer.max.size"),
                assignors.isEmpty() ? Assignor.ALL.stream().map(Assignor::name).toList() : assignors,
                MigrationPolicy.of(String.valueOf(settings.text("group.consumer.migration.policy"))));
    }
}
