package akkord.protocol.group;

import akkord.protocol.group.streams.Endpoint;
import akkord.protocol.group.streams.TaskOffset;
import akkord.protocol.group.streams.Tasks;
import akkord.protocol.group.streams.Topology;
import akkord.protocol.security.AclSubject;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat, join or leave in a streams group. Null fields are unchanged.
 *
 * @param memberId chosen by the member; never empty
 * @param memberEpoch the member's current epoch, or one of this record's constants
 * @param heardRevision the last {@link StreamsHeartbeatSeen#revision} that the member received
 * @param rebalanceTimeoutMillis how long the member may take to apply an assignment; -1 if unchanged
 * @param topology sent when joining
 * @param owned the tasks that the member runs
 * @param processId members of the same process share its state
 * @param offsets the member's positions in its tasks' changelogs
 * @param endOffsets the end offsets of those changelogs
 * @param endsAll whether the whole application should shut down
 * @param subject its ACLs limit the topics that may be created for the member; null for no limit
 */
public record StreamsHeartbeat(
        String memberId,
        int memberEpoch,
        @Nullable String instanceId,
        @Nullable String rackId,
        String clientId,
        String clientHost,
        int heardRevision,
        int rebalanceTimeoutMillis,
        @Nullable Topology topology,
        @Nullable Tasks owned,
        @Nullable String processId,
        @Nullable Endpoint endpoint,
        @Nullable Map<String, String> clientTags,
        @Nullable List<TaskOffset> offsets,
        @Nullable List<TaskOffset> endOffsets,
        boolean endsAll,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable AclSubject subject) {

    /** For a member without ACL restrictions. */
    public StreamsHeartbeat(
            String memberId,
            int memberEpoch,
            @Nullable String instanceId,
            @Nullable String rackId,
            String clientId,
            String clientHost,
            int heardRevision,
            int rebalanceTimeoutMillis,
            @Nullable Topology topology,
            @Nullable Tasks owned,
            @Nullable String processId,
            @Nullable Endpoint endpoint,
            @Nullable Map<String, String> clientTags,
            @Nullable List<TaskOffset> offsets,
            @Nullable List<TaskOffset> endOffsets,
            boolean endsAll) {
        this(
                memberId,
                memberEpoch,
                instanceId,
                rackId,
                clientId,
                clientHost,
                heardRevision,
                rebalanceTimeoutMillis,
                topology,
                owned,
                processId,
                endpoint,
                clientTags,
                offsets,
                endOffsets,
                endsAll,
                null);
    }

    public static final int JOINS = 0;
    public static final int LEAVES = -1;

    /** A static member that will be back. */
    public static final int LEAVES_FOR_NOW = -2;
}
