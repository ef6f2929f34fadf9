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
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stands before a behavior that persists: collects all that comes while it writes, and hands it over at once, so that
 * thousands of commands share a write. Akka's own stash is never used for more than what comes first, while the actor
 * recovers: it would hand things over one inside the other, until the stack is full, and it drops what is too much, whoever
 * waits for it. It is no actor of its own: there may be thousands of these, and a second actor for each is a tenth more memory.
 *
 * @param <C> the commands
 */
public final class Gatherer<C> extends BehaviorInterceptor<Object, Object> {

    private final Kinds<C> kinds;
    private final Bounds bounds;
    private final Consumer<C> refuse;
    private final Queue<Object> waiting = new ArrayDeque<>(1);
    /** What the behavior was given and is not done with; empty: it is ready for more. */
    private List<?> handed = List.of();
    /** It has been told that too many wait. */
    private boolean refusing;

    /**
     * What comes to the actor, but for what Akka itself tells it.
     *
     * @param commands what others ask; too many are refused
     * @param own the answers to what the actor has asked others: it counts on them, so that none is refused, and there are no
     *     more than it has asked for
     * @param stop an order that is not lost, however many wait; null: there is none
     */
    public record Kinds<C>(
            Class<C> commands, Set<Class<?>> own, @Nullable C stop) {}

    /**
     * @param waitingMax how many commands may wait; further ones are refused
     * @param stopWithin how long it may take to stop. Then it is stopped, whatever it waits for: a shard that is to move
     *     waits for its entities for ever, and so does everybody who asks one that is to sleep
     */
    public record Bounds(int waitingMax, int perWriteMax, Duration stopWithin) {}

    /** What has come, in its order; nothing else comes until it has been said that this is done with. */
    public record Several(List<?> messages) {}

    /**
     * What the behavior that persists is given.
     *
     * @param actor whom others see
     * @param ready to be run when all of a {@link Several} is done with; any thread
     * @param again to be run when not all that it led to is done: an empty one comes next, before anything else
     */
    public record Front<C>(ActorRef<C> actor, Runnable ready, Runnable again) {}

    private enum Inner {
        READY,
        AGAIN,
        STOP_AT_ONCE
    }

    private Gatherer(Kinds<C> kinds, Bounds bounds, Consumer<C> refuse) {
        super(Object.class);
        this.kinds = kinds;
        this.bounds = bounds;
        this.refuse = refuse;
    }

    /**
     * @param refuse told of each command that nobody will carry out
     * @param persisting the behavior that is given {@link Several}, and nothing else
     */
    public static <C> Behavior<C> create(
            Kinds<C> kinds, Bounds bounds, Consumer<C> refuse, Function<Front<C>, Behavior<Object>> persisting) {
        return Behaviors.<Object>setup(actor -> {
                    ActorRef<Object> self = actor.getSelf();
                    Front<C> front =
                            new Front<>(self.narrow(), () -> self.tell(Inner.READY), () -> self.tell(Inner.AGAIN));
                    return Behaviors.intercept(() -> new Gatherer<>(kinds, bounds, refuse), persisting.apply(front));
                })
                .narrow();
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> actor, Object received, ReceiveTarget<Object> persisting) {
        Object message = LocalRequest.unwrap(received);
        if (message == Inner.READY) return onReady(actor, persisting);
        if (message == Inner.AGAIN) return persisting.apply(actor, new Several(List.of()));
        if (message == Inner.STOP_AT_ONCE) return onStopAtOnce(actor);
        if (message.equals(kinds.stop())) return onStop(actor, message, persisting);
        boolean isCommand = kinds.commands().isInstance(message);
        if (!isCommand && !isOwn(message)) return persisting.apply(actor, message);
        if (!isCommand || handed.isEmpty() || waiting.size() < bounds.waitingMax())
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

    private boolean isOwn(Object message) {
        return message instanceof Reminder || kinds.own().contains(message.getClass());
    }

    /**
     * Stopped by request, or because the journal could not be read or written: the shard starts another one when it is needed.
     * Who has been answered already hears no second answer.
     */
    @Override
    public Behavior<Object> aroundSignal(
            TypedActorContext<Object> actor, Signal signal, SignalTarget<Object> persisting) {
        Behavior<Object> next = persisting.apply(actor, signal);
        if (signal instanceof PostStop) {
            // Akka drops what a behavior was given before it had started, if it never does
            refuse(handed);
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

    private Behavior<Object> take(TypedActorContext<Object> actor, Object message, ReceiveTarget<Object> persisting) {
        if (handed.isEmpty()) return hand(actor, List.of(message), persisting);
        waiting.add(message);
        return Behaviors.same();
    }

    private Behavior<Object> onStop(TypedActorContext<Object> actor, Object message, ReceiveTarget<Object> persisting) {
        Behavior<Object> next = take(actor, message, persisting);
        if (Behavior.isAlive(next))
            actor.asJava().scheduleOnce(bounds.stopWithin(), actor.asJava().getSelf(), Inner.STOP_AT_ONCE);
        return next;
    }

    private Behavior<Object> onStopAtOnce(TypedActorContext<Object> actor) {
        actor.asJava()
                .getLog()
                .warn(
                        "{} has not stopped within {} ms and is stopped: what it was writing may be on record or not",
                        actor.asJava().getSelf().path().name(),
                        bounds.stopWithin().toMillis());
        return Behaviors.stopped();
    }

    private Behavior<Object> onReady(TypedActorContext<Object> actor, ReceiveTarget<Object> persisting) {
        handed = List.of();
        refusing = false;
        if (waiting.isEmpty()) return Behaviors.same();
        List<Object> several = new ArrayList<>();
        while (!waiting.isEmpty() && several.size() < bounds.perWriteMax()) several.add(waiting.remove());
        return hand(actor, several, persisting);
    }

    private Behavior<Object> hand(TypedActorContext<Object> actor, List<?> several, ReceiveTarget<Object> persisting) {
        handed = several;
        return persisting.apply(actor, new Several(several));
    }
}
