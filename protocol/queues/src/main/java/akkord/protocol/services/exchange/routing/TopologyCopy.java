package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.exchange.core.Router;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the topology. It follows the controller's node by long polling from the first use on, and is used only while it has
 * a lease: no change that it lacks has then been confirmed. Any thread.
 */
final class TopologyCopy {

    private static final Logger LOG = LoggerFactory.getLogger(TopologyCopy.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private record Waiter(Runnable call, CompletableFuture<?> result, long sinceNanos) {}

    private final ExchangeContext context;
    private final ExchangeSettings settings;
    private final Consumer<Boolean> onRenewal;

    // Guarded by this.
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private Router router = new Router();
    private boolean isFollowing;
    private boolean isDraining;
    private boolean isStopped;
    private long leaseEndNanos = System.nanoTime();

    // Used only by the one poll in progress.
    private @Nullable Router loading;
    private long log;
    private int position;

    /** @param onRenewal called after each renewal of the lease, with whether this node is to forward the records of topics */
    TopologyCopy(ExchangeContext context, ExchangeSettings settings, Consumer<Boolean> onRenewal) {
        this.context = context;
        this.settings = settings;
        this.onRenewal = onRenewal;
    }

    /** Runs {@code call} at once if the copy has a lease, and otherwise when it has one again. Calls keep their order. Never throws. */
    <T> CompletionStage<T> whenCurrent(Supplier<? extends CompletionStage<T>> call) {
        synchronized (this) {
            if (!hasLease() || isDraining || !waiters.isEmpty()) return enqueue(call);
        }
        return attempt(call);
    }

    /** The function must not block or keep the router. */
    synchronized <T> T read(Function<Router, T> reader) {
        return reader.apply(router);
    }

    synchronized boolean hasLease() {
        return !isStopped && System.nanoTime() - leaseEndNanos < 0;
    }

    /** Completes when the change counts on every node. It is repeated while the controller moves. */
    CompletionStage<Void> change(TopologyChange change) {
        return attempt(() -> {
            requireFeature();
            TopologyRules.checkForm(change);
            return send(change, System.nanoTime() + settings.requestTimeout().toNanos());
        });
    }

    /** Gives up the lease, so that changes need not wait for this node. */
    CompletionStage<?> stop() {
        synchronized (this) {
            isStopped = true;
            if (!isFollowing) return completedFuture(null);
        }
        failWaiters(0);
        return context.topology()
                .ask(new TopologyRequest.Leave(process()), attemptTimeout().dividedBy(3))
                .handle((left, silent) -> null);
    }

    synchronized boolean isStopped() {
        return isStopped;
    }

    private <T> CompletionStage<T> enqueue(Supplier<? extends CompletionStage<T>> call) {
        return attempt(() -> {
            requireFeature();
            if (isStopped) throw unavailable();
            CompletableFuture<CompletionStage<T>> started = new CompletableFuture<>();
            waiters.add(new Waiter(() -> started.complete(attempt(call)), started, System.nanoTime()));
            if (!isFollowing) context.executor().execute(this::poll);
            isFollowing = true;
            return started.thenCompose(result -> result);
        });
    }

    private CompletionStage<Void> send(TopologyChange change, long deadlineNanos) {
        return context.topology()
                .ask(new TopologyRequest.Change(change), attemptTimeout())
                .handleAsync(
                        (reply, lost) -> {
                            if (reply instanceof TopologyReply.Done)
                                return CompletableFuture.<Void>completedFuture(null);
                            if (reply instanceof TopologyReply.Refused refused
                                    && refused.why().code() != ErrorCode.COORDINATOR_NOT_AVAILABLE)
                                throw new RefusedException(refused.why());
                            if (System.nanoTime() - deadlineNanos > 0 || isStopped()) throw unavailable();
                            return context.after(RETRY_PAUSE).thenCompose(paused -> send(change, deadlineNanos));
                        },
                        context.executor())
                .thenCompose(next -> next);
    }

    private void poll() {
        if (isStopped()) return;
        failWaiters(settings.requestTimeout().toNanos());
        long sentNanos = System.nanoTime();
        attempt(() -> context.topology().ask(nextRequest(), attemptTimeout()))
                .thenComposeAsync(
                        reply -> reply instanceof TopologyReply.Changes changes
                                ? apply(changes, sentNanos)
                                : context.after(RETRY_PAUSE),
                        context.executor())
                .exceptionallyCompose(failure -> {
                    LOG.debug("the exchanges and bindings could not be read: {}", failure.toString());
                    return context.after(RETRY_PAUSE);
                })
                .thenRunAsync(this::poll, context.executor());
    }

    private TopologyRequest nextRequest() {
        return new TopologyRequest.Follow(
                context.nodeId(),
                process(),
                context.metadata().image().version(),
                log,
                position,
                loading != null,
                hasLease());
    }

    /** The next request acknowledges the changes, so it waits until this node's image has the queues that they name. */
    private CompletionStage<Void> apply(TopologyReply.Changes reply, long sentNanos) {
        if (reply.log() != log) loading = new Router();
        log = 0;
        Router changed;
        long imageVersion;
        synchronized (this) {
            changed = loading == null ? router : loading;
            reply.changes().forEach(changed.topology()::apply);
            imageVersion = changed.topology().imageVersion();
        }
        log = reply.log();
        position = reply.next();
        if (reply.leaseMillis() == 0) return completedFuture(null);
        return awaitImage(imageVersion)
                .thenRunAsync(
                        () -> renew(changed, sentNanos + TimeUnit.MILLISECONDS.toNanos(reply.leaseMillis())),
                        context.executor())
                .thenRun(() -> onRenewal.accept(reply.forwards()));
    }

    private CompletionStage<?> awaitImage(long version) {
        return context.metadata()
                .await(image -> image.version() >= version, settings.lease())
                .exceptionallyCompose(late -> {
                    failWaiters(settings.requestTimeout().toNanos());
                    return isStopped()
                            ? failedFuture(late)
                            : awaitImage(version)
                                    .thenApply(reached -> context.metadata().image());
                });
    }

    private void renew(Router current, long endNanos) {
        loading = null;
        synchronized (this) {
            router = current;
            leaseEndNanos = endNanos;
        }
        for (Waiter next = nextWaiter(); next != null; next = nextWaiter()) next.call.run();
    }

    private synchronized @Nullable Waiter nextWaiter() {
        Waiter next = hasLease() ? waiters.poll() : null;
        isDraining = next != null;
        return next;
    }

    private void failWaiters(long ageNanos) {
        List<Waiter> overdue = new ArrayList<>();
        synchronized (this) {
            long now = System.nanoTime();
            while (!waiters.isEmpty() && now - waiters.element().sinceNanos >= ageNanos) overdue.add(waiters.remove());
        }
        overdue.forEach(waiter -> waiter.result.completeExceptionally(unavailable()));
    }

    private void requireFeature() {
        Feature.EXCHANGES.refusalAt(context.metadata().image().featureLevel()).ifPresent(refusal -> {
            throw new RefusedException(refusal);
        });
    }

    private String process() {
        NodeImage self = context.metadata().image().nodes().get(context.nodeId());
        return self == null ? "node " + context.nodeId() : self.incarnation();
    }

    /** A poll is answered after a fifth of the lease at the latest. */
    private Duration attemptTimeout() {
        return settings.lease().dividedBy(2);
    }

    private RefusedException unavailable() {
        return new RefusedException(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                isStopped()
                        ? "this node stops: use another one"
                        : "this node cannot reach the controller, which stores exchanges and bindings; try again");
    }

    private static <T> CompletionStage<T> attempt(Supplier<? extends CompletionStage<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException refused) {
            return failedFuture(refused);
        }
    }
}
