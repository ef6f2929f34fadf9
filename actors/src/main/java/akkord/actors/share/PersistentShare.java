package akkord.actors.share;

import akka.actor.typed.ActorRef;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.KeyOrderLog;
import akkord.actors.gather.Reminder;
import akkord.actors.gather.Self;
import akkord.actors.gather.TimerMemory;
import akkord.actors.gather.UnansweredRequests;
import akkord.actors.share.core.ShareCore;
import akkord.actors.share.core.ShareEffect;
import akkord.actors.share.core.ShareEvent;
import akkord.actors.share.core.ShareEvent.Parked;
import akkord.actors.share.core.ShareLimits;
import akkord.actors.share.core.ShareSnapshot;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.RecordKeys;
import akkord.protocol.share.ShareCommand;
import akkord.protocol.share.ShareKey;
import java.util.List;

/**
 * Connects a share-partition's core to the journal: passes commands to the core, persists its events and then runs its
 * effects. A keeper has the journal confirm that it has no successor before it reports its position, and at least once
 * a second while it hands out records.
 *
 * <p>A keeper without acquired records or recent requests takes a snapshot and passivates.
 */
final class PersistentShare implements Decider<ShareEvent, ShareCore> {

    /** A write this slow has delayed the members' acknowledgements. */
    private static final long SLOW_WRITE_MILLIS = 1_000;

    /** How long a write or confirmation rules out a successor. Far less than the cluster takes to remove a node. */
    private static final long TRUSTED_MILLIS = 1_000;

    private final Self self;
    private final ShareContext context;
    private final ShareKey key;
    private final Runnable passivate;
    private final TimerMemory timers;
    private final ShareCore core;
    private final PendingShareWrite unwritten = new PendingShareWrite();
    private final UnansweredRequests<ShareCommand> unanswered = new UnansweredRequests<>(KeeperStopRefusals::refuse);
    private final ShareCommands commands;
    private final LetterLog letterLog;
    private final KeyOrderLog keyLog = new KeyOrderLog();

    /** Refreshed for each batch of messages. */
    private ShareLimits limits;

    private boolean recovering = true;
    private boolean lastWasParked;
    private long trustedUntilMillis;
    /** Whether the journal has events or a snapshot of this share-partition. */
    private boolean stored;

    /** @param passivate asks the shard to send {@link ShareCommand.Stop} to this actor */
    PersistentShare(Self self, ShareContext context, ShareKey key, Runnable passivate) {
        this.self = self;
        this.context = context;
        this.key = key;
        this.passivate = passivate;
        this.timers = new TimerMemory(self);
        this.limits = context.limits().apply(key);
        this.core = new ShareCore(() -> limits, context.newLetterSeries());
        this.commands = new ShareCommands(core, unanswered, context.clock());
        this.letterLog = new LetterLog(key);
    }

    @Override
    public ShareCore empty() {
        return core;
    }

    @Override
    public ShareCore apply(ShareCore state, ShareEvent event) {
        lastWasParked = event instanceof Parked;
        stored = true;
        if (recovering) core.replay(event);
        return core;
    }

    @Override
    public Object snapshot(ShareCore state) {
        return state.snapshot();
    }

    @Override
    public ShareCore restore(Object snapshot) {
        core.load((ShareSnapshot) snapshot);
        lastWasParked = true;
        stored = true;
        return core;
    }

    @Override
    public boolean callsForSnapshot(ShareEvent event) {
        return event instanceof Parked;
    }

    @Override
    public boolean hasLargeState() {
        return core.hasDeferred() || core.keyBytes() > 0;
    }

    @Override
    public void recovered(ShareCore state) {
        recovering = false;
        core.recovered(now());
        // fires at once if the previous keeper died with dead letters still to copy
        wakeInTime();
        checkIdleLater();
    }

    @Override
    public boolean hasEnded() {
        return stored && core.isForgotten();
    }

    @Override
    public void stopped() {
        timers.release();
        unanswered.refuseAll();
    }

    @Override
    public DecidedWrite<ShareEvent> decide(ShareCore state, List<?> messages) {
        core.setRoomForTimers(timers.hasRoomBeside(core.timerCount(), core.keyBytes()));
        limits = context.limits().apply(key);
        boolean idleCheck = false;
        for (Object each : messages) {
            if (each instanceof ShareCommand command) unwritten.add(commands.take(command));
            else if (each instanceof LettersCopied copied) onLettersCopied(copied);
            else if (each instanceof DelaysScanned scanned)
                unwritten.add(core.delaysScanned(scanned.scan(), scanned.result(), now()));
            else if (each instanceof KeysScanned scanned) onKeysScanned(scanned);
            else if (each == Reminder.DEADLINE) onDeadline();
            idleCheck |= each == Reminder.IDLE_CHECK;
        }
        if (core.isFullOfKeys()) keyLog.full(key, "akkord.share.key-order-size-max", now());
        boolean confirms = messages.stream().anyMatch(PersistentShare::needsCurrentState)
                || now() >= trustedUntilMillis && unwritten.handsOutRecords();
        if (commands.isStopping()) return last().confirmedIf(confirms);
        if (idleCheck) onIdleCheck();
        return write(confirms);
    }

    private static boolean needsCurrentState(Object message) {
        return message instanceof ShareCommand.ReadState || message instanceof ShareCommand.Forget;
    }

    private void onDeadline() {
        self.awake();
        unwritten.add(core.timePassed(now()));
    }

    private void onLettersCopied(LettersCopied message) {
        DeadLetters.Copied copied = message.copied();
        unwritten.add(core.lettersCopied(message.copy(), copied.count(), copied.why() != null, now()));
        letterLog.copied(copied, core.lettersDue(), now());
    }

    private void onKeysScanned(KeysScanned scanned) {
        if (scanned.failure() != null) keyLog.unreadable(key, scanned.scan().from(), scanned.failure(), now());
        unwritten.add(core.keysScanned(scanned.scan(), scanned.result(), now()));
    }

    private void onIdleCheck() {
        checkIdleLater();
        long quietMillis = now() - commands.lastAskedMillis();
        if (!core.isIdle() || quietMillis < context.settings().passivateAfter().toMillis()) return;
        if (lastWasParked || !stored || core.isForgotten()) passivate.run();
        else unwritten.add(park());
    }

    /** Triggers a snapshot, so that the journal can delete the events. */
    private List<ShareEffect> park() {
        return List.of(new ShareEffect.Persist(new Parked(now())));
    }

    /** The final write. It persists the record locks for the next keeper. */
    private DecidedWrite<ShareEvent> last() {
        unwritten.add(core.handOver());
        // the next keeper copies the due dead letters, because this one would not receive the result
        List<ShareEffect> afterwards = unwritten.takeAfterwards().stream()
                .filter(effect -> !(effect instanceof ShareEffect.CopyLetters))
                .toList();
        return DecidedWrite.last(unwritten.takeEvents(), () -> give(afterwards));
    }

    private DecidedWrite<ShareEvent> write(boolean confirms) {
        List<ShareEvent> events = unwritten.takeEvents();
        List<ShareEffect> afterwards = unwritten.takeAfterwards();
        long began = now();
        return DecidedWrite.of(events, () -> {
                    long took = now() - began;
                    if (confirms || !events.isEmpty()) {
                        trustedUntilMillis = began + TRUSTED_MILLIS;
                        if (took >= SLOW_WRITE_MILLIS) core.heldUp(took);
                    }
                    give(afterwards);
                    wakeInTime();
                })
                .confirmedIf(confirms);
    }

    private void give(List<ShareEffect> effects) {
        for (ShareEffect effect : effects) {
            if (effect instanceof ShareEffect.Answer<?> answer) answer.give();
            else if (effect instanceof ShareEffect.CopyLetters copy) copy(copy);
            else if (effect instanceof ShareEffect.ScanDelays scan) scan(scan);
            else if (effect instanceof ShareEffect.ScanKeys scan) scan(scan);
            else if (effect instanceof ShareEffect.LettersLost lost) letterLog.lost(lost);
        }
    }

    private void copy(ShareEffect.CopyLetters letters) {
        ActorRef<Object> ref = self.ref();
        context.letters()
                .copy(key, letters.letters(), letters.numbers())
                .thenAccept(copied -> ref.tell(new LettersCopied(letters.copy(), copied)));
    }

    private void scan(ShareEffect.ScanDelays scan) {
        ActorRef<Object> ref = self.ref();
        context.delays()
                .scan(key.partition(), scan.from(), scan.recordsMax())
                .exceptionally(failure -> new DelayedRecords.Scan(scan.from(), List.of()))
                .thenAccept(result -> ref.tell(new DelaysScanned(scan, result)));
    }

    private void scan(ShareEffect.ScanKeys scan) {
        ActorRef<Object> ref = self.ref();
        context.keys()
                .scan(key.partition(), scan.from(), scan.source())
                .whenComplete((result, failure) -> ref.tell(new KeysScanned(
                        scan, failure == null ? result : new RecordKeys.Scan(scan.from(), List.of()), failure)));
    }

    private void wakeInTime() {
        self.wakeBy(core.nextDeadlineMillis(), now());
    }

    private void checkIdleLater() {
        self.checkIdleIn(context.settings().passivateAfter());
    }

    private long now() {
        return context.clock().getAsLong();
    }
}
