package akkord.protocol.services.queue.guard;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.metadata.Feature;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.TopicChanges;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The rights and quotas of one client. The rights to a queue are those to the topic {@link QueueName#topic}. */
public record QueueGuard(AtomicReference<Login> latestLogin, GuardContext context) {

    public QueueGuard(Login login, GuardContext context) {
        this(new AtomicReference<>(login), context);
    }

    public Login login() {
        return Objects.requireNonNull(latestLogin.get());
    }

    /** Whether the client can lose anything, so that its consumers need to be checked again. */
    public boolean isRestricted() {
        return context.authorizer().isEnabled() || !login().isPermanent();
    }

    /** Whether an authorizer lets the client alter the cluster, so that it could grant itself any right. */
    public boolean isAdministrator() {
        return context.authorizer().isEnabled() && rights("Administer").allows(Operation.ALTER, Resource.CLUSTER);
    }

    /** @param call for the audit log */
    public Rights rights(String call) {
        login().verify();
        return context.authorizer().rights(login().caller(), "Queues/" + call);
    }

    public void require(String call, Operation operation, String queue) {
        Rights rights = rights(call);
        if (context.authorizer().isEnabled()) rights.require(operation, resource(queue));
    }

    /** Requires WRITE on the queue. RabbitMQ's permission for the default exchange counts too, since STOMP sends through it there. */
    public void requirePublish(String queue) {
        Rights rights = rights("Publish");
        if (!context.authorizer().isEnabled()) return;
        Resource own = resource(queue);
        rights.require(
                Operation.WRITE,
                rights.allows(Operation.WRITE, own)
                        ? own
                        : QueueName.behindDefaultExchange(QueueName.host(queue), queue));
    }

    /** Applies the checks of a produce request to a record for a topic. */
    public void requireProduce(String topic, LogRecord record) {
        rights("Publish").require(Operation.WRITE, Resource.topic(topic));
        TopicChanges.checkWrite(topic, record, login(), context);
    }

    /** As for topics, the right on the cluster counts for every queue. */
    public void requireOnQueueOrCluster(String call, Operation operation, String queue) {
        requireOnResourceOrCluster(call, operation, resource(queue));
    }

    public void requireOnResourceOrCluster(String call, Operation operation, Resource resource) {
        Rights rights = rights(call);
        rights.require(operation, rights.allows(operation, Resource.CLUSTER) ? Resource.CLUSTER : resource);
    }

    /** Starts a stream's consumer that ends when the client loses READ, and that the client's quota paces. */
    public CompletionStage<Subscription> consume(
            String queue,
            Resource stream,
            DeliveryListener door,
            Function<DeliveryListener, CompletionStage<Subscription>> start) {
        GuardedSubscription guarded = new GuardedSubscription(this, queue, stream, door);
        // A held message keeps no other reader waiting.
        guarded.applyTimeout(0);
        return CompletableFuture.completedFuture(queue)
                .thenCompose(same -> {
                    rights("Consume").require(Operation.READ, stream);
                    return start.apply(guarded);
                })
                .thenApply(guarded::started);
    }

    /** Counts against a quota, and completes when the client may go on. */
    public CompletionStage<Void> use(QuotaKind kind, LongSupplier amount) {
        long pauseNanos = context.quotas().concerns(login().caller())
                ? context.quotas().use(login().caller(), login().clientId(), kind, amount.getAsLong())
                : 0;
        return pauseNanos == 0 ? CompletableFuture.completedFuture(null) : after(pauseNanos);
    }

    CompletionStage<Void> after(long nanos) {
        return Stages.after(Duration.ofNanos(nanos), context.executor());
    }

    /**
     * Returns the resource of a queue that has been looked up. The authorizer knows the owner only of a durable subscription. A missing one
     * counts as the client's own, and so does a temporary one without an owner.
     */
    public Resource resource(String name, Optional<QueueInfo> found) {
        if (!QueueOwners.isSubscription(name)
                || found.filter(queue -> !queue.topic().isEmpty()).isPresent()) return resource(name);
        return resource(name)
                .ownedBy(found.flatMap(queue -> queue.config().owner())
                        .orElse(login().caller().principal()));
    }

    /** Returns the resource of a queue, which is looked up first if it is a subscription. */
    public CompletionStage<Resource> lookUp(Queues unguarded, String name) {
        return needsLookUp(name)
                ? unguarded.find(name).thenApply(found -> resource(name, found))
                : CompletableFuture.completedFuture(resource(name));
    }

    /** Whether the rights to the queue depend on the owner that it stores. */
    boolean needsLookUp(String name) {
        return context.authorizer().isEnabled() && QueueOwners.isSubscription(name);
    }

    /** Returns the owner to store with a new subscription. Without an authorizer there is none, since anyone can log in under any name. */
    public Optional<String> newOwner() {
        return context.authorizer().isEnabled()
                        && !login().caller().node()
                        && context.metadata().image().allows(Feature.OWNERS)
                ? Optional.of(login().caller().principal())
                : Optional.empty();
    }

    public static Resource resource(String queue) {
        return QueueName.resource(queue);
    }
}
