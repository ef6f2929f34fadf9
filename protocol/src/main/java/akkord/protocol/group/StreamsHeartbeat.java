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
 * A member of a streams group is there, joins or leaves. Null where it says nothing new.
 *
 * @param memberId chosen by the member; never empty
 * @param memberEpoch the one it is in, or one of the constants here
 * @param heardRevision the {@link StreamsHeartbeatSeen#revision} it heard last
 * @param rebalanceTimeoutMillis how long it may take to do as it is told; -1: as before
 * @param topology said by who joins
 * @param owned what it runs
 * @param processId several members may be of one process, and share its state
 * @param offsets how far it has come in tasks' changelogs
 * @param endOffsets where these end
 * @param endsAll whether the whole application is to end
 * @param subject whose ACLs say which topics may be made for it; null: all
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

    /** Of a member whom no ACL limits. */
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
