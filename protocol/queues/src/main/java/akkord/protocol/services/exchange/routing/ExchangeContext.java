package akkord.protocol.services.exchange.routing;

import akka.actor.typed.ActorSystem;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.exchange.TopologyAccess;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.partition.LogFolders;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.security.admin.SecurityAdmin;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.services.produce.ProduceCall;
import akkord.protocol.services.queue.SubscriptionFilters;
import akkord.protocol.services.queue.durable.CommitWork;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import akkord.protocol.services.space.SpaceAccess;
import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of the node that exchanges use.
 *
 * @param queues opens an access to all queues, without any check of rights
 * @param ownClient has the node's rights
 */
public record ExchangeContext(
        ActorSystem<?> system,
        int nodeId,
        MetadataCache metadata,
        ControllerAccess controller,
        SecurityAdmin security,
        TopologyAccess topology,
        Supplier<CombinedQueues> queues,
        Function<CommitWork, CompletionStage<Void>> commit,
        Supplier<Client> ownClient,
        Supplier<? extends NodeServices> node,
        ProduceCall produce,
        Fetch fetch,
        GuardContext guards,
        LogFolders folders,
        DurableSettings durable,
        SubscriptionFilters filters) {

    private static final Duration IMAGE_WITHIN = Duration.ofSeconds(10);
    private static final int ALL_NODES = -1;

    /** An image with every change that the controller has confirmed. Its answer to an empty change names the version. */
    CompletionStage<MetadataImage> currentImage() {
        List<ConfigChange> nothing = List.of(new ConfigChange(null, ALL_NODES, false, List.of()));
        return controller
                .<TopicResults>ask(replyTo -> new AlterConfigs(nothing, true, replyTo))
                .thenCompose(answer -> metadata.await(
                        image -> image.version() >= answer.results().get(0).version(), IMAGE_WITHIN));
    }

    SpaceAccess space() {
        return node.get().space();
    }

    MemoryBudget memory() {
        return NodeMemory.of(system);
    }

    Executor executor() {
        return system.executionContext();
    }

    CompletableFuture<Void> after(Duration pause) {
        return Stages.after(pause, executor());
    }
}
