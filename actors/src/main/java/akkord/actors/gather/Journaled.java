package akkord.actors.gather;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.EventSourcedSignal;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.SnapshotAdapter;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EffectBuilder;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import akkord.actors.gather.Gatherer.Bounds;
import akkord.actors.gather.Gatherer.Front;
import akkord.actors.gather.Gatherer.Kinds;
import akkord.actors.gather.Gatherer.Several;
import akkord.actors.retention.Retention;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An event-sourced actor, but for what it is about: what comes while it writes is gathered, decided together and written
 * together, and answered once that is on record.
 *
 * <p>One whose write fails stops, and all that it had decided is forgotten with it. The journal refuses a writer that has been
 * succeeded, so that one on a node that was cut off acknowledges no change. A decision without events can ask for the same
 * guarantee ({@link DecidedWrite#confirms}): it then waits for a {@link SuccessorCheck} as it would for a write.
 */
public final class Journaled<E, S> extends EventSourcedBehavior<Object, E, S> {

    private final ActorContext<Object> actor;
    private final Front<?> front;
    private final Self self;
    private final Decider<E, S> decider;
    private final Retention retention;

    /** Decided, and more than the journal takes at a time: this is written before anything else is decided. */
    private @Nullable DecidedWrite<E> unwritten;

    /** The check for which {@link #unwritten} waits; null if there is none. */
    private @Nullable CompletableFuture<Boolean> check;

    private boolean hasEvents;

    private Journaled(
            PersistenceId id,
            int snapshotEvery,
            ActorContext<Object> actor,
            Front<?> front,
            Self self,
            Decider<E, S> decider) {
        super(id);
        this.actor = actor;
        this.front = front;
        this.self = self;
        this.decider = decider;
        this.retention = new Retention(actor, id, snapshotEvery);
    }

    /**
     * @param snapshotEvery so many events there are between two snapshots at most
     * @param refuse told of each command that nobody will carry out
     */
    public static <C, E, S> Behavior<C> create(
            PersistenceId id,
            int snapshotEvery,
            Kinds<C> kinds,
            Bounds bounds,
            Consumer<C> refuse,
            Function<Self, Decider<E, S>> decider) {
        return Gatherer.create(
                kinds,
                bounds,
                refuse,
                front -> Behaviors.setup(actor -> Behaviors.withTimers(timers -> {
                    Self self = new Self(actor, timers);
                    return new Journaled<>(id, snapshotEvery, actor, front, self, decider.apply(self));
                })));
    }

    @Override
    public S emptyState() {
        return decider.empty();
    }

    @Override
    public EventHandler<S, E> eventHandler() {
        return (state, event) -> {
            hasEvents = true;
            return decider.apply(state, event);
        };
    }

    @Override
    public SnapshotAdapter<S> snapshotAdapter() {
        return new SnapshotAdapter<>() {
            @Override
            public Object toJournal(S state) {
                return decider.snapshot(state);
            }

            @Override
            public S fromJournal(Object from) {
                hasEvents = true;
                return decider.restore(from);
            }
        };
    }

    @Override
    public boolean shouldSnapshot(S state, E event, long sequenceNr) {
        return decider.callsForSnapshot(event) || retention.isSnapshotDue(sequenceNr);
    }

    @Override
    public SignalHandler<S> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(EventSourcedSignal.class, (state, signal) -> retention.onSignal(signal))
                .onSignal(RecoveryCompleted.instance(), this::recovered)
                .onSignal(PostStop.instance(), state -> stopped())
                .build();
    }

    /** Not Akka's builder: what it builds is ten objects for each of thousands of actors. */
    @Override
    public CommandHandler<Object, E, S> commandHandler() {
        return (state, message) -> message instanceof Several several
                ? write(unwritten == null ? decider.decide(state, several.messages()) : unwritten)
                : Effect().unhandled();
    }

    private Effect<E, S> write(DecidedWrite<E> writing) {
        List<E> events = writing.first();
        if (events.isEmpty() && writing.confirms()) {
            CompletableFuture<Boolean> finished = check;
            if (finished == null) return beginCheck(writing);
            check = null;
            if (!passed(finished)) return Effect().stop();
        }
        EffectBuilder<E, S> written =
                events.isEmpty() ? Effect().none() : Effect().persist(events);
        if (!writing.isLastPart()) {
            unwritten = writing.rest();
            return written.thenRun(() -> front.again().run());
        }
        unwritten = null;
        written = written.thenRun(() -> finish(writing));
        return writing.stops() ? written.thenStop() : written;
    }

    private Effect<E, S> beginCheck(DecidedWrite<E> waiting) {
        unwritten = waiting;
        check = SuccessorCheck.isCurrent(
                actor.getSystem(), persistenceId(), lastSequenceNumber(actor), !hasEvents || decider.hasEnded());
        check.whenComplete((isCurrent, failure) -> front.again().run());
        return Effect().none();
    }

    private boolean passed(CompletableFuture<Boolean> finished) {
        String problem = finished.handle((isCurrent, failure) -> failure != null
                        ? "the journal cannot confirm its state: " + failure.getMessage()
                        : isCurrent ? "" : "a successor has written to the journal")
                .join();
        if (!problem.isEmpty())
            actor.getLog().warn("{} stops: {}", persistenceId().id(), problem);
        return problem.isEmpty();
    }

    private void finish(DecidedWrite<E> writing) {
        writing.afterwards().run();
        if (writing.stops()) return;
        forgetWhatHasEnded();
        front.ready().run();
    }

    private void forgetWhatHasEnded() {
        if (decider.hasEnded()) retention.ended(lastSequenceNumber(actor));
    }

    private void recovered(S state) {
        decider.recovered(state);
        forgetWhatHasEnded();
    }

    private void stopped() {
        self.awake();
        decider.stopped();
    }
}
