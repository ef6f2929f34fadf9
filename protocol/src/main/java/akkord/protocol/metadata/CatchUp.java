package akkord.protocol.metadata;

import akkord.protocol.domain.TopicId;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Whether each replica of a node has been in sync once since the node's start. Partitions without a leader do not count, because
 * nothing can be fetched for them, and neither do replicas that a reassignment is still adding. One thread gives it the images; any
 * thread reads the result.
 */
public final class CatchUp {

    private record Replica(TopicId topic, int partition) {}

    private final int node;
    private Set<Replica> wereInSync = new HashSet<>();
    private volatile int behind = -1;
    private volatile boolean isOpeningLogs;

    public CatchUp(int node) {
        this.node = node;
    }

    /** @param image one that shows this process: earlier images describe the replicas of a former one */
    public void imageChanged(MetadataImage image) {
        NodeImage self = image.nodes().get(node);
        if (isDone() || self == null || self.status() != NodeStatus.UP) return;
        int waiting = 0;
        for (TopicImage topic : image.topics().values())
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage partition = topic.partitions().get(number);
                if (!partition.replicas().contains(node) || !partition.hasLeader()) continue;
                Replica replica = new Replica(topic.id(), number);
                if (partition.inSyncReplicas().contains(node)) wereInSync.add(replica);
                else if (!partition.addingReplicas().contains(node) && !wereInSync.contains(replica)) waiting++;
            }
        if (waiting == 0) wereInSync = Set.of();
        behind = waiting;
    }

    /** Notes that the node serves before {@code allOpen} completes. A replica can be listed as in sync before it is open. */
    public void awaitLogs(CompletionStage<?> allOpen) {
        isOpeningLogs = true;
        allOpen.thenRun(() -> isOpeningLogs = false);
    }

    public boolean isOpeningLogs() {
        return isOpeningLogs;
    }

    /** Stays true, so that a slow leader cannot make all its followers unready at once. */
    public boolean isDone() {
        return behind == 0;
    }

    /** Replicas that have not been in sync yet; -1 until the controller has shown this node as up. */
    public int replicasBehind() {
        return behind;
    }
}
