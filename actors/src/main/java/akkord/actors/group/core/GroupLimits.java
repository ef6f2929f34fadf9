package akkord.actors.group.core;

import akkord.actors.group.core.streams.StreamsLimits;
import akkord.protocol.config.BrokerSettings;
import java.util.concurrent.TimeUnit;

/**
 * The limits, timeouts and retention times of groups.
 *
 * @param noteLengthMax the maximum length of an offset's metadata in characters, although Kafka's setting says bytes
 * @param newMemberJoinMillis how long a new member may wait for its first generation
 * @param expectedMax the maximum number of pending members, which were given an id and have not rejoined with it
 * @param closing how closed connections affect sessions
 */
public record GroupLimits(
        int sessionTimeoutMillisMin,
        int sessionTimeoutMillisMax,
        int initialRebalanceDelayMillis,
        int membersMax,
        int noteLengthMax,
        long offsetsRetentionMillis,
        long newMemberJoinMillis,
        int expectedMax,
        ConsumerLimits consumers,
        ShareLimits shares,
        StreamsLimits streams,
        ClosedConnectionLimits closing) {

    public static GroupLimits of(
            BrokerSettings settings,
            long newMemberJoinMillis,
            int expectedMax,
            MemberPace pace,
            ClosedConnectionLimits closing) {
        return new GroupLimits(
                settings.integer("group.min.session.timeout.ms"),
                settings.integer("group.max.session.timeout.ms"),
                settings.integer("group.initial.rebalance.delay.ms"),
                settings.integer("group.max.size"),
                settings.integer("offset.metadata.max.bytes"),
                TimeUnit.MINUTES.toMillis(settings.integer("offsets.retention.minutes")),
                newMemberJoinMillis,
                expectedMax,
                ConsumerLimits.of(settings, pace),
                ShareLimits.of(settings, pace.heartbeatPerMemberMillis(), pace.unsettledHeartbeatMillis()),
                StreamsLimits.of(settings, pace.heartbeatPerMemberMillis(), pace.unsettledHeartbeatMillis()),
                closing);
    }
}
