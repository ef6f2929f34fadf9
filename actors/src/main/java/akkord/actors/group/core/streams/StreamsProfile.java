package akkord.actors.group.core.streams;

import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.streams.Endpoint;
import akkord.protocol.group.streams.Topology;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client details that a member has sent.
 *
 * @param rebalanceTimeoutMillis how long the member may take to apply an assignment
 * @param processId shared by the members in one process
 * @param endpoint where the process serves interactive queries; null if it does not
 * @param clientTags used to spread standby replicas
 */
public record StreamsProfile(
        @Nullable String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMillis,
        int topologyEpoch,
        String processId,
        @Nullable Endpoint endpoint,
        Map<String, String> clientTags) {

    private static final int AS_BEFORE = -1;

    /** The profile before the first heartbeat. */
    public static final StreamsProfile BLANK = new StreamsProfile(null, "", "", 0, 0, "", null, Map.of());

    public StreamsProfile {
        clientTags = Map.copyOf(clientTags);
    }

    /** Applies the fields that are set in the heartbeat. */
    public StreamsProfile with(StreamsHeartbeat beat) {
        Topology topology = beat.topology();
        return new StreamsProfile(
                beat.rackId() == null ? rackId : beat.rackId(),
                beat.clientId(),
                beat.clientHost(),
                beat.rebalanceTimeoutMillis() == AS_BEFORE ? rebalanceTimeoutMillis : beat.rebalanceTimeoutMillis(),
                topology == null ? topologyEpoch : topology.epoch(),
                Objects.requireNonNullElse(beat.processId(), processId),
                beat.endpoint() == null ? endpoint : beat.endpoint(),
                Objects.requireNonNullElse(beat.clientTags(), clientTags));
    }

    /** Whether both are equal in the fields that call for a new assignment. */
    public boolean hasSameAssignmentInputs(StreamsProfile other) {
        return processId.equals(other.processId)
                && Objects.equals(rackId, other.rackId)
                && clientTags.equals(other.clientTags)
                && topologyEpoch == other.topologyEpoch;
    }
}
