package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.core.WrittenAppend;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.persistence.log.producers.ProducerEntry;
import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.AbortCopiedTransactions;
import akkord.protocol.partition.PartitionCommand.AppendCopied;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.partition.Reply;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches of another cluster at their own offsets; see {@link AppendCopied}. One instance serves one command. Gaps are filled
 * with empty batches, so followers replicate the result like any other append.
 */
final class CopyWriter {

    /** Consecutive batches share a buffer of the gathered write up to this size. A segment rolls only between buffers. */
    private static final int RUN_BYTES_MAX = 1 << 20;

    private final Replica replica;
    private final ReplicaLog log;
    private final AppendWriter writer;
    private final int runBytesMax;
    private final int epoch;

    private final List<ByteBuffer> unwritten = new ArrayList<>();
    private int unwrittenBytes;
    /** The offset after the last batch that was added. */
    private long next;
    /** The error of a write that failed. Nothing is written after it. */
    private @Nullable Refusal failure;

    CopyWriter(Replica replica, ReplicaLog log, AppendWriter writer, int segmentBytes) {
        this.replica = replica;
        this.log = log;
        this.writer = writer;
        this.runBytesMax = Math.min(RUN_BYTES_MAX, segmentBytes);
        this.epoch = replica.state().leaderEpoch();
        this.next = log.logEndOffset();
    }

    /** Answers the command and releases its memory, whatever the outcome. */
    void append(AppendCopied copy) throws DamagedLogException {
        try {
            ByteBuffer batches = copy.batches().buffer();
            long start = startOffset(copy, batches);
            Refusal why = refusalOfLeader(copy.leaderEpoch());
            if (why == null) why = refusalOfOffsets(copy, batches, start);
            if (why != null) {
                Replies.send(copy.replyTo(), new AppendResult.NotAppended(why));
                return;
            }
            if (start > next) restartAt(start);
            addAll(batches);
            fillUpTo(copy.endOffset());
            finish(start, copy.deadlineMillis(), copy.replyTo());
        } catch (DamagedLogException | RuntimeException | Error unexpected) {
            Replies.send(copy.replyTo(), failed(unexpected));
            throw unexpected;
        } finally {
            copy.batches().release().run();
        }
    }

    void abort(AbortCopiedTransactions abort) throws DamagedLogException {
        try {
            Refusal why = refusalOfLeader(abort.leaderEpoch());
            if (why != null) {
                Replies.send(abort.replyTo(), new AppendResult.NotAppended(why));
                return;
            }
            long start = next;
            for (ProducerEntry open : log.producers().entries())
                if (open.isInTransaction() && (isMirrored() || CopiedBatches.isCopied(open.producerId())))
                    addMarker(
                            open.producerId(),
                            open.epoch(),
                            TransactionNumber.NONE,
                            false,
                            replica.context.nowMillis());
            finish(start, abort.deadlineMillis(), abort.replyTo());
        } catch (DamagedLogException | RuntimeException | Error unexpected) {
            Replies.send(abort.replyTo(), failed(unexpected));
            throw unexpected;
        }
    }

    /** No coordinator ends a transaction in a mirrored partition, not even one that began here. */
    private boolean isMirrored() {
        PartitionCommand.Assign assign = replica.assignment.latest();
        return assign != null && MirroredTopic.refusalOfWrite(replica.partition.topic(), assign.config()) != null;
    }

    void truncate(PartitionCommand.TruncateCopied truncate) {
        Refusal why = refusalOfLeader(truncate.leaderEpoch());

        if (why != null) {
            Replies.send(truncate.replyTo(), new AppendResult.NotAppended(why));
            return;
        }
        ReplicaTier.Term term = replica.tier.term();
        CompletableFuture<Long> inStore = term == null
                ? CompletableFuture.completedFuture(truncate.offset())
                : term.discardFrom(truncate.offset());
        if (!inStore.isDone() || inStore.isCompletedExceptionally()) {
            repeatAfter(inStore, truncate);
            return;
        }
        try {
            long keptBelow = inStore.join();
            if (keptBelow < log.logStartOffset()) log.restartAt(keptBelow);
            else log.truncateTo(truncate.offset());
        } catch (IOException failed) {
            Replies.send(truncate.replyTo(), failed(failed));
            throw new UncheckedIOException(failed);
        }
        long end = log.logEndOffset();
        replica.readers.logEndsAt(end);
        replica.step(new ReplicaEvent.LogCut(log.logStartOffset(), end, log.lastEpoch()));
        replica.announce(
                "mirror-discarded",
                replica.partition + " was cut back from offset " + next + " to " + end + " to follow its source");
        Replies.send(truncate.replyTo(), new AppendResult.Appended(end, -1, log.logStartOffset()));
    }

    /** The remote segments go first. Otherwise the next leader would continue after them, and bring their records back. */
    private void repeatAfter(CompletableFuture<Long> discarded, PartitionCommand.TruncateCopied truncate) {
        ActorRef<PartitionMessage> self = replica.actor.getSelf();
        discarded.whenComplete((keptBelow, trouble) -> {
            if (trouble == null) self.tell(truncate);
            else
                Replies.send(
                        truncate.replyTo(),
                        new AppendResult.NotAppended(new Refusal(
                                ErrorCode.REQUEST_TIMED_OUT, "its remote segments are not discarded yet: " + trouble)));
        });
    }

    private AppendResult failed(Throwable cause) {
        return new AppendResult.NotAppended(
                cause instanceof DamagedLogException damaged
                        ? StorageRefusals.damaged(replica.partition, damaged)
                        : new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, "the append failed: " + cause));
    }

    private @Nullable Refusal refusalOfLeader(int leaderEpoch) {
        Refusal why =
                replica.core().refusals().ofAppend(Acks.ALL, replica.core().isCrowded());
        return why != null ? why : replica.core().refusals().ofEpoch(leaderEpoch);
    }

    /** Where the first batch or filler goes. The local log of a tiered partition may be empty although the partition is not. */
    private long startOffset(AppendCopied copy, ByteBuffer batches) {
        if (log.logStartOffset() < next || replica.tier.isEnabled()) return next;
        boolean hasBatch = batches.remaining() >= RecordBatch.HEADER_BYTES;
        long first = hasBatch ? RecordBatch.baseOffset(batches, batches.position()) : Long.MAX_VALUE;
        return Math.max(next, Math.min(copy.startOffset(), first));
    }

    private @Nullable Refusal refusalOfOffsets(AppendCopied copy, ByteBuffer batches, long start) {
        if (copy.logEndOffset() != next)
            return new Refusal(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    replica.partition + " ends at offset " + next + ", not at " + copy.logEndOffset());
        String fault = CopiedBatches.fault(batches, start);
        if (fault == null) {
            long end = batches.hasRemaining() ? RecordBatch.endOffset(batches) : start;
            if (copy.endOffset() > end && copy.endOffset() - end > CopiedBatches.GAP_OFFSETS_MAX)
                fault = "end offset " + copy.endOffset() + " leaves too long a gap after " + end;
        }
        if (fault == null) return null;
        return new Refusal(ErrorCode.CORRUPT_MESSAGE, "not appended to " + replica.partition + ": " + fault);
    }

    /** The followers find their offset out of range, and restart their empty logs there too. */
    private void restartAt(long offset) {
        try {
            log.restartAt(offset);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        next = offset;
        replica.readers.logEndsAt(offset);
        replica.step(new ReplicaEvent.LogCut(offset, offset, log.lastEpoch()));
    }

    private void addAll(ByteBuffer batches) throws DamagedLogException {
        long nowMillis = replica.context.nowMillis();
        @Nullable ByteBuffer run = null;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            fillUpTo(RecordBatch.baseOffset(batches, at));
            if (CopiedBatches.isMarker(batches, at)) {
                long producerId = producerOfMarker(RecordBatch.producerId(batches, at));
                addMarker(
                        producerId,
                        RecordBatch.producerEpoch(batches, at),
                        sharedNumber(producerId, batches, at),
                        CopiedBatches.commits(batches, at),
                        RecordBatch.maxTimestamp(batches, at));
                continue;
            }
            int size = RecordBatch.sizeInBytes(batches, at);
            if (!makeRoom(RecordBatch.lastOffset(batches, at) + 1)) return;
            CopiedBatches.adopt(batches, at);
            RecordBatch.setPartitionLeaderEpoch(batches, at, epoch);
            log.producers().stageJudged(batches, at, nowMillis);
            if (run == null || !isLastUnwritten(run) || run.remaining() + size > runBytesMax) {
                run = batches.duplicate().position(at);
                unwritten.add(run);
            }
            run.limit(at + size);
            unwrittenBytes += size;
            next = RecordBatch.lastOffset(batches, at) + 1;
        }
    }

    /** In a topic that a mirror has taken over, the marker may end a transaction that began here under its original id. */
    private long producerOfMarker(long sourceId) {
        long copied = CopiedBatches.producerId(sourceId);
        long original = sourceId & ~CopiedBatches.COPIED_PRODUCER;
        return !isInTransaction(copied) && isInTransaction(original) ? original : copied;
    }

    private boolean isInTransaction(long producerId) {
        ProducerEntry known = log.producers().find(producerId);
        return known != null && known.isInTransaction();
    }

    private int sharedNumber(long producerId, ByteBuffer marker, int at) {
        ProducerEntry known = log.producers().find(producerId);
        return known != null && known.isInTransaction()
                ? CopiedBatches.sharedNumber(marker, at, known.epoch())
                : TransactionNumber.NONE;
    }

    private boolean isLastUnwritten(ByteBuffer run) {
        return !unwritten.isEmpty() && unwritten.get(unwritten.size() - 1) == run;
    }

    /** A marker is built anew, because this log's markers hold the offsets of their transaction and a number. */
    private void addMarker(
            long producerId, short producerEpoch, int sharedNumber, boolean commits, long timestampMillis)
            throws DamagedLogException {
        if (!makeRoom(next + 1)) return;
        ProducerEntry known = log.producers().find(producerId);
        int last = known == null ? TransactionNumber.NONE : known.coordinatorEpoch();
        int number = TransactionNumber.next(last);
        if (CopiedBatches.isCopied(producerId))
            number = sharedNumber == TransactionNumber.NONE ? CopiedBatches.countedNumber(last) : sharedNumber;
        ByteBuffer marker = log.producers()
                .marker(new TransactionMarker(producerId, producerEpoch, number, commits), timestampMillis);
        RecordBatch.setBaseOffset(marker, 0, next);
        log.producers().stageJudged(marker, 0, replica.context.nowMillis());
        add(marker);
    }

    private void fillUpTo(long offset) throws DamagedLogException {
        while (next < offset) {
            int offsets = (int) Math.min(offset - next, CopiedBatches.BATCH_OFFSETS_MAX);
            if (!makeRoom(next + offsets)) return;
            add(CopiedBatches.filler(next, offsets));
        }
    }

    private void add(ByteBuffer batch) {
        RecordBatch.setPartitionLeaderEpoch(batch, 0, epoch);
        unwritten.add(batch);
        unwrittenBytes += batch.remaining();
        next = RecordBatch.lastOffset(batch, 0) + 1;
    }

    /** Keeps the offsets of one write within those of a segment. Returns false after a failed write. */
    private boolean makeRoom(long endOffset) throws DamagedLogException {
        if (endOffset - log.logEndOffset() > CopiedBatches.BATCH_OFFSETS_MAX) write();
        return failure == null;
    }

    private void write() throws DamagedLogException {
        if (unwritten.isEmpty()) return;
        boolean fitsSegment = next - log.reader().activeFileOffset() <= Integer.MAX_VALUE;
        // The log tests a segment's range of offsets only against the first buffer of a write.
        ByteBuffer[] buffers = fitsSegment ? unwritten.toArray(ByteBuffer[]::new) : new ByteBuffer[] {joined()};
        WrittenAppend written = new WrittenAppend(
                log.logEndOffset(), next, unwrittenBytes, -1, Acks.NONE, Long.MAX_VALUE, this::noteFailure);
        unwritten.clear();
        unwrittenBytes = 0;
        writer.write(List.of(written), buffers);
    }

    private ByteBuffer joined() {
        ByteBuffer all = ByteBuffer.allocate(unwrittenBytes);
        unwritten.forEach(all::put);
        return all.flip();
    }

    private void noteFailure(AppendResult result) {
        if (result instanceof AppendResult.NotAppended not) failure = not.why();
    }

    /** Writes the rest, and has the core answer when the whole log is committed. */
    private void finish(long start, long deadlineMillis, Reply<AppendResult> replyTo) throws DamagedLogException {
        write();
        if (failure != null) Replies.send(replyTo, new AppendResult.NotAppended(failure));
        else
            replica.step(new ReplicaEvent.Repeated(new WrittenAppend(
                    start, next, 0, -1, Acks.ALL, deadlineMillis, result -> Replies.send(replyTo, result))));
    }
}
