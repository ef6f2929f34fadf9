package akkord.actors.group;

import akka.actor.typed.ActorRef;
import akkord.actors.gather.UnansweredRequests;
import akkord.actors.group.core.GroupCore;
import akkord.actors.group.core.GroupEffect;
import akkord.actors.group.core.UnverifiedCommit;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Dispatches each command to the core. The table is static because there may be many groups. */
final class GroupCommands {

    private static final Map<Class<?>, BiConsumer<GroupCommands, GroupCommand>> TABLE = new HashMap<>();

    /** Reads, and changes that succeed without a write when the state seems to need none. */
    private static final Set<Class<?>> NEED_CURRENT_STATE = Set.of(
            GroupCommand.FetchOffsets.class,
            GroupCommand.Describe.class,
            GroupCommand.DescribeConsumers.class,
            GroupCommand.DescribeSharers.class,
            GroupCommand.DescribeShares.class,
            GroupCommand.DescribeStreams.class,
            GroupCommand.EndTransaction.class,
            GroupCommand.DeleteOffsets.class,
            GroupCommand.Delete.class,
            GroupCommand.KeepShares.class,
            GroupCommand.DropShares.class);

    static {
        row(GroupCommand.Join.class, GroupCommands::onJoin);
        row(GroupCommand.Sync.class, GroupCommands::onSync);
        row(GroupCommand.Heartbeat.class, GroupCommands::onHeartbeat);
        row(GroupCommand.Leave.class, GroupCommands::onLeave);
        row(GroupCommand.CommitOffsets.class, GroupCommands::onCommit);
        row(GroupCommand.CommitInTransaction.class, GroupCommands::onCommitInTransaction);
        row(
                GroupCommand.EndTransaction.class,
                (group, end) ->
                        group.add(group.core.endTransaction(end.marker(), group.unanswered.until(end, end.replyTo()))));
        row(GroupCommand.ConsumerHeartbeat.class, GroupCommands::onConsumerHeartbeat);
        row(
                GroupCommand.DescribeConsumers.class,
                (group, describe) -> group.add(group.core.describeConsumers(group.to(describe.replyTo()))));
        row(GroupCommand.FetchOffsets.class, GroupCommands::onFetch);
        row(GroupCommand.DeleteOffsets.class, GroupCommands::onDeleteOffsets);
        row(
                GroupCommand.Describe.class,
                (group, describe) -> group.add(group.core.describe(group.to(describe.replyTo()))));
        row(GroupCommand.Delete.class, GroupCommands::onDelete);
        row(GroupCommand.Locate.class, GroupCommands::onLocate);
        row(
                GroupCommand.ConnectionClosed.class,
                (group, closed) -> group.add(group.core.connectionClosed(closed.memberIds(), group.now())));
        row(GroupCommand.Sweep.class, (group, sweep) -> group.onSweep());
        row(GroupCommand.Stop.class, (group, stop) -> group.stopping = true);
        row(GroupCommand.ShareHeartbeat.class, GroupCommands::onShareHeartbeat);
        row(
                GroupCommand.DescribeSharers.class,
                (group, describe) -> group.add(group.core.describeSharers(group.to(describe.replyTo()))));
        row(
                GroupCommand.DescribeShares.class,
                (group, describe) ->
                        group.add(group.core.describeShares(describe.only(), group.to(describe.replyTo()))));
        row(GroupCommand.KeepShares.class, GroupCommands::onKeepShares);
        row(GroupCommand.DropShares.class, GroupCommands::onDropShares);
        row(GroupCommand.StreamsBeat.class, GroupCommands::onStreamsBeat);
        row(
                GroupCommand.DescribeStreams.class,
                (group, describe) -> group.add(group.core.describeStreams(group.to(describe.replyTo()))));
        row(GroupCommand.TopicsMade.class, (group, made) -> group.core.topicsMade(made.refused()));
    }

    private final GroupCore core;
    private final PendingWrite pending;
    private final UnansweredRequests<GroupCommand> unanswered;
    private final GroupContext context;
    private final Runnable swept;
    private long lastAskedMillis;
    private boolean stopping;

    /** @param swept runs when the directory requests a sweep */
    GroupCommands(
            GroupCore core,
            PendingWrite pending,
            UnansweredRequests<GroupCommand> unanswered,
            GroupContext context,
            Runnable swept) {
        this.core = core;
        this.pending = pending;
        this.unanswered = unanswered;
        this.context = context;
        this.swept = swept;
        this.lastAskedMillis = now();
    }

    private static <C extends GroupCommand> void row(Class<C> kind, BiConsumer<GroupCommands, C> what) {
        TABLE.put(kind, (group, command) -> what.accept(group, kind.cast(command)));
    }

    /**
     * Whether the reply to {@code message} could do harm if it came from a coordinator that has a successor. Replies about
     * membership cannot: the successor refuses the commits of a member that it does not know.
     */
    static boolean needsCurrentState(Object message) {
        return NEED_CURRENT_STATE.contains(message.getClass());
    }

    void take(GroupCommand command) {
        Objects.requireNonNull(TABLE.get(command.getClass()), "every kind of command has a row")
                .accept(this, command);
    }

    private void onJoin(GroupCommand.Join join) {
        add(core.join(join.request(), unanswered.until(join, to(join.replyTo())), asked()));
    }

    private void onSync(GroupCommand.Sync sync) {
        add(core.sync(sync.request(), unanswered.until(sync, to(sync.replyTo())), asked()));
    }

    private void onHeartbeat(GroupCommand.Heartbeat beat) {
        add(core.heartbeat(beat.request(), unanswered.until(beat, to(beat.replyTo())), asked()));
    }

    private void onLeave(GroupCommand.Leave leave) {
        add(core.leave(leave.request(), unanswered.until(leave, to(leave.replyTo())), asked()));
    }

    private void onCommit(GroupCommand.CommitOffsets commit) {
        add(core.commit(commit.request(), unanswered.until(commit, to(commit.replyTo())), asked()));
    }

    private void onCommitInTransaction(GroupCommand.CommitInTransaction commit) {
        asked();
        add(core.commitInTransaction(new UnverifiedCommit(
                commit.request(),
                commit.producer(),
                commit.producerId(),
                commit.epoch(),
                unanswered.until(commit, to(commit.replyTo())))));
    }

    private void onConsumerHeartbeat(GroupCommand.ConsumerHeartbeat beat) {
        add(core.consumerHeartbeat(beat.request(), unanswered.until(beat, to(beat.replyTo())), asked()));
    }

    private void onShareHeartbeat(GroupCommand.ShareHeartbeat beat) {
        add(core.shareHeartbeat(beat.request(), unanswered.until(beat, to(beat.replyTo())), asked()));
    }

    private void onStreamsBeat(GroupCommand.StreamsBeat beat) {
        add(core.streamsHeartbeat(beat.request(), unanswered.until(beat, to(beat.replyTo())), asked()));
    }

    private void onFetch(GroupCommand.FetchOffsets fetch) {
        add(core.fetch(fetch.request(), unanswered.until(fetch, to(fetch.replyTo())), asked()));
    }

    private void onDeleteOffsets(GroupCommand.DeleteOffsets delete) {
        add(core.deleteOffsets(delete.request(), unanswered.until(delete, to(delete.replyTo()))));
    }

    private void onDelete(GroupCommand.Delete delete) {
        add(core.delete(delete.ifRevision(), unanswered.until(delete, to(delete.replyTo())), asked()));
    }

    private void onLocate(GroupCommand.Locate locate) {
        asked();
        locate.replyTo().tell(new GroupReply.Located(context.nodeId()));
    }

    private void onSweep() {
        swept.run();
        add(core.sweep(now()));
    }

    private void onKeepShares(GroupCommand.KeepShares keep) {
        add(core.keepShares(keep.request(), unanswered.until(keep, to(keep.replyTo()))));
    }

    private void onDropShares(GroupCommand.DropShares drop) {
        add(core.dropShares(drop.request(), unanswered.until(drop, to(drop.replyTo()))));
    }

    private <R> Consumer<R> to(ActorRef<R> replyTo) {
        return reply -> context.replies().accept(replyTo.unsafeUpcast(), reply);
    }

    private void add(List<GroupEffect> effects) {
        pending.add(effects);
    }

    /** Whether a stop command has arrived. Commands in later batches are not executed, and their senders retry. */
    boolean isStopping() {
        return stopping;
    }

    long lastAskedMillis() {
        return lastAskedMillis;
    }

    private long asked() {
        lastAskedMillis = now();
        return lastAskedMillis;
    }

    private long now() {
        return context.clock().getAsLong();
    }
}
