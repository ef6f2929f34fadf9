package akkord.protocol.door.mqtt.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.Reaper;
import akkord.protocol.services.client.CallFailure;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The actor that runs the {@link Reaper}'s tasks, one at a time for each client id. It watches a client id while it has a task. */
final class SessionUpkeep extends AbstractBehavior<SessionUpkeep.Command> {

    sealed interface Command {}

    record Review(String clientId) implements Command {}

    record IsIdle(ActorRef<Boolean> replyTo) implements Command {}

    /** The watch is loaded, or a task has ended. */
    private record Continue(SessionWatch watch, @Nullable Throwable failure) implements Command {}

    /** @param reapers by shard */
    record Context(
            IntFunction<Reaper> reapers,
            StateStore state,
            SessionWatches watches,
            MessageLog log,
            Duration retryAfter) {}

    private static final Logger LOG = LoggerFactory.getLogger(SessionUpkeep.class);

    /** Bounds the wills and records that wait to be written after a node with many clients has died. */
    static final int TASKS_MAX = 1000;

    private final Context node;
    private final Set<String> busy = new HashSet<>();
    private final Set<String> due = new LinkedHashSet<>();

    private SessionUpkeep(ActorContext<Command> actor, Context node) {
        super(actor);
        this.node = node;
    }

    static Behavior<Command> create(Context node) {
        return Behaviors.supervise(Behaviors.<Command>setup(actor -> new SessionUpkeep(actor, node)))
                .onFailure(SupervisorStrategy.resume());
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Review.class, this::onReview)
                .onMessage(Continue.class, this::onContinue)
                .onMessage(IsIdle.class, this::onIsIdle)
                .build();
    }

    private Behavior<Command> onReview(Review review) {
        if (!busy.contains(review.clientId())) due.add(review.clientId());
        return startDue();
    }

    private Behavior<Command> onContinue(Continue next) {
        SessionWatch watch = next.watch();
        String clientId = watch.owners().clientId();
        Throwable failure = next.failure();
        Reaper.Task task = failure != null
                ? null
                : node.watches().review(watch, node.reapers().apply(watch.shard));
        if (task != null) {
            continueAfter(watch, node.log().fence(task.writers()).thenCompose(fenced -> run(watch, task)));
            return this;
        }
        if (failure != null) {
            LOG.debug(
                    "cannot update the session of {}: {}",
                    Reason.quoted(clientId),
                    CallFailure.of(failure).getMessage());
            getContext().scheduleOnce(node.retryAfter(), getContext().getSelf(), new Review(clientId));
        }
        busy.remove(clientId);
        node.watches().release(watch);
        return startDue();
    }

    private Behavior<Command> onIsIdle(IsIdle question) {
        question.replyTo().tell(busy.isEmpty());
        return this;
    }

    private Behavior<Command> startDue() {
        if (!node.state().isLoaded()) due.clear();
        while (!due.isEmpty() && busy.size() < TASKS_MAX) {
            String clientId = due.iterator().next();
            due.remove(clientId);
            busy.add(clientId);
            SessionWatch watch = node.watches().acquire(clientId);
            continueAfter(watch, watch.loaded());
        }
        return this;
    }

    private void continueAfter(SessionWatch watch, CompletionStage<Void> step) {
        getContext().pipeToSelf(step.thenApply(done -> watch), (done, failure) -> new Continue(watch, failure));
    }

    private CompletionStage<Void> run(SessionWatch watch, Reaper.Task task) {
        Message will = task.will();
        CompletableFuture<Outcome> published = new CompletableFuture<>();
        if (will == null) published.complete(Outcome.WRITTEN);
        else node.log().publishWill(will, watch, task.generation(), published::complete);
        return published
                .thenCompose(outcome -> {
                    if (outcome instanceof Outcome.Unknown unknown)
                        throw Status.UNAVAILABLE.withDescription(unknown.why()).asRuntimeException();
                    if (outcome instanceof Outcome.Refused refused)
                        LOG.warn(
                                "dropping the will of the MQTT client {}: {}",
                                Reason.quoted(watch.owners().clientId()),
                                refused.reason().text());
                    return node.state().write(watch.shard, task.changes());
                })
                .thenCompose(written -> node.watches().sync());
    }
}
