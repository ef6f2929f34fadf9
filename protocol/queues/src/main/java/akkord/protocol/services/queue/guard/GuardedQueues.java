package akkord.protocol.services.queue.guard;

import static akkord.protocol.security.Operation.CREATE;
import static akkord.protocol.security.Operation.DELETE;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.services.space.SpaceAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Checks a client's rights before each call, and delays its completion while the client is above a quota. Any thread. */
public final class GuardedQueues implements Queues {

    private final Queues unguarded;
    private final Supplier<String> newName;
    private final QueueGuard guard;
    private final SpaceAccess space;

    /** For queues without one of their own; 0 for none. */
    private final Duration consumerTimeout;

    private final List<GuardedSubscription> subscriptions = new ArrayList<>(0);

    /** @param newName generates a temporary queue's name, which must be known before the rights to it can be checked */
    public GuardedQueues(
            Queues unguarded, Supplier<String> newName, QueueGuard guard, Duration consumerTimeout, SpaceAccess space) {
        this.space = space;
        this.unguarded = unguarded;
        this.newName = newName;
        this.guard = guard;
        this.consumerTimeout = consumerTimeout;
    }

    @Override
    public CompletionStage<QueueInfo> declare(String name, QueueOptions asked) {
        if (name.isEmpty() && asked.kind() != QueueOptions.Kind.DURABLE)
            return declare(
                    QueueOwners.owned(newName.get(), guard.login().caller().principal()), asked);
        return unguarded.find(name).thenCompose(existing -> {
            // a client that may create the queue may also learn that it exists
            Rights rights = guard.rights("Declare");
            Resource resource = guard.resource(name, existing);
            QueueOptions options = withOwner(name, asked, existing);
            if (existing.isPresent() && rights.sees(resource)) return unguarded.declare(name, options);
            // CREATE on the cluster does not open another user's subscription.
            if (existing.isPresent() && guard.needsLookUp(name)) rights.require(CREATE, resource);
            else guard.requireOnResourceOrCluster("Declare", CREATE, resource);
            if (existing.isPresent()) return unguarded.declare(name, options);
            if (options.kind() == QueueOptions.Kind.DURABLE) space.requireOtherTopic(rights, name);
            new QueueConfig(name, options).deadLetterResource().ifPresent(target -> rights.require(WRITE, target));
            return space.requireTarget(
                            guard.login(), new QueueConfig(name, options).host(), options.deadLetterExchange())
                    .thenCompose(allowed -> unguarded.declare(name, options))
                    .thenCompose(queue -> mutated(queue, options));
        });
    }

    /** Declarations are compared with their owners, so that of two users who create a subscription at the same time, one is refused. */
    private QueueOptions withOwner(String name, QueueOptions options, Optional<QueueInfo> existing) {
        if (!QueueOwners.isSubscription(name)) return options;
        Optional<String> owner = existing.isPresent() ? existing.get().config().owner() : guard.newOwner();
        return options.withArgument(QueueConfig.OWNER_ARGUMENT, owner.orElse(null));
    }

    @Override
    public CompletionStage<Optional<QueueInfo>> find(String name) {
        if (!guard.needsLookUp(name))
            return checked(() -> guard.require("Find", DESCRIBE, name), () -> unguarded.find(name));
        return unguarded.find(name).thenApply(found -> {
            guard.rights("Find").require(DESCRIBE, guard.resource(name, found));
            return found;
        });
    }

    @Override
    public CompletionStage<QueueDescription> describe(String name) {
        return onQueue("Describe", DESCRIBE, name, allowed -> unguarded.describe(name));
    }

    @Override
    public CompletionStage<List<QueueInfo>> list() {
        return unguarded.list().thenApply(all -> {
            Rights rights = guard.rights("List");
            return all.stream()
                    .filter(queue -> rights.sees(guard.resource(queue.name(), Optional.of(queue))))
                    .toList();
        });
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        return onQueue("Purge", READ, name, allowed -> unguarded.purge(name));
    }

    @Override
    public CompletionStage<Long> delete(String name, Precondition... only) {
        return onQueue("Delete", DELETE, name, allowed -> unguarded.delete(name, only));
    }

    @Override
    public CompletionStage<Void> publish(String name, List<QueueMessage> messages) {
        return checked(() -> guard.requirePublish(name), () -> {
            CompletionStage<Void> allowed = guard.use(
                    QuotaKind.PRODUCER_BYTE_RATE,
                    () -> messages.stream().mapToLong(QueueMessage::sizeInBytes).sum());
            return unguarded.publish(name, messages).thenCompose(written -> allowed);
        });
    }

    @Override
    public CompletionStage<Subscription> consume(String name, ConsumeOptions options, DeliveryListener listener) {
        return onQueue("Consume", READ, name, allowed -> {
            GuardedSubscription subscription = new GuardedSubscription(guard, name, allowed, listener);
            remember(subscription);
            return unguarded
                    .consume(name, options, subscription)
                    .whenComplete((started, failure) -> {
                        if (failure != null) subscription.markOver();
                    })
                    .thenApply(subscription::started)
                    .whenComplete((started, failure) -> {
                        if (failure == null) timeoutMillis(name).thenAccept(subscription::applyTimeout);
                    });
        });
    }

    @Override
    public CompletionStage<List<QueueDelivery>> browse(String name, long fromId, int countMax) {
        return onQueue("Browse", READ, name, allowed -> unguarded
                .browse(name, fromId, countMax)
                .thenCompose(page -> guard.use(QuotaKind.CONSUMER_BYTE_RATE, () -> page.stream()
                                .mapToLong(delivery -> delivery.message().sizeInBytes())
                                .sum())
                        .thenApply(paused -> page)));
    }

    @Override
    public void close() {
        synchronized (this) {
            subscriptions.forEach(GuardedSubscription::markOver);
            subscriptions.clear();
        }
        unguarded.close();
    }

    private CompletionStage<Long> timeoutMillis(String queue) {
        return unguarded.find(queue).exceptionally(gone -> Optional.empty()).thenApply(found -> found.map(
                        info -> info.options().consumerTimeoutMillis())
                .filter(own -> own != QueueOptions.NONE)
                .orElse(consumerTimeout.toMillis()));
    }

    private synchronized void remember(GuardedSubscription subscription) {
        subscriptions.removeIf(GuardedSubscription::isOver);
        subscriptions.add(subscription);
    }

    /** A durable queue counts as one created partition. */
    private CompletionStage<QueueInfo> mutated(QueueInfo queue, QueueOptions options) {
        long partitions = options.kind() == QueueOptions.Kind.DURABLE ? 1 : 0;
        return guard.use(QuotaKind.CONTROLLER_MUTATION_RATE, () -> partitions).thenApply(paused -> queue);
    }

    /** Makes the call if the client has the right. A missing subscription fails here, because another user may create it before the call. */
    private <T> CompletionStage<T> onQueue(
            String call, Operation operation, String name, Function<Resource, CompletionStage<T>> allowed) {
        if (!guard.needsLookUp(name)) return onResource(call, operation, QueueGuard.resource(name), allowed);
        return unguarded
                .find(name)
                .thenCompose(found -> onResource(
                        call,
                        operation,
                        guard.resource(name, found),
                        found.isPresent()
                                ? allowed
                                : missing -> CompletableFuture.failedFuture(new RefusedException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no queue \"" + name + "\""))));
    }

    private <T> CompletionStage<T> onResource(
            String call, Operation operation, Resource queue, Function<Resource, CompletionStage<T>> allowed) {
        return checked(
                () -> {
                    if (operation == DELETE) guard.requireOnResourceOrCluster(call, operation, queue);
                    else guard.rights(call).require(operation, queue);
                },
                () -> allowed.apply(queue));
    }

    private static <T> CompletionStage<T> checked(Runnable check, Supplier<CompletionStage<T>> call) {
        try {
            check.run();
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return call.get();
    }
}
