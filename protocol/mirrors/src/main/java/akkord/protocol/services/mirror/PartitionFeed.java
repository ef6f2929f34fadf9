package akkord.protocol.services.mirror;

import akkord.protocol.controller.MirrorStep;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.grpc.v1.MirrorPartition.State;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.MirroredTopic.Phase;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.services.mirror.core.MirrorEffect;
import akkord.protocol.services.mirror.core.PartitionMirror;
import akkord.protocol.services.mirror.core.SourceRead;
import akkord.protocol.services.mirror.source.SourceTopic;
import akkord.protocol.time.Backoff;
import akkord.protocol.time.SteadyTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The shell of one {@link PartitionMirror}: runs its effects on the local leader, backs off after failures, and seals the partition for
 * its promotion. It lives as long as its {@link Assignment} holds. Only the fetcher's thread uses it, except for {@link #describe}.
 */
final class PartitionFeed {

    private static final long APPEND_TIMEOUT_MILLIS = 30_000;

    /** The first retries are quick, since a change of leader is over in milliseconds. */
    private static final long RETRY_MILLIS_MIN = 20;

    /** A complete partition counts as lagging when the source has not confirmed that for so many waits of a fetch. */
    private static final int FETCH_WAITS_FRESH = 4;

    private static final String AUDITING = "its keys are being compared with the source's";

    /** About 10 MB. */
    private static final int AUDIT_SUSPECTS_MAX = 100_000;

    /** The part of the metadata that decides what the feed does. */
    record Assignment(
            TopicId topicId,
            TopicId sourceId,
            int leaderEpoch,
            Phase phase,
            boolean paused,
            MirroredTopic.@Nullable Stop stop,
            PartitionMirror.Terms terms) {}

    private record Progress(State state, long sourceEnd, long completeMillis, String problem) {}

    final TopicPartition partition;
    final Assignment assignment;
    final LocalPartition local;

    private final MirrorContext context;
    private final Executor fetcherThread;
    private final MemoryAccount memory;
    private final PartitionMirror core;
    private final long startedMillis = System.currentTimeMillis();

    private volatile Progress progress = new Progress(State.STATE_WAITING, -1, -1, "");
    private MirroredTopic.@Nullable Stop stop;
    private @Nullable MirrorStep step;
    private SourceTopic.@Nullable Leader sourceLeader;
    private String problem = "";
    private long watchedEnd = -1;
    private long notBeforeMillis;
    private long retryMillis = RETRY_MILLIS_MIN;
    private boolean isSealing;
    private boolean isSealed;
    private boolean fetchesAlone;

    /** @param former the partition's previous feed on this node, whose last sight of the source is kept */
    PartitionFeed(
            MirrorContext context,
            TopicPartition partition,
            Assignment assignment,
            LocalPartition local,
            Executor fetcherThread,
            MemoryAccount memory,
            @Nullable PartitionFeed former) {
        this.context = context;
        this.partition = partition;
        this.assignment = assignment;
        this.local = local;
        this.fetcherThread = fetcherThread;
        this.memory = memory;
        this.core = new PartitionMirror(
                new LedLog(local), assignment.terms(), context.settings().partition());
        this.stop = assignment.stop();
        if (former != null) progress = former.progress;
        publish();
    }

    /** A paused or stopped partition only watches the source's end, so that its lag is known. */
    private boolean onlyWatches() {
        return assignment.paused() || stop != null;
    }

    /** As {@link PartitionMirror#next}. */
    long next(long nowMillis) {
        if (assignment.phase() != Phase.MIRRORING || nowMillis < notBeforeMillis) return PartitionMirror.NOTHING;
        return onlyWatches() ? PartitionMirror.RANGE : core.next();
    }

    /** Whether it will soon have a request, for which a fetch of other partitions should not keep the connection. */
    boolean isDueSoon(long nowMillis, long withinMillis) {
        if (assignment.phase() != Phase.MIRRORING || onlyWatches()) return false;
        return core.awaitsLog()
                || (notBeforeMillis - nowMillis < withinMillis
                        && retryMillis < context.settings().retryMillis());
    }

    /** The change that the controller has to make; it stays due until this feed is replaced. */
    @Nullable
    MirrorStep step() {
        return step;
    }

    boolean hasAudit() {
        return core.hasAudit();
    }

    /** Returns whether an audit has begun. */
    boolean beginAuditIfDue() {
        if (!core.awaitsAudit()) return false;
        core.beginAudit(AUDIT_SUSPECTS_MAX);
        return true;
    }

    void onRange(long start, long end) {
        if (onlyWatches()) {
            watchedEnd = end;
            problem = "";
            notBeforeMillis = SteadyTime.millis() + context.settings().topicsIntervalMillis();
        } else {
            try {
                run(core.onRange(start, end, System.currentTimeMillis()));
                if (core.next() == PartitionMirror.RANGE)
                    backOff("the source ends at offset " + end + ", below this log");
            } catch (IOException unreadable) {
                onProblem(String.valueOf(unreadable.getMessage()));
            }
        }
        publish();
    }

    void onRead(long offset, SourceRead read) {
        if (core.isCopying()) fetchesAlone = false;
        if (onlyWatches()) return;
        try {
            run(core.onRead(offset, read, System.currentTimeMillis()));
            if (core.next() == PartitionMirror.RANGE) backOff("");
            else if (core.isCopying() && !read.batches().hasRemaining()) recovered();
            publish();
        } catch (IOException unreadable) {
            onProblem(String.valueOf(unreadable.getMessage()));
        }
    }

    void onOutOfRange(String reason) {
        core.onOutOfRange();
        backOff(reason);
        publish();
    }

    void onProblem(String reason) {
        core.onSourceError();
        backOff(reason);
        publish();
    }

    /** Whether its next fetch has to show if it is the partition with a batch above the limit. */
    boolean fetchesAlone() {
        return fetchesAlone;
    }

    /** @param wasAlone whether the fetch had no other partition */
    void onTooLarge(long offset, boolean wasAlone) {
        fetchesAlone = !wasAlone;
        if (wasAlone) run(List.of(new MirrorEffect.Stop(new MirroredTopic.Stop(MirroredTopic.Cause.UNUSABLE, offset))));
        onProblem("");
    }

    /** The log of another leader, or of another epoch, is compared again, also if no request has failed. */
    void routeTo(SourceTopic.@Nullable Leader leader) {
        if (isRoutedTo(leader)) return;
        sourceLeader = leader;
        core.onSourceError();
        publish();
    }

    boolean isRoutedTo(SourceTopic.@Nullable Leader leader) {
        return Objects.equals(leader, sourceLeader);
    }

    void onRecreated() {
        if (stop == null && assignment.phase() == Phase.MIRRORING)
            run(List.of(new MirrorEffect.Stop(new MirroredTopic.Stop(MirroredTopic.Cause.RECREATED, 0))));
        onProblem("");
    }

    private void backOff(String reason) {
        problem = reason;
        notBeforeMillis = SteadyTime.millis() + retryMillis;
        retryMillis = new Backoff(RETRY_MILLIS_MIN, context.settings().retryMillis()).after(retryMillis);
    }

    private void recovered() {
        problem = "";
        retryMillis = RETRY_MILLIS_MIN;
    }

    private void run(List<MirrorEffect> effects) {
        int epoch = assignment.leaderEpoch();
        for (MirrorEffect effect : effects) {
            long deadline = SteadyTime.millis() + APPEND_TIMEOUT_MILLIS;
            if (effect instanceof MirrorEffect.Append append) {
                append(append, deadline);
            } else if (effect instanceof MirrorEffect.DeleteBelow delete) {
                local.actor()
                        .tell(new PartitionCommand.DeleteRecords(
                                delete.offset(), deadline, true, result -> done(effect, result.why())));
            } else if (effect instanceof MirrorEffect.Truncate truncate) {
                local.actor()
                        .tell(new PartitionCommand.TruncateCopied(
                                epoch, truncate.offset(), result -> done(effect, refusal(result))));
            } else if (effect instanceof MirrorEffect.Stop stopped) {
                stop = stopped.stop();
                step = new MirrorStep.StopPartition(assignment.topicId(), partition.partition(), epoch, stopped.stop());
            } else if (effect instanceof MirrorEffect.Skipped skipped) {
                context.events()
                        .tell(
                                "mirror-skipped",
                                partition + " skips the offsets from " + skipped.fromOffset() + " below "
                                        + skipped.belowOffset()
                                        + ", which its source has deleted before they were copied",
                                Map.of("topic", partition.topic()));
            } else if (effect instanceof MirrorEffect.RequireAudit) {
                step = new MirrorStep.RequireAudit(assignment.topicId(), partition.partition(), epoch);
            } else {
                step = new MirrorStep.Realigned(assignment.topicId(), partition.partition(), epoch);
            }
        }
    }

    /** The effect is kept without its batches, so that their memory is free once they are written. */
    private void append(MirrorEffect.Append append, long deadlineMillis) {
        int bytes = append.bytes();
        MirrorEffect sent = new MirrorEffect.Append(
                ByteBuffer.allocate(0), bytes, append.logEndOffset(), append.startOffset(), append.endOffset());
        memory.add(bytes);
        local.actor()
                .tell(new PartitionCommand.AppendCopied(
                        new BatchBytes(append.batches(), () -> memory.release(bytes)),
                        assignment.leaderEpoch(),
                        append.logEndOffset(),
                        append.startOffset(),
                        append.endOffset(),
                        deadlineMillis,
                        result -> done(sent, refusal(result))));
    }

    private static @Nullable Refusal refusal(AppendResult result) {
        return result instanceof AppendResult.NotAppended not ? not.why() : null;
    }

    /** Any thread. */
    private void done(MirrorEffect effect, @Nullable Refusal why) {
        fetcherThread.execute(() -> {
            run(core.onDone(effect, why));
            if (why != null) backOff(why.message());
            else if (effect instanceof MirrorEffect.Append) recovered();
            publish();
        });
    }

    /** Aborts the open transactions of a partition that is being promoted. Earlier appends are ahead of it in the mailbox. */
    void sealIfDue(long nowMillis) {
        if (assignment.phase() != Phase.PROMOTING || isSealing || isSealed || nowMillis < notBeforeMillis) return;
        isSealing = true;
        local.actor()
                .tell(new PartitionCommand.AbortCopiedTransactions(
                        assignment.leaderEpoch(),
                        nowMillis + APPEND_TIMEOUT_MILLIS,
                        result -> fetcherThread.execute(() -> {
                            Refusal why = refusal(result);
                            isSealing = false;
                            isSealed = why == null;
                            if (why == null) recovered();
                            else backOff(why.message());
                            publish();
                        })));
    }

    private void publish() {
        LogReader log = local.view().log();
        if (log != null && core.isWritten() && core.completeMillis() > 0) log.copiedUntil(core.completeMillis());
        long seenEnd = watchedEnd >= 0 ? watchedEnd : core.sourceEndOffset();
        progress = new Progress(
                state(),
                seenEnd >= 0 ? seenEnd : progress.sourceEnd(),
                Math.max(core.completeMillis(), progress.completeMillis()),
                stop != null ? stop.sentence() : problem.isEmpty() && core.hasAudit() ? AUDITING : problem);
    }

    private State state() {
        if (assignment.phase() != Phase.MIRRORING) return isSealed ? State.STATE_SEALED : State.STATE_SEALING;
        if (stop != null) return State.STATE_STOPPED;
        if (assignment.paused()) return State.STATE_PAUSED;
        return core.isCopying() ? State.STATE_COPYING : State.STATE_WAITING;
    }

    /** Any thread. */
    MirrorPartition describe() {
        Progress now = progress;
        long end = local.view().highWatermark();
        long lag = Math.max(0, now.sourceEnd() - end);
        long age = Math.max(
                0, System.currentTimeMillis() - (now.completeMillis() < 0 ? startedMillis : now.completeMillis()));
        boolean isFresh = now.state() == State.STATE_PAUSED
                ? now.problem().isEmpty()
                : now.state() == State.STATE_COPYING
                        && age
                                < (long) FETCH_WAITS_FRESH
                                        * context.settings().fetch().waitMillis();
        return MirrorPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setState(now.state())
                .setEndOffset(end)
                .setStartOffset(local.view().logStartOffset())
                .setSourceEndOffset(now.sourceEnd())
                .setLagRecords(lag)
                .setLagMs(lag == 0 && isFresh ? 0 : age)
                .setProblem(now.problem())
                .build();
    }
}
