package akkord.protocol.services.exchange.routing;

import static akkord.protocol.security.Operation.READ;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.GroupConfig;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.group.GroupName;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueChange;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.exchange.SubscriptionOwners;
import akkord.protocol.services.queue.guard.QueueGuard;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Stores the owners of one connection's durable subscriptions. Any thread. */
record HostOwners(NodeExchanges broker, String host, QueueGuard guard, HostExchanges exchanges)
        implements SubscriptionOwners {

    @Override
    public Optional<String> ofNew() {
        return guard.newOwner();
    }

    @Override
    public CompletionStage<?> claimQueue(String queue) {
        String claimant = guard.newOwner().orElse(null);
        String name = QueueName.in(host, queue);
        if (claimant == null || !QueueOwners.isSubscription(name)) return completedFuture(null);
        TopicImage topic = QueueConfig.find(image(), name).orElse(null);
        QueueConfig stored = topic == null ? null : QueueConfig.of(topic).orElse(null);
        if (topic == null || stored == null || stored.owner().isPresent()) return completedFuture(null);
        String claimed = new QueueConfig(name, QueueChange.withOwner(stored.options(), claimant)).text();
        ConfigChange change = new ConfigChange(
                topic.name(), null, false, List.of(new ConfigOp(QueueConfig.KEY, ConfigOp.Kind.SET, claimed)));
        return exchanges
                .requireSourcesOf(queue)
                .thenCompose(allowed -> guard.rights("Claim")
                                .allows(READ, QueueName.resource(name).ownedBy(claimant))
                        ? store(change)
                        : completedFuture(null));
    }

    @Override
    public CompletionStage<?> claimGroup(String group, String topic) {
        String claimant = guard.newOwner().orElse(null);
        if (claimant == null || hasOwner(group)) return completedFuture(null);
        return completedFuture(group).thenCompose(same -> {
            Rights rights = guard.rights("Claim");
            return rights.allows(READ, Resource.group(group)) && rights.allows(READ, Resource.topic(topic))
                    ? storeOwner(group, ConfigOp.Kind.SET, claimant)
                    : completedFuture(null);
        });
    }

    @Override
    public CompletionStage<?> releaseGroup(String group) {
        return hasOwner(group) ? storeOwner(group, ConfigOp.Kind.DELETE, "") : completedFuture(null);
    }

    private boolean hasOwner(String group) {
        return image().groupConfig(group).containsKey(GroupConfig.OWNER);
    }

    private CompletionStage<Void> storeOwner(String group, ConfigOp.Kind kind, String owner) {
        return store(ConfigChange.ofGroup(
                GroupName.checked(group), false, List.of(new ConfigOp(GroupConfig.OWNER, kind, owner))));
    }

    /** Completes when the nodes know the change. */
    private CompletionStage<Void> store(ConfigChange change) {
        return broker.context
                .controller()
                .<TopicResults>ask(replyTo -> new AlterConfigs(List.of(change), false, replyTo))
                .thenCompose(results -> {
                    Refusal why = results.results().get(0).why();
                    if (why != null) throw new RefusedException(why);
                    return broker.context.currentImage();
                })
                .thenCompose(known -> broker.context.metadata().spread())
                .thenRun(() -> {});
    }

    private MetadataImage image() {
        return broker.context.metadata().image();
    }
}
