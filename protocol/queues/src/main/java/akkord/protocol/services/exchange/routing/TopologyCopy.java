package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.CopyCore;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.exchange.core.Router;
import akkord.protocol.time.Stages;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the topology. An actor, the shell of a {@link CopyCore}, follows the controller's node from the first use on,
 * and publishes the copy with its lease. Connections route with it beside each other, without a message. Any thread.
 */
final class TopologyCopy {

    private static final Logger LOG = LoggerFactory.getLogger(TopologyCopy.class);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private sealed interface Message {}

    private record Waiter(Runnable call, CompletableFuture<?> result, long sinceMillis) implements Message {}

    private record Replied(@Nullable TopologyReply reply, long sentMillis) implements Message {}

    private record Applied(TopologyReply.Changes reply, long sentMillis, long imageVersion) implements Message {}

    private record Poll() implements Message {}

    private final ExchangeContext context;
    private final ExchangeSettings settings;
    private final Consumer<Boolean> onRenewal;

    private final ActorRef<Message> actor;

    /**
     * A change is applied in place, since a new copy for each would cost as much as all bindings. It takes all of these locks. A reader
     * takes the one of its thread, so that event loops seldom share a counter.
     */
    private final List<ReadWriteLock> changing = Stream.<ReadWriteLock>generate(ReentrantReadWriteLock::new)
            .limit(2L * Runtime.getRuntime().availableProcessors())
            .toList();

    /** The calls that the actor has not run yet. No later one may overtake them. */
    private final AtomicInteger waiting = new AtomicInteger();

    private volatile CopyCore.View<Router> view = new CopyCore.View<>(new Router(), Long.MIN_VALUE);
    private volatile boolean isFollowing;
    private volatile boolean isStopped;

    /** @param onRenewal called after each renewal of the lease, with whether this node is to forward the records of topics */
    TopologyCopy(ExchangeContext context, ExchangeSettings settings, Consumer<Boolean> onRenewal) {
        this.context = context;
        this.settings = settings;
        this.onRenewal = onRenewal;
        actor = context.system().systemActorOf(Behaviors.<Message>setup(Follower::new), "topology-copy", Props.empty());
    }

    /** Runs {@code call} at once if the copy has a lease, and otherwise when it has one again. Calls keep their order. Never throws. */
    <T> CompletionStage<T> whenCurrent(Supplier<? extends CompletionStage<T>> call) {
        return waiting.get() == 0 && hasLease() ? attempt(call) : enqueue(call);
    }

    /** The function must not block or keep the router. */
    <T> T read(Function<Router, T> reader) {
        Lock lock = changing.get(Math.floorMod(Thread.currentThread().hashCode(), changing.size()))
                .readLock();
        lock.lock();
        try {
            return reader.apply(view.copy());
        } finally {
            lock.unlock();
        }
    }

    boolean hasLease() {
        return !isStopped && SteadyTime.millis() < view.leaseEndMillis();
    }

    /** Completes when the change counts on every node. It is repeated while the controller moves. */
    CompletionStage<Void> change(TopologyChange change) {
        return attempt(() -> {
            TopologyRules.checkForm(change);
            TopologyRequest request = new TopologyRequest.Change(change);
            return Stages.retry(
                            () -> context.topology().ask(request, attemptTimeout()),
                            (reply, lost) -> !isFinal(reply) && !isStopped,
                            RETRY_PAUSE,
                            settings.requestTimeout(),
                            context.executor())
                    .handleAsync(
                            (reply, lost) -> {
                                if (!isFinal(reply)) throw unavailable();
                                if (reply instanceof TopologyReply.Refused refused)
                                    throw new RefusedException(refused.why());
                                return null;
                            },
                            context.executor());
        });
    }

    /** Gives up the lease, so that changes need not wait for this node. */
    CompletionStage<?> stop() {
        isStopped = true;
        if (!isFollowing) return completedFuture(null);
        actor.tell(new Poll());
        return context.topology()
                .ask(new TopologyRequest.Leave(process()), attemptTimeout().dividedBy(3))
                .handle((left, silent) -> null);
    }

    boolean isStopped() {
        return isStopped;
    }

    private <T> CompletionStage<T> enqueue(Supplier<? extends CompletionStage<T>> call) {
        return attempt(() -> {
            if (isStopped) throw unavailable();
            CompletableFuture<CompletionStage<T>> started = new CompletableFuture<>();
            waiting.incrementAndGet();
            actor.tell(new Waiter(() -> started.complete(attempt(call)), started, SteadyTime.millis()));
            return started.thenCompose(result -> result);
        });
    }

    private static boolean isFinal(@Nullable TopologyReply reply) {
        return reply instanceof TopologyReply.Refused refused
                ? refused.why().code() != ErrorCode.COORDINATOR_NOT_AVAILABLE
                : reply instanceof TopologyReply.Done;
    }

    private final class Follower extends AbstractBehavior<Message> {
        private final CopyCore<Router> core =
                new CopyCore<>(() -> new Router(() -> context.metadata().image().policies()), Router::topology);
        private final Deque<Waiter> waiters = new ArrayDeque<>();

        Follower(ActorContext<Message> own) {
            super(own);
        }

        @Override
        public Receive<Message> createReceive() {
            return newReceiveBuilder().onAnyMessage(this::onMessage).build();
        }

        private Behavior<Message> onMessage(Message message) {
            try {
                if (message instanceof Replied replied) onReplied(replied);
                else if (message instanceof Applied applied) onApplied(applied);
                else if (message instanceof Waiter waiter) waiters.add(waiter);
                if (message instanceof Poll || !isFollowing) poll();
            } catch (RuntimeException failure) {
                LOG.warn("the exchanges and bindings could not be read: {}", failure.toString());
                getContext().scheduleOnce(RETRY_PAUSE, getContext().getSelf(), new Poll());
            }
            serveWaiters();
            return this;
        }

        private void poll() {
            isFollowing = true;
            if (isStopped) return;
            long sentMillis = SteadyTime.millis();
            TopologyRequest request = core.nextRequest(
                    context.nodeId(), process(), context.metadata().image().version(), sentMillis);
            getContext()
                    .pipeToSelf(
                            context.topology().ask(request, attemptTimeout()),
                            (reply, lost) -> new Replied(reply, sentMillis));
        }

        private void onReplied(Replied replied) {
            if (!(replied.reply instanceof TopologyReply.Changes changes)) {
                getContext().scheduleOnce(RETRY_PAUSE, getContext().getSelf(), new Poll());
                return;
            }
            long imageVersion;
            changing.forEach(each -> each.writeLock().lock());
            try {
                imageVersion = core.apply(changes);
            } finally {
                changing.forEach(each -> each.writeLock().unlock());
            }
            if (changes.leaseMillis() == 0) poll();
            else onApplied(new Applied(changes, replied.sentMillis, imageVersion));
        }

        /** The next request acknowledges the changes, so it waits until this node's image has the queues that they name. */
        private void onApplied(Applied applied) {
            if (isStopped) return;
            if (context.metadata().image().version() < applied.imageVersion) {
                getContext()
                        .pipeToSelf(
                                context.metadata()
                                        .await(image -> image.version() >= applied.imageVersion, settings.lease()),
                                (image, late) -> applied);
                return;
            }
            view = core.renew(applied.reply, applied.sentMillis);
            serveWaiters();
            onRenewal.accept(applied.reply.forwards());
            poll();
        }

        private void serveWaiters() {
            long overdueMillis = SteadyTime.millis() - settings.requestTimeout().toMillis();
            for (; !waiters.isEmpty(); waiting.decrementAndGet()) {
                if (hasLease()) waiters.remove().call.run();
                else if (!isStopped && waiters.element().sinceMillis > overdueMillis) return;
                else waiters.remove().result.completeExceptionally(unavailable());
            }
        }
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
