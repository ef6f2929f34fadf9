package akkord.protocol.exchange;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;

/**
 * Tells a queue or topic from an earlier or later one of the same name, so that a binding ends with it.
 *
 * @param owner the id of the topic, or for a temporary queue the incarnation of its node
 * @param node the node of a temporary queue; {@link #NO_NODE} otherwise
 * @param number the id of a temporary queue on its node. For a topic that is the source of a binding, a random number that tells
 *     the binding from an earlier one
 */
public record Instance(String owner, int node, long number) {

    public static final int NO_NODE = -1;

    public static Instance of(TopicId topic) {
        return new Instance(topic.toString(), NO_NODE, 0);
    }

    /** Of a temporary queue the image knows only whether its node's process still runs. */
    public boolean existsIn(MetadataImage image) {
        if (node == NO_NODE) return image.topicNames().containsKey(TopicId.parse(owner));
        NodeImage host = image.nodes().get(node);
        return host != null && host.incarnation().equals(owner) && host.status() != NodeStatus.DOWN;
    }
}
