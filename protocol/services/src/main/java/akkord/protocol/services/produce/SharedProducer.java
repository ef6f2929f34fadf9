package akkord.protocol.services.produce;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AppendResult;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One producer for many single requests of a node. Their sequence numbers let the node retry them at a new leader. A
 * producer for each request would fill the partitions' tables of producers. Any thread.
 */
final class SharedProducer {

    /** A producer keeps state for deleted topics, too, so it is replaced when it has written to this many partitions. */
    private static final int PARTITIONS_MAX = 50_000;

    private final Supplier<CompletionStage<@Nullable StreamProducer>> create;
    private @Nullable CompletableFuture<@Nullable StreamProducer> current;
    private boolean creationFailed;

    /** @param create completes with null if there is no producer id now, and never fails */
    SharedProducer(Supplier<CompletionStage<@Nullable StreamProducer>> create) {
        this.create = create;
    }

    /** See {@link StreamProducer#append}. Without a producer there is only one attempt. */
    CompletableFuture<AppendResult> append(
            TopicPartition to,
            ByteBuffer batches,
            long deadlineMillis,
            Supplier<CompletableFuture<AppendResult>> attempt) {
        return get().thenCompose(producer ->
                        producer == null ? attempt.get() : producer.append(to, batches, deadlineMillis, attempt))
                .toCompletableFuture();
    }

    /** Completes with null if there is no producer now. After one failure, requests do not wait for the next try. */
    private synchronized CompletionStage<@Nullable StreamProducer> get() {
        if (current != null && current.isDone()) {
            StreamProducer producer = current.join();
            creationFailed = producer == null;
            if (producer == null || producer.isExhausted() || producer.partitionCount() > PARTITIONS_MAX)
                current = null;
        }
        if (current == null) current = create.get().toCompletableFuture();
        return creationFailed && !current.isDone() ? CompletableFuture.completedFuture(null) : current;
    }
}
