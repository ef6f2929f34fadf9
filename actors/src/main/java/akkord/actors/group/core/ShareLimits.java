package akkord.actors.group.core;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfig;

/**
 * Limits for members of share groups.
 *
 * @param heartbeatMillis the maximum heartbeat interval
 * @param heartbeatPerMemberMillis the heartbeat interval per member in the group. Small groups beat more often, because
 *     a member learns of released partitions only from a heartbeat
 * @param soonestHeartbeatMillis the minimum heartbeat interval
 */
public record ShareLimits(
        int sessionTimeoutMillis,
        int heartbeatMillis,
        int heartbeatPerMemberMillis,
        int soonestHeartbeatMillis,
        int membersMax) {

    /** The heartbeat interval for a group of this size. */
    int heartbeatMillis(int members) {
        long shared = Math.max(soonestHeartbeatMillis, (long) heartbeatPerMemberMillis * members);
        return (int) Math.min(heartbeatMillis, shared);
    }

    /** Applies the group's own settings. */
    ShareLimits with(GroupConfig group) {
        if (group.own().isEmpty()) return this;
        return new ShareLimits(
                group.integer("share.session.timeout.ms"),
                group.integer("share.heartbeat.interval.ms"),
                heartbeatPerMemberMillis,
                soonestHeartbeatMillis,
                membersMax);
    }

    static ShareLimits of(BrokerSettings settings, int heartbeatPerMemberMillis, int soonestHeartbeatMillis) {
        return new ShareLimits(
                settings.integer("group.share.session.timeout.ms"),
                settings.integer("group.share.heartbeat.interval.ms"),
                heartbeatPerMemberMillis,
                soonestHeartbeatMillis,
                settings.integer("group.share.max.size"));
    }
}
