package akkord.sharding.node;

import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Chooses the journal's next leader, and so the controller's node, when a node stops: the node that leads the fewest
 * partitions. A starting controller causes load, which would delay the producers of a busy node.
 */
final class JournalSuccessor {

    private JournalSuccessor() {}

    /**
     * @param stopping the node that stops
     * @param among the candidates, usually the journal's voters
     * @return empty if no other candidate is up
     */
    static Optional<Integer> of(MetadataImage image, int stopping, Set<Integer> among) {
        Map<Integer, Long> led = image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.groupingBy(PartitionImage::leader, Collectors.counting()));
        return image.nodes().values().stream()
                .filter(node -> node.id() != stopping && node.status() == NodeStatus.UP && among.contains(node.id()))
                .map(NodeImage::id)
                .min(Comparator.<Integer, Long>comparing(node -> led.getOrDefault(node, 0L))
                        .thenComparing(Function.identity()));
    }
}
