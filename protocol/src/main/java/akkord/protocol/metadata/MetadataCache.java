package akkord.protocol.metadata;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** This node's knowledge of the cluster: one image, replaced whole, read without locks. */
public interface MetadataCache {

    /** The newest image. Never null; empty until the first update from the controller. */
    MetadataImage image();

    /**
     * Completes with the first image, the present one included, that satisfies {@code condition}.
     * Fails with {@link java.util.concurrent.TimeoutException} after {@code atMost}.
     */
    CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost);

    /**
     * Completes when every node that is up has {@code version} of the metadata, and serves the partitions of {@code topics}
     * that it leads. Fails with {@link java.util.concurrent.TimeoutException} after {@code atMost}.
     * Completes at once in a cluster of one node, or with nodes that are too old to be asked: callers check their own replicas.
     */
    default CompletionStage<Void> awaitServingEverywhere(long version, Collection<String> topics, Duration atMost) {
        return CompletableFuture.completedFuture(null);
    }

    /** Gives the other nodes up to five seconds to get this node's image. Never fails: a slow node gets the image later. */
    default CompletionStage<Void>
            spread() { // Nodes are asked only if there is a name, and they skip the name of a missing topic.
        return awaitServingEverywhere(image().version(), List.of(""), Duration.ofSeconds(5))
                .exceptionally(late -> null);
    }

    /** Whether other nodes have lately confirmed that this node has their metadata. Needs no controller. Ask before reading the image. */
    default boolean isConfirmed() {
        return true;
    }

    /** As {@link #spread}, and then waits until the nodes that still lack the image are no longer {@link #isConfirmed confirmed}. */
    default CompletionStage<Void> spreadOrAwaitExpiry() {
        return spread();
    }
}
