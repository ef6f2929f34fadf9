package akkord.protocol.exchange;

import akkord.protocol.domain.Refusal;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/** The replies to {@link TopologyRequest}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = TopologyReply.Done.class, name = "done"),
    @JsonSubTypes.Type(value = TopologyReply.Changes.class, name = "changes"),
    @JsonSubTypes.Type(value = TopologyReply.Refused.class, name = "refused")
})
public sealed interface TopologyReply extends TopologyMessage {

    record Done() implements TopologyReply {}

    /**
     * A part of the actor's list of changes.
     *
     * @param log identifies the list. Each list begins with an empty topology, so a node that gets a new one starts a new copy
     * @param next the position after these changes
     * @param leaseMillis how long the node may route with its copy, from when it sent the request; 0 if more changes follow
     * @param forwards whether this node is the one that forwards the records of bound topics
     */
    record Changes(long log, int next, List<TopologyChange> changes, long leaseMillis, boolean forwards)
            implements TopologyReply {}

    record Refused(Refusal why) implements TopologyReply {}
}
