package akkord.protocol.exchange;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** The requests to the actor that stores the {@link Topology}. Each may be repeated. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = TopologyRequest.Change.class, name = "change"),
    @JsonSubTypes.Type(value = TopologyRequest.Follow.class, name = "follow"),
    @JsonSubTypes.Type(value = TopologyRequest.Leave.class, name = "leave")
})
public sealed interface TopologyRequest {

    /** Answered with {@link TopologyReply.Done} when no node routes without the change any more. */
    record Change(TopologyChange change) implements TopologyRequest {}

    /**
     * Asks for the changes that a node's copy lacks, acknowledges the others, and renews the node's lease. Answered with {@link
     * TopologyReply.Changes}.
     *
     * @param process the node's incarnation
     * @param imageVersion of a metadata image that lists this incarnation
     * @param log with {@code position}: where the last reply ended; 0 at first
     * @param loading whether the node still routes with a copy from an earlier log, and so acknowledges nothing
     * @param waits whether the reply may wait for a change, at most for a fraction of the lease
     */
    record Follow(int node, String process, long imageVersion, long log, int position, boolean loading, boolean waits)
            implements TopologyRequest {}

    /** The node has stopped routing. Answered with {@link TopologyReply.Done}. */
    record Leave(String process) implements TopologyRequest {}
}
