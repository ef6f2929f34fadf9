package akkord.protocol.services.queue.durable;

import akka.actor.typed.ActorSystem;
import akkord.protocol.backup.BackupHolds;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.produce.ProduceCall;
import akkord.protocol.services.topic.TopicCreation;
import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The parts of the node that durable queues use.
 *
 * @param fetch reports a partition's error in the response
 * @param blocking for reading the log
 */
public record DurableContext(
        ActorSystem<?> system,
        int nodeId,
        MetadataCache metadata,
        ControllerAccess controller,
        LocalLeaders leaders,
        KeeperAccess keepers,
        TopicCreation creation,
        Fetch fetch,
        ProduceCall produce,
        Transactions transactions,
        MemoryBudget memory,
        BackupHolds backups,
        BooleanSupplier isStopping,
        Executor executor,
        Executor blocking,
        Supplier<BrokerSettings> broker,
        DurableSettings settings) {

    CompletableFuture<Void> after(Duration pause) {
        return Stages.after(pause, executor);
    }
}
