package akkord.protocol.door.kafka.topic;

import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.time.Backoff;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Waits until new topics are ready. A topic is created in two steps: the controller decides, then each replica opens
 * its log. A client that learns of the leader in between gets errors, and an idempotent producer can lose its sequence
 * for minutes.
 */
final class TopicReadiness {

    private static final long FIRST_POLL_MILLIS = 1;
    private static final long POLL_MILLIS_MAX = 16;

    private final TopicContext context;
    private final Leaders leaders;
    private final Duration atMost;

    /** @param atMost how long a client is kept waiting for partitions that were just made */
    TopicReadiness(TopicContext context, Leaders leaders, Duration atMost) {
        this.context = context;
        this.leaders = leaders;
        this.atMost = atMost;
    }

    /**
     * Completes, on any thread and never exceptionally, once the metadata has {@code version} and every partition
     * of {@code topics} has a leader that serves, on this node or another, or when that took too long.
     *
     * @param timeoutMillis the client's own timeout; the wait ends early enough for the response to arrive
     */
    CompletionStage<Void> await(long version, Collection<String> topics, int timeoutMillis, EventExecutor timer) {
        Duration wait = Duration.ofMillis(Math.min(atMost.toMillis(), timeoutMillis - timeoutMillis / 5));
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        CompletableFuture<Void> ready = new CompletableFuture<>();
        context.metadata()
                .await(image -> image.version() >= version, wait)
                .whenComplete((image, tooLong) -> poll(topics, timer, deadlineNanos, FIRST_POLL_MILLIS, ready));
        // The topics exist even if a node is late, so the client is still told of success.
        CompletionStage<Void> everywhere =
                context.metadata().awaitServingEverywhere(version, topics, wait).exceptionally(late -> null);
        return ready.thenCompose(here -> everywhere);
    }

    private void poll(
            Collection<String> topics,
            EventExecutor timer,
            long deadlineNanos,
            long pauseMillis,
            CompletableFuture<Void> ready) {
        if (serve(topics) || System.nanoTime() - deadlineNanos >= 0 || timer.isShuttingDown()) {
            ready.complete(null);
            return;
        }
        long next = new Backoff(1, POLL_MILLIS_MAX).after(pauseMillis);
        try {
            timer.schedule(() -> poll(topics, timer, deadlineNanos, next, ready), pauseMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            ready.complete(null);
        }
    }

    private boolean serve(Collection<String> topics) {
        MetadataImage image = context.metadata().image();
        return topics.stream().allMatch(name -> serves(image, image.topic(name)));
    }

    /** A topic that is gone, or has lost its leaders' nodes, is not worth waiting for. */
    private boolean serves(MetadataImage image, Optional<TopicImage> topic) {
        if (topic.isEmpty()) return true;
        for (int partition = 0; partition < topic.get().partitions().size(); partition++) {
            boolean hasLeader = topic.get().partitions().get(partition).leader() != PartitionImage.NO_LEADER;
            if (hasLeader && leaders.announced(image, topic.get(), partition) == PartitionImage.NO_LEADER) return false;
        }
        return true;
    }
}
