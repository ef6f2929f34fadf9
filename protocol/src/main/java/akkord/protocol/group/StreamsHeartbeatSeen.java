package akkord.protocol.group;

import akkord.protocol.domain.Refusal;
import akkord.protocol.group.streams.EndpointPartitions;
import akkord.protocol.group.streams.StreamsStatus;
import akkord.protocol.group.streams.Tasks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeat response in a streams group.
 *
 * @param heartbeatIntervalMillis the longest time until the next heartbeat
 * @param revision the revision of the group's information; the member echoes it to confirm receipt
 * @param tasks the member's assignment; null if unchanged
 * @param endpoints which endpoint serves queries for which partitions; null if unchanged
 * @param offsetIntervalMillis how often the member should report its task offsets
 * @param acceptableLag the lag, in records, up to which a copy of a task's state counts as caught up
 */
public record StreamsHeartbeatSeen(
        @Nullable Refusal why,
        String memberId,
        int memberEpoch,
        int heartbeatIntervalMillis,
        int revision,
        @Nullable Tasks tasks,
        @Nullable List<EndpointPartitions> endpoints,
        List<StreamsStatus> status,
        int offsetIntervalMillis,
        long acceptableLag)
        implements GroupMessage {

    public static StreamsHeartbeatSeen refused(Refusal why) {
        return new StreamsHeartbeatSeen(why, "", 0, 0, 0, null, null, List.of(), 0, 0);
    }

    /** The response to a member that has left. */
    public static StreamsHeartbeatSeen left(String memberId, int memberEpoch) {
        return new StreamsHeartbeatSeen(null, memberId, memberEpoch, 0, 0, null, null, List.of(), 0, 0);
    }
}
