package akkord.sharding.group;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.LocalRequest;
import akkord.protocol.domain.RefusedException;
import akkord.sharding.ask.Asks;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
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

    private final ActorSystem<?> system;
    private final FirstUse regions;
    private final Words words;
    private volatile boolean stopping;
    private final Set<CompletableFuture<?>> asked = ConcurrentHashMap.newKeySet();

    /**
     * Builds the errors for requests that got no reply.
     *
     * @param target such as "the group's coordinator"
     */
    public record Words(ErrorCode code, String whom) {

        RefusedException stops() {
            return new RefusedException(code, "this node stops: ask another one for " + whom);
        }

        RefusedException cannotAsk() {
            return new RefusedException(code, "this node cannot ask " + whom + " now");
        }

        RefusedException unanswered(Duration atMost) {
            return new RefusedException(code, whom + " did not answer within " + atMost.toMillis() + " ms");
        }

        RefusedException elsewhere() {
            return new RefusedException(code, whom + " does not run on this node: look it up again");
        }

        RefusedException nodeLost() {
            return new RefusedException(
                    code, "a node of the cluster was lost that may have been asked for " + whom + ": ask again");
        }
    }

    /** @param regions starts the shard regions, which every request needs */
    public EntityAsks(ActorSystem<?> system, FirstUse regions, Words words) {
        this.system = system;
        this.regions = regions;
        this.words = words;
    }

    /** @param to resolves the entity; called only after the regions have started */
    public <C, R> CompletionStage<R> ask(
            Supplier<RecipientRef<C>> to, Duration atMost, Function<ActorRef<R>, ? extends C> command) {
        if (stopping) return CompletableFuture.failedFuture(words.stops());
        if (regions.isStarted()) return ask(to.get(), atMost, command);
        return regions.begin()
                .handle((started, failure) -> {
                    if (failure == null) return started;
                    LOG.warn("{} cannot be asked here", words.whom(), failure);
                    throw words.cannotAsk();
                })
                .thenCompose(started -> ask(to.get(), atMost, command));
    }

    private <C, R> CompletionStage<R> ask(
            RecipientRef<C> to, Duration atMost, Function<ActorRef<R>, ? extends C> command) {
        CompletableFuture<R> answer = Asks.<C, R>ask(system, to, atMost, command)
                .handle((reply, failure) -> {
                    if (failure == null) return reply;
                    if (!isTimeout(failure)) LOG.warn("{} could not be asked", words.whom(), failure);
                    throw words.unanswered(atMost);
                });
        asked.add(answer);
        if (stopping) answer.completeExceptionally(words.stops());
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
                    if (located.isInstance(reply)) throw words.elsewhere();
                    return (R) reply;
                });
    }

    /** Sends a command without a reply. It is dropped if the regions have not started or the node is stopping. */
    public <C> void tell(Supplier<RecipientRef<C>> to, C command) {
        if (!stopping && regions.isStarted()) to.get().tell(command);
    }

    private static boolean isTimeout(Throwable failure) {
        return failure instanceof TimeoutException
                || (failure instanceof CompletionException && failure.getCause() instanceof TimeoutException);
    }

    /** Fails all pending and future requests, so that clients retry on another node and do not delay the shutdown. */
    public void stop() {
        stopping = true;
        for (CompletableFuture<?> answer : asked) answer.completeExceptionally(words.stops());
    }

    /** Fails all pending requests, because any of them may have gone to the lost node. Clients retry. */
    public void nodeLost() {
        for (CompletableFuture<?> answer : asked) answer.completeExceptionally(words.nodeLost());
    }
}
