package akkord.actors.exchange;

import akka.actor.typed.Behavior;
import akka.persistence.typed.PersistenceId;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Gatherer;
import akkord.actors.gather.Journaled;
import akkord.actors.gather.Reminder;
import akkord.actors.gather.Self;
import akkord.protocol.domain.TopicId;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.StateAccount;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.ledger.ClaimReply;
import akkord.protocol.queue.ledger.LedgerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The one actor that stores which dead letters and forwarded records the plain topics have (decision 55). It answers a granted claim after
 * the write, so an actor that has a successor grants nothing.
 */
public final class CopyLedger implements Decider<LedgerEvent, LedgerState> {

    public static final String TYPE = "copies";

    private static final int SNAPSHOT_EVERY = 100;
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(3);

    /** A claim has up to 150 KiB, and one write must stay below 4 MiB. */
    private static final Gatherer.Bounds BOUNDS = new Gatherer.Bounds(1_000, 20, Duration.ZERO);

    private final Self self;
    private final Supplier<MetadataImage> metadata;
    private final StateAccount memory;
    private boolean isRecovered;

    private CopyLedger(Self self, Supplier<MetadataImage> metadata) {
        this.self = self;
        this.metadata = metadata;
        this.memory = NodeMemory.state(self.actor().getSystem()).open(StateKind.TOPICS);
    }

    public static Behavior<LedgerMessage.Command> create(Supplier<MetadataImage> metadata) {
        return Journaled.create(
                PersistenceId.of(TYPE, "ledger"),
                SNAPSHOT_EVERY,
                new Gatherer.Kinds<>(LedgerMessage.Command.class, Set.of(), null),
                BOUNDS,
                CopyLedger::refuse,
                self -> new CopyLedger(self, metadata));
    }

    public static void refuse(LedgerMessage.Command command) {
        command.replyTo().tell(new ClaimReply.Unavailable());
    }

    @Override
    public LedgerState empty() {
        return new LedgerState(new LedgerState.Snapshot(0, Map.of()));
    }

    /** Replays an event. After recovery, each event was applied when it was decided. */
    @Override
    public LedgerState apply(LedgerState state, LedgerEvent event) {
        if (!isRecovered) state.apply(event);
        return state;
    }

    @Override
    public Object snapshot(LedgerState state) {
        return state.snapshot();
    }

    @Override
    public LedgerState restore(Object snapshot) {
        return new LedgerState((LedgerState.Snapshot) snapshot);
    }

    @Override
    public boolean hasLargeState() {
        return true;
    }

    @Override
    public void recovered(LedgerState state) {
        isRecovered = true;
        self.checkIdleIn(SWEEP_INTERVAL);
    }

    @Override
    public DecidedWrite<LedgerEvent> decide(LedgerState state, List<?> messages) {
        MetadataImage image = metadata.get();
        Predicate<TopicId> exists = image.topicNames()::containsKey;
        List<LedgerEvent> events = new ArrayList<>();
        List<Runnable> replies = new ArrayList<>();
        boolean confirms = false;
        for (Object message : messages) {
            if (message instanceof LedgerMessage.Command command) {
                LedgerEvent.Claimed claimed = new LedgerEvent.Claimed(command.claim(), image.version());
                ClaimReply reply =
                        exists.test(command.claim().topic()) ? state.claim(claimed) : new ClaimReply.Unavailable();
                if (reply instanceof ClaimReply.Granted
                        || (reply instanceof ClaimReply.Noted noted && noted.changedLedger())) events.add(claimed);
                // A successor may have an open write that this actor does not know.
                confirms |= reply instanceof ClaimReply.Noted;
                replies.add(() -> command.replyTo().tell(reply));
            } else if (message == Reminder.IDLE_CHECK) {
                events.addAll(state.sweep(image.version(), exists));
                memory.set(state.heapBytes());
                self.checkIdleIn(SWEEP_INTERVAL);
            }
        }
        return DecidedWrite.of(events, () -> replies.forEach(Runnable::run)).confirmedIf(confirms);
    }

    @Override
    public void stopped() {
        memory.close();
    }
}
