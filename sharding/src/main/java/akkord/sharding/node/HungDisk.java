package akkord.sharding.node;

import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataCache;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Handles a disk that does not respond (decision 70). The threads that wait for it cannot be freed, and they also serve other
 * folders and the journal. So the process ends if other nodes can take over.
 *
 * @param timeout {@code akkord.disk-timeout}
 */
record HungDisk(int nodeId, Duration timeout, MetadataCache metadata, ClusterEvents events) {

    /** Lets the event reach the other nodes. The node's own log may be on the hung disk, so nothing waits for it. */
    private static final long EXIT_AFTER_MILLIS = 1_000;

    private static final int EXIT_CODE = 1;

    void found(Path folder) {
        boolean ends = metadata.image().nodes().values().stream()
                .anyMatch(node -> node.id() != nodeId && node.status().serves());
        if (ends)
            CompletableFuture.delayedExecutor(EXIT_AFTER_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> Runtime.getRuntime().halt(EXIT_CODE));
        events.tell(
                "folder-hangs",
                "the disk of the folder " + folder + " of node " + nodeId + " has not responded for "
                        + timeout.toSeconds()
                        + " s (akkord.disk-timeout): "
                        + (ends
                                ? "the node ends, so that the others take over"
                                : "no other node can take over, so the node waits"),
                Map.of("node", Integer.toString(nodeId), "folder", folder.toString()));
    }
}
