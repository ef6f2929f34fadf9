package akkord.protocol.metadata;

import akkord.protocol.config.MinInSync;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * A reason not to stop a node now.
 *
 * @param reason a sentence, which may name a partition
 * @param isTransient whether it ends when the other nodes are up and in sync. Otherwise the partition or the journal has too few
 *     replicas to spare one at any time
 */
public record StopRisk(String reason, boolean isTransient) {

    /**
     * All reasons for which stopping that node would refuse writes with {@code acks=all}, prolong such a refusal, or halt the journal.
     *
     * @param voters of the journal
     * @param minInSync a topic's {@code min.insync.replicas}, or {@link MinInSync#UNSET}
     */
    public static List<StopRisk> of(
            int node, MetadataImage image, Set<Integer> voters, ToIntFunction<TopicImage> minInSync) {
        List<StopRisk> risks = new ArrayList<>();
        if (image.controllerNode() < 0)
            risks.add(new StopRisk("the cluster has no controller, so the state of its replicas is unknown", true));
        NodeImage stopping = image.nodes().get(node);
        if (stopping == null || stopping.status() == NodeStatus.DOWN) return risks;
        if (voters.contains(node)) addJournal(risks, othersUp(image, voters, node), voters.size());
        List<TopicImage> topics = new ArrayList<>(image.topics().values());
        topics.sort(Comparator.comparing(TopicImage::name));
        for (TopicImage topic : topics) addPartitions(risks, node, image, topic, minInSync.applyAsInt(topic));
        return risks;
    }

    private static void addJournal(List<StopRisk> risks, int left, int voters) {
        // One of two voters gives up its vote in a clean stop.
        int needed = voters == 2 ? 1 : voters / 2 + 1;
        if (left < needed)
            risks.add(new StopRisk(
                    "the journal would have " + left + " of " + voters + " voters, and needs " + needed, voters > 1));
    }

    private static void addPartitions(
            List<StopRisk> risks, int node, MetadataImage image, TopicImage topic, int minInSync) {
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionImage partition = topic.partitions().get(number);
            if (!partition.hasLeader() || !partition.replicas().contains(node)) continue;
            int needed = partition.leastInSync(MinInSync.of(minInSync, partition.replicationFactor()));
            int left = othersUp(image, partition.inSyncReplicas(), node);
            if (left >= needed) continue;
            int leftAtBest = partition.replicas().size() - 1;
            risks.add(new StopRisk(
                    "partition " + topic.name() + "-" + number + " would have " + left + " of "
                            + partition.replicas().size() + " replicas in sync, and needs " + needed,
                    left < leftAtBest));
        }
    }

    private static int othersUp(MetadataImage image, Collection<Integer> nodes, int stopping) {
        int up = 0;
        for (int id : nodes) {
            NodeImage other = image.nodes().get(id);
            if (id != stopping && other != null && other.status() == NodeStatus.UP) up++;
        }
        return up;
    }
}
