package akkord.sharding.group;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.LocalRequest;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.time.Stages;
import akkord.sharding.ask.Asks;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to sharded entities. Each request completes with the entity's reply, or fails on a timeout, on the
 * loss of any node, or when this node stops. Thread-safe.
 */
public final class EntityAsks {

    private static final Logger LOG = LoggerFactory.getLogger(EntityAsks.class);

    private static final Duration LATE_REPLY_WITHIN = Duration.ofMinutes(1);

    private final ActorSystem<?> system;
    private final FirstUse regions;
    private final Errors errors;
    private volatile boolean stopping;
    private final Set<CompletableFuture<?>> asked = ConcurrentHashMap.newKeySet();

    /**
     * Builds the errors for requests that got no reply.
     *
     * @param target such as "the group's coordinator"
     */
    public record Errors(ErrorCode code, String target) {

        RefusedException stops() {
            return new RefusedException(code, "this node stops: ask another one for " + target);
        }

        RefusedException cannotAsk() {
            return new RefusedException(code, "this node cannot ask " + target + " now");
        }

        RefusedException unanswered(Duration atMost) {
            return new RefusedException(
                    code, target + " is moving, or did not answer within " + atMost.toMillis() + " ms");
        }

        RefusedException elsewhere() {
            return new RefusedException(code, target + " does not run on this node: look it up again");
        }

        RefusedException nodeLost() {
            return new RefusedException(
                    code, "a node of the cluster was lost that may have been asked for " + target + ": ask again");
        }
    }

    /** @param regions starts the shard regions, which every request needs */
    public EntityAsks(ActorSystem<?> system, FirstUse regions, Errors errors) {
        this.system = system;
        this.regions = regions;
        this.errors = errors;
    }

    /** @param to resolves the entity; called only after the regions have started */
    public <C, R> CompletionStage<R> ask(
            Supplier<RecipientRef<C>> to, Duration atMost, Function<ActorRef<R>, ? extends C> command) {
        return whenStarted(() -> tracked(send(to.get(), atMost, command)));
    }

    /** As {@link #ask(Supplier, Duration, Function)}. A reply that comes after the request has failed goes to {@code onLate}. */
    public <C, R> CompletionStage<R> ask(
            Supplier<RecipientRef<C>> to,
            Duration atMost,
            Function<ActorRef<R>, ? extends C> command,
            Consumer<R> onLate) {
        return whenStarted(() -> {
            CompletableFuture<R> answer = tracked(new CompletableFuture<>());
            Cancellable timeout = system.scheduler()
                    .scheduleOnce(
                            atMost,
                            () -> answer.completeExceptionally(errors.unanswered(atMost)),
                            system.executionContext());
            send(to.get(), atMost.plus(LATE_REPLY_WITHIN), command).whenComplete((reply, failure) -> {
                timeout.cancel();
                if (failure != null) answer.completeExceptionally(errors.unanswered(atMost));
                else if (!answer.complete(reply)) onLate.accept(reply);
            });
            return answer;
        });
    }

    private <R> CompletionStage<R> whenStarted(Supplier<CompletionStage<R>> request) {
        if (stopping) return CompletableFuture.failedFuture(errors.stops());
        if (regions.isStarted()) return request.get();
        return regions.begin()
                .handle((started, failure) -> {
                    if (failure == null) return started;
                    LOG.warn("{} cannot be asked here", errors.target(), failure);
                    throw errors.cannotAsk();
                })
                .thenCompose(started -> request.get());
    }

    private <C, R> CompletableFuture<R> send(
            RecipientRef<C> to, Duration atMost, Function<ActorRef<R>, ? extends C> command) {
        return Asks.<C, R>ask(system, to, atMost, command).handle((reply, failure) -> {
            if (failure == null) return reply;
            if (!isTimeout(failure)) LOG.warn("{} could not be asked", errors.target(), failure);
            throw errors.unanswered(atMost);
        });
    }

    private <R> CompletableFuture<R> tracked(CompletableFuture<R> answer) {
        asked.add(answer);
        if (stopping) answer.completeExceptionally(errors.stops());
        answer.whenComplete((reply, failure) -> asked.remove(answer));
        return answer;
    }

    /**
     * As {@link #ask}, but the command runs only if the entity is on this node, and only until the result completes.
     *
     * @param carrier wraps the request in the entity's {@link LocalRequest.Carrier}
     * @param located the type of the reply to a carrier that arrived without its request
     */
    @SuppressWarnings("unchecked") // any other reply is the command's
    public <C, R, L> CompletionStage<R> askOnThisNode(
            Supplier<RecipientRef<C>> to,
            Duration atMost,
            Function<ActorRef<R>, ? extends C> command,
            BiFunction<LocalRequest, ActorRef<L>, C> carrier,
            Class<L> located) {
        AtomicBoolean awaited = new AtomicBoolean(true);
        return this.<C, Object>ask(
                        to,
                        atMost,
                        replyTo -> carrier.apply(
                                new LocalRequest(command.apply(replyTo.narrow()), awaited::get), replyTo.narrow()))
                .whenComplete((reply, failure) -> awaited.set(false))
                .thenApply(reply -> {
                    if (located.isInstance(reply)) throw errors.elsewhere();
                    return (R) reply;
                });
    }

    /** Sends a command without a reply. It is dropped if the regions have not started or the node is stopping. */
    public <C> void tell(Supplier<RecipientRef<C>> to, C command) {
        if (!stopping && regions.isStarted()) to.get().tell(command);
    }

    private static boolean isTimeout(Throwable failure) {
        return Stages.cause(failure) instanceof TimeoutException;
    }

    /** Fails all pending and future requests, so that clients retry on another node and do not delay the shutdown. */
    public void stop() {
        stopping = true;
        for (CompletableFuture<?> answer : asked) answer.completeExceptionally(errors.stops());
    }

    /** Fails all pending requests, because any of them may have gone to the lost node. Clients retry. */
    public void nodeLost() {
        for (CompletableFuture<?> answer : asked) answer.completeExceptionally(errors.nodeLost());
    }
}
