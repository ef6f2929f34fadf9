package akkord.protocol.services.queue.durable;

import akkord.protocol.backup.BackupHolds;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.topic.TopicCreation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The parts of the node that durable queues use.
 *
 * @param fetch reports a partition's error in the response
 * @param produce stores a request once, also across a leader change
 * @param blocking for reading the log
 */
public record DurableContext(
        int nodeId,
        MetadataCache metadata,
        ControllerAccess controller,
        LocalLeaders leaders,
        KeeperAccess keepers,
        TopicCreation creation,
        Fetch fetch,
        Function<ProduceRequest, CompletionStage<ProduceResponse>> produce,
        Transactions transactions,
        MemoryBudget memory,
        BackupHolds backups,
        BooleanSupplier isStopping,
        Executor executor,
        Executor blocking,
        DurableSettings settings) {

    CompletableFuture<Void> after(Duration pause) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS, executor));
    }
}
