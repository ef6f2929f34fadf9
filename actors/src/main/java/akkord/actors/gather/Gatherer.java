package akkord.actors.gather;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akkord.protocol.domain.LocalRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the messages that arrive while a persistent behavior is writing, and delivers them as one batch, so that
 * thousands of commands share a write. Akka's stash only ever holds the first batch, during recovery: it unstashes
 * recursively until the stack overflows, and drops messages without a reply when it is full. This is an interceptor
 * because there may be thousands of entities, and a second actor for each would take a tenth more memory.
 *
 * <p>The persistent behavior has the sealed message type {@link Delivery}. The mailbox cannot have one: commands and
 * replies arrive from other nodes under their own types, and Akka Persistence sends its messages to the same actor.
 *
 * @param <C> the command type
 */
public final class Gatherer<C> extends BehaviorInterceptor<Object, Gatherer.Delivery> {

    private static final String AKKA_PERSISTENCE = "akka.persistence.";

    private final Kinds<C> kinds;
    private final Bounds bounds;
    private final Consumer<C> refuse;
    private final Queue<Object> waiting = new ArrayDeque<>(1);
    /** The batch in progress; empty if the behavior is ready for the next. */
    private List<?> inProgress = List.of();
    /** Whether the full queue has been logged during the current batch. */
    private boolean refusing;

    /**
     * The messages that the actor accepts, apart from Akka's internal ones.
     *
     * @param commands the type of requests, which are refused when the queue is full
     * @param own the types of replies to the actor's own requests. They are never refused: the actor depends on them,
     *     and its requests bound their number
     * @param stop the stop command, which is never refused; null if there is none
     */
    public record Kinds<C>(
            Class<C> commands, Set<Class<?>> own, @Nullable C stop) {}

    /**
     * @param waitingMax how many commands may be queued; further ones are refused
     * @param stopWithin the timeout for a graceful stop, after which the actor is stopped by force. Otherwise a shard
     *     handoff, or a request to a passivating entity, could wait forever
     */
    public record Bounds(int waitingMax, int perWriteMax, Duration stopWithin) {}

    /** The messages of the persistent behavior. */
    sealed interface Delivery {}

    /** Messages in arrival order. The next batch is delivered only after {@link Callbacks#ready}. */
    record Batch(List<?> messages) implements Delivery {}

    /** Continues the work on the current batch. */
    record Resume() implements Delivery {}

    /**
     * The callbacks by which the persistent behavior asks for its next {@link Delivery}. Any thread may run them.
     *
     * @param ready reports that the current batch is finished
     * @param resume reports that the current batch needs another step, and requests a {@link Resume}
     */
    record Callbacks(Runnable ready, Runnable resume) {}

    private enum Control {
        READY,
        RESUME,
        FORCE_STOP
    }

    private Gatherer(Kinds<C> kinds, Bounds bounds, Consumer<C> refuse) {
        super(Object.class);
        this.kinds = kinds;
        this.bounds = bounds;
        this.refuse = refuse;
    }

    /** @param refuse called for each command that will not be executed */
    static <C> Behavior<C> create(
            Kinds<C> kinds,
            Bounds bounds,
            Consumer<C> refuse,
            BiFunction<Self, Callbacks, Behavior<Delivery>> persisting) {
        return Behaviors.<Object>setup(actor -> Behaviors.withTimers(timers -> {
                    ActorRef<Object> self = actor.getSelf();
                    Callbacks callbacks =
                            new Callbacks(() -> self.tell(Control.READY), () -> self.tell(Control.RESUME));
                    return Behaviors.intercept(
                            () -> new Gatherer<>(kinds, bounds, refuse),
                            persisting.apply(new Self(actor, timers), callbacks));
                }))
                .narrow();
    }

    @Override
    public Behavior<Delivery> aroundReceive(
            TypedActorContext<Object> actor, Object received, ReceiveTarget<Delivery> persisting) {
        Object message = LocalRequest.unwrap(received);
        if (message == Control.READY) return onReady(actor, persisting);
        if (message == Control.RESUME) return persisting.apply(actor, new Resume());
        if (message == Control.FORCE_STOP) return onForceStop(actor);
        if (message.equals(kinds.stop())) return onStop(actor, message, persisting);
        boolean isCommand = kinds.commands().isInstance(message);
        if (!isCommand && !isOwn(message)) return forwardInternal(actor, message, persisting);
        if (!isCommand || inProgress.isEmpty() || waiting.size() < bounds.waitingMax())
            return take(actor, message, persisting);
        if (!refusing)
            actor.asJava()
                    .getLog()
                    .warn(
                            "{} commands wait for {} already: more are refused",
                            waiting.size(),
                            actor.asJava().getSelf().path().name());
        refusing = true;
        refuse.accept(kinds.commands().cast(message));
        return Behaviors.same();
    }

    /** Akka Persistence consumes its own messages before the command handler. Any other message is unhandled. */
    @SuppressWarnings("unchecked")
    private static Behavior<Delivery> forwardInternal(
            TypedActorContext<Object> actor, Object message, ReceiveTarget<Delivery> persisting) {
        if (!message.getClass().getName().startsWith(AKKA_PERSISTENCE)) return Behaviors.unhandled();
        return (Behavior<Delivery>)
                (Behavior<?>) ((ReceiveTarget<Object>) (ReceiveTarget<?>) persisting).apply(actor, message);
    }

    private boolean isOwn(Object message) {
        return message instanceof Reminder || kinds.own().contains(message.getClass());
    }

    /**
     * Refuses all pending commands when the actor stops, on request or after a journal failure. The shard restarts it
     * on demand. A requester that already has its reply does not see the second one.
     */
    @Override
    public Behavior<Delivery> aroundSignal(
            TypedActorContext<Object> actor, Signal signal, SignalTarget<Delivery> persisting) {
        Behavior<Delivery> next = persisting.apply(actor, signal);
        if (signal instanceof PostStop) {
            // Akka drops the batch that was delivered during recovery if the recovery never completes
            refuse(inProgress);
            refuse(waiting);
            waiting.clear();
        }
        return next;
    }

    private void refuse(Collection<?> messages) {
        for (Object each : messages)
            if (kinds.commands().isInstance(each))
                refuse.accept(kinds.commands().cast(each));
    }

    private Behavior<Delivery> take(
            TypedActorContext<Object> actor, Object message, ReceiveTarget<Delivery> persisting) {
        if (inProgress.isEmpty()) return deliver(actor, List.of(message), persisting);
        waiting.add(message);
        return Behaviors.same();
    }

    private Behavior<Delivery> onStop(
            TypedActorContext<Object> actor, Object message, ReceiveTarget<Delivery> persisting) {
        Behavior<Delivery> next = take(actor, message, persisting);
        if (Behavior.isAlive(next))
            actor.asJava().scheduleOnce(bounds.stopWithin(), actor.asJava().getSelf(), Control.FORCE_STOP);
        return next;
    }

    private Behavior<Delivery> onForceStop(TypedActorContext<Object> actor) {
        actor.asJava()
                .getLog()
                .warn(
                        "{} has not stopped within {} ms and is stopped: its last write may or may not be persisted",
                        actor.asJava().getSelf().path().name(),
                        bounds.stopWithin().toMillis());
        return Behaviors.stopped();
    }

    private Behavior<Delivery> onReady(TypedActorContext<Object> actor, ReceiveTarget<Delivery> persisting) {
        inProgress = List.of();
        refusing = false;
        if (waiting.isEmpty()) return Behaviors.same();
        List<Object> batch = new ArrayList<>();
        while (!waiting.isEmpty() && batch.size() < bounds.perWriteMax()) batch.add(waiting.remove());
        return deliver(actor, batch, persisting);
    }

    private Behavior<Delivery> deliver(
            TypedActorContext<Object> actor, List<?> batch, ReceiveTarget<Delivery> persisting) {
        inProgress = batch;
        return persisting.apply(actor, new Batch(batch));
    }
}
