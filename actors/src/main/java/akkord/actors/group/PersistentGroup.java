package akkord.actors.group;

import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.Reminder;
import akkord.actors.gather.Self;
import akkord.actors.gather.UnansweredRequests;
import akkord.actors.group.core.GroupCore;
import akkord.actors.group.core.GroupEffect;
import akkord.actors.group.core.GroupEvent;
import akkord.actors.group.core.GroupSnapshot;
import akkord.actors.group.core.UnverifiedCommit;
import akkord.protocol.group.DirectoryCommand.Announce;
import akkord.protocol.group.DirectoryCommand.Announced;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.share.ShareKey;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionRequest.AddGroup;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A group in its journal: has the core decide, and does what follows once that is on record. Tells its directory where it stands.
 *
 * <p>A group without members that nobody asks about is put to sleep as it is: what the journal keeps of it is bounded by its
 * snapshots, and to write anything down for thousands of groups at a time would cost more than it saves.
 */
final class PersistentGroup implements Decider<GroupEvent, GroupCore> {

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    /** A write that takes so long has kept members from being heard. */
    private static final long SLOW_WRITE_MILLIS = 1_000;
    /** A directory that is away is not told the same after each write. */
    private static final long ANNOUNCE_AGAIN_MILLIS = 1_000;

    private final Self self;
    private final GroupContext context;
    private final String group;
    private final Runnable passivate;
    private final GroupCore core;
    private final PendingWrite pending = new PendingWrite();
    private final UnansweredRequests<GroupCommand> unanswered = new UnansweredRequests<>(StopRefusals::refuse);
    private final GroupCommands commands;

    private boolean recovering = true;
    /** Whether the journal or the directory has anything of it. */
    private boolean known;

    /** Members that come back soon are to find what is known of those that left. */
    private boolean staysAwake;

    private @Nullable GroupListing announced;
    /** What the directory was told last, and has not confirmed yet. */
    private @Nullable GroupListing unconfirmed;

    private long unconfirmedSinceMillis;

    /** @param passivate asks that the group be told {@link GroupCommand.Stop} */
    PersistentGroup(Self self, GroupContext context, String group, Runnable passivate) {
        this.self = self;
        this.context = context;
        this.group = group;
        this.passivate = passivate;
        this.core = new GroupCore(
                group,
                context.limits(),
                prefix -> prefix + "-" + UUID.randomUUID(),
                context.metadata(),
                context.configs());
        this.commands = new GroupCommands(core, pending, unanswered, context, this::forgetAnnounced);
    }

    @Override
    public GroupCore empty() {
        return core;
    }

    @Override
    public GroupCore apply(GroupCore state, GroupEvent event) {
        known = true;
        if (recovering) core.replay(event);
        return core;
    }

    @Override
    public Object snapshot(GroupCore state) {
        return state.snapshot();
    }

    @Override
    public GroupCore restore(Object snapshot) {
        core.load((GroupSnapshot) snapshot);
        known = true;
        return core;
    }

    /** The time comes last: who waits to be heard is alive. */
    @Override
    public DecidedWrite<GroupEvent> decide(GroupCore state, List<?> messages) {
        boolean deadline = false;
        boolean idleCheck = false;
        boolean confirmed = false;
        for (Object each : messages) {
            if (each instanceof GroupCommand command) commands.take(command);
            else if (each instanceof Announced answer) announced = answer.listing();
            else if (each instanceof CommitVerified verified)
                pending.add(core.verified(verified.commit(), verified.answer(), now()));
            deadline |= each == Reminder.DEADLINE;
            idleCheck |= each == Reminder.IDLE_CHECK;
            confirmed |= each instanceof Announced;
        }
        boolean needsCurrentState = messages.stream().anyMatch(GroupCommands::needsCurrentState);
        if (commands.isStopping()) return last().confirmedIf(needsCurrentState);
        if (deadline) onDeadline();
        if (idleCheck || (confirmed && awakeForMillis() <= 0)) onIdleCheck();
        return write(needsCurrentState);
    }

    /** The directory is told anew when to ask next. */
    private void forgetAnnounced() {
        announced = null;
        known = true;
        unconfirmed = null;
    }

    private DecidedWrite<GroupEvent> last() {
        List<GroupEffect> afterwards = pending.takeAfterwards();
        return DecidedWrite.last(pending.takeEvents(), () -> giveLast(afterwards));
    }

    /** A group that is gone is woken by nobody to say so. */
    private void giveLast(List<GroupEffect> effects) {
        give(effects);
        if (isGone()) announce(false);
    }

    private void onDeadline() {
        self.awake();
        pending.add(core.timePassed(now()));
    }

    private void onIdleCheck() {
        List<GroupEffect> due = core.sweep(now());
        announce(true);
        boolean mayBeForgotten = core.listing().equals(announced) || neverThere();
        long left = awakeForMillis();
        if (due.isEmpty() && mayBeForgotten && left <= 0) passivate.run();
        checkIdleIn(left);
        pending.add(due);
    }

    /** Unless it is asked for something before; Long.MAX_VALUE: while it has members. */
    private long awakeForMillis() {
        if (!core.isIdle()) return Long.MAX_VALUE;
        Duration patience = staysAwake
                ? context.settings().passivateAfter()
                : context.settings().passivateAfterRequest();
        return commands.lastAskedMillis() + patience.toMillis() - now();
    }

    private DecidedWrite<GroupEvent> write(boolean confirms) {
        List<GroupEvent> events = pending.takeEvents();
        List<GroupEffect> afterwards = pending.takeAfterwards();
        long began = now();
        return DecidedWrite.of(events, () -> {
                    if ((confirms || !events.isEmpty()) && now() - began >= SLOW_WRITE_MILLIS) core.heldUp(now());
                    give(afterwards);
                    settle();
                })
                .confirmedIf(confirms);
    }

    private void give(List<GroupEffect> effects) {
        for (GroupEffect effect : effects) {
            if (effect instanceof GroupEffect.Answer<?> answer) answer.give();
            else if (effect instanceof GroupEffect.VerifyTransaction verify) verify(verify.commit());
            else if (effect instanceof GroupEffect.ForgetShares forget)
                forget.partitions().forEach(partition -> context.forgetShare().accept(new ShareKey(group, partition)));
            else if (effect instanceof GroupEffect.MakeTopics make)
                context.topics().make(make.topics()).thenAccept(refused -> self.ref()
                        .tell(new GroupCommand.TopicsMade(refused)));
            else if (effect instanceof GroupEffect.Tell tell)
                context.events().tell(tell.kind(), tell.message(), tell.details());
        }
    }

    private void verify(UnverifiedCommit commit) {
        AddGroup question = commit.question(group);
        context.transactions()
                .get()
                .<Joined>ask(
                        commit.producer().transactionalId(),
                        replyTo -> new TransactionCommand.AddGroup(question, replyTo))
                .exceptionally(CommitVerified::unanswered)
                .thenAccept(answer -> self.ref().tell(new CommitVerified(commit, answer)));
    }

    @Override
    public void stopped() {
        unanswered.refuseAll();
    }

    @Override
    public void recovered(GroupCore state) {
        recovering = false;
        core.recovered(now());
        long since = now() - context.settings().passivateAfter().toMillis();
        int wakings = context.wakings().woken(group, now(), since);
        staysAwake = wakings > context.settings().wakingsMax();
        // to recover may have taken longer than that
        checkIdleIn(Math.max(1, awakeForMillis()));
        settle();
    }

    private void settle() {
        staysAwake |= !core.isIdle();
        announce(false);
        self.wakeBy(core.nextDeadlineMillis(), now());
    }

    @Override
    public boolean hasEnded() {
        return known && isGone();
    }

    /** When it may sleep, so that it is not awake for twice as long as it must; else now and then. */
    private void checkIdleIn(long millis) {
        long longest = context.settings().passivateAfter().toMillis();
        self.checkIdleIn(Duration.ofMillis(millis > 0 ? Math.min(millis, longest) : longest));
    }

    /** @param again also what the directory has confirmed: it may have forgotten what it need not remember */
    private void announce(boolean again) {
        GroupListing listing = core.listing();
        boolean confirmed = listing.equals(announced) && (!again || core.isIdle());
        boolean awaitsAnswer =
                !again && listing.equals(unconfirmed) && now() - unconfirmedSinceMillis < ANNOUNCE_AGAIN_MILLIS;
        if (neverThere() || confirmed || awaitsAnswer) return;
        known = true;
        unconfirmed = listing;
        unconfirmedSinceMillis = now();
        context.directory()
                .accept(group, new Announce(listing, sweepAtMillis(), self.ref().narrow()));
    }

    /** When somebody must look after it at the latest: whose members and coordinator are lost together is asked by nobody. */
    private long sweepAtMillis() {
        long next = core.nextExpiryMillis();
        if (next != Long.MAX_VALUE) return next;
        long latest = now() + context.limits().offsetsRetentionMillis();
        // the directory writes down what has changed: once a day will do
        return latest - latest % DAY_MILLIS + DAY_MILLIS;
    }

    /** Only its name is known, because somebody asked. */
    private boolean neverThere() {
        return isGone() && !known;
    }

    private boolean isGone() {
        return core.listing().phase() == GroupPhase.DEAD;
    }

    private long now() {
        return context.clock().getAsLong();
    }
}
