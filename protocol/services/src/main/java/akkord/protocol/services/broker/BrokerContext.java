package akkord.protocol.services.broker;

import akka.actor.typed.ActorSystem;
import akkord.protocol.exchange.TopologyAccess;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LogFolders;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The parts of the node that exchanges use.
 *
 * @param queues opens an access to all queues, without any check of rights
 * @param ownClient has the node's rights
 */
public record BrokerContext(
        ActorSystem<?> system,
        int nodeId,
        MetadataCache metadata,
        TopologyAccess topology,
        Supplier<CombinedQueues> queues,
        Supplier<Client> ownClient,
        GuardContext guards,
        LogFolders folders,
        DurableSettings durable) {

    MemoryBudget memory() {
        return NodeMemory.of(system);
    }

    Executor executor() {
        return system.executionContext();
    }

    CompletableFuture<Void> after(Duration pause) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS, executor()));
    }
}
