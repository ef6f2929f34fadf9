package akkord.protocol.services.fetch;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.StoredBatches;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.RemoteReadPendingException;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.common.LocalLeaders;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads records of one partition out of its log, in the caller's thread: call it where blocking is allowed. */
final class PartitionReader {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);

    /** The most bytes that one read skips without finding a record for its reader, and the size of each step. */
    private static final int PASSED_BYTES_MAX = 8 << 20;

    private static final int PASSED_AT_A_TIME = 1 << 20;

    private static final int EPOCH_ENDS_MAX = 1000;

    private final LocalLeaders led;
    private final int decompressedBytesMax;

    PartitionReader(LocalLeaders led, int decompressedBytesMax) {
        this.led = led;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /** Whether an end is asked for of a partition whose leader is opening, new or unconfirmed, and may not know that end yet. */
    boolean awaitsCommittedEnd(FetchRequest request) {
        boolean awaits = false;
        // Looks up every replica, because a starting node opens those next that were looked up.
        for (PartitionFetch fetch : request.getPartitionsList())
            if (needsEnd(request, fetch))
                awaits |= mayLackEnd(new TopicPartition(fetch.getTopic(), fetch.getPartition()));
        return awaits;
    }

    private boolean mayLackEnd(TopicPartition partition) {
        if (led.isOpening(partition)) return true;
        LocalPartition local = led.find(partition);
        return local != null
                && !(local.view().knowsCommittedEnd() && local.lease().confirms(local.view()));
    }

    /** @throws RefusedException if the fetch needs an end that a new leader does not know yet */
    void checkKnowsEnd(FetchRequest request, PartitionFetch fetch) {
        TopicPartition partition = new TopicPartition(fetch.getTopic(), fetch.getPartition());
        if (needsEnd(request, fetch) && !led.partition(partition).view().knowsCommittedEnd())
            throw new RefusedException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the new leader of " + partition + " does not know yet what is committed; retry");
    }

    private static boolean needsEnd(FetchRequest request, PartitionFetch fetch) {
        return request.getUntilEnd() || fetch.getStart().hasLatest();
    }

    /**
     * Where {@code fetch} begins. Completes at once, unless that needs the object store; it then continues on {@code executor}.
     * Throws or fails with a {@link RefusedException} if the partition cannot be read, or not from there.
     */
    CompletableFuture<FetchPosition> start(
            PartitionFetch fetch, boolean untilEnd, Isolation isolation, RecordForm form, Executor executor) {
        TopicPartition partition = new TopicPartition(fetch.getTopic(), fetch.getPartition());
        LocalPartition local = led.partition(partition);
        PartitionView view = local.view();
        if (untilEnd || fetch.getStart().hasLatest() || fetch.getStart().hasTimestampMs()) checkConfirmed(local, view);
        Start start = fetch.getStart();
        long end = untilEnd ? isolation.end(view) : Long.MAX_VALUE;
        return LogAnswer.whenReady(
                        local,
                        () -> {
                            long offset = offset(start, view, isolation.end(view));
                            return new FetchPosition(
                                            partition,
                                            view.topicId(),
                                            offset,
                                            epoch(start),
                                            offset,
                                            end,
                                            isolation,
                                            form)
                                    .inEpochOf(view);
                        },
                        executor)
                .thenApply(answer -> {
                    FetchPosition position = answer.orRefuse(partition);
                    checkRange(local, position.offset(), view);
                    return position;
                });
    }

    private static int epoch(Start start) {
        if (!start.hasLeaderEpoch()) return FetchPosition.WITHOUT_EPOCHS;
        return start.hasOffset() ? start.getLeaderEpoch() : -1;
    }

    /**
     * Reads at most {@code bytesMax} of log, but one batch at least if {@code atLeastOneBatch}. Never throws refusals.
     *
     * @param reserve gets the size of the batches' buffers before they are allocated, and may throw to abandon the read
     */
    PartitionRead read(FetchPosition from, int bytesMax, boolean atLeastOneBatch, IntConsumer reserve) {
        try {
            LocalPartition local = led.partition(from.partition(), from.topicId());
            PartitionView seen = local.view();
            LogAnswer<PartitionRead> answer =
                    LogAnswer.of(local, () -> read(from, local, bytesMax, atLeastOneBatch, reserve));
            return answer instanceof LogAnswer.Pending<PartitionRead> pending
                    ? new PartitionRead(
                            from, from, null, 0, false, new PartitionRead.WaitOn(local, seen, pending.ready()), null)
                    : answer.orRefuse(from.partition());
        } catch (RefusedException refused) {
            return refused(from, refused.refusal());
        }
    }

    /** See {@link RemoteFetch#endsNow}. */
    Optional<FetchResponse> endsNow(FetchRequest request) {
        Isolation isolation = Isolation.of(request);
        RecordForm form = RecordForm.of(request);
        FetchResponse.Builder response = FetchResponse.newBuilder();
        for (PartitionFetch fetch : request.getPartitionsList()) {
            TopicPartition partition = new TopicPartition(fetch.getTopic(), fetch.getPartition());
            PartitionView view = led.confirmedView(partition);
            if (view == null) return Optional.empty();
            long end = isolation.end(view);
            PartitionRead read = read(
                    new FetchPosition(partition, view.topicId(), end, end, isolation, form), 0, false, bytes -> {});
            if (read.refusal() != null || read.records() == null) return Optional.empty();
            response.addPartitions(read.records());
        }
        return Optional.of(response.build());
    }

    /** Reads up to the end, if that takes no decoding and no object store. Returns null otherwise, and after any failure: call {@link #read} then. */
    @Nullable
    PartitionRead readStored(FetchPosition from, int bytesMax) {
        LocalPartition local = led.find(from.partition());
        if (local == null) return null;

        PartitionView view = local.view();
        LogReader log = view.log();
        long end = from.isolation().end(view);
        if (log == null
                || !view.topicId().equals(from.topicId())
                || from.offset() < view.localStartOffset()
                || from.offset() > end) return null;

        PartitionRead.WaitOn waitOn = new PartitionRead.WaitOn(local, view, null);
        if (from.offset() == end) return new PartitionRead(from, from, null, 0, false, waitOn, null);

        try (LogSlice slice = log.read(from.offset(), end, bytesMax, false)) {
            if (slice.length() == 0 || slice.endOffset() != end) return null;
            ByteBuffer batches = ByteBuffer.allocate(slice.length());
            slice.copyTo(batches);
            RecordForm.Selection stored =
                    from.form().select(batches.flip(), from.isolation().hidden(log, end), Integer.MAX_VALUE);
            if (stored == null) return null;

            PartitionRecords.Builder records = emptyRecords(from, view).setNextOffset(end);
            if (!stored.bytes().isEmpty())
                records.setBatches(
                        StoredBatches.newBuilder().setBytes(stored.bytes()).setFirstOffset(from.offset()));
            return new PartitionRead(from.at(end), from, records.build(), slice.length(), false, waitOn, null);
        } catch (IOException | RuntimeException reportedByRead) {
            return null;
        }
    }

    static PartitionRead refused(FetchPosition at, Refusal refusal) {
        PartitionRecords records = PartitionRecords.newBuilder()
                .setTopic(at.partition().topic())
                .setPartition(at.partition().partition())
                .setNextOffset(at.offset())
                .setError(GrpcStatuses.failure(refusal))
                .build();
        return new PartitionRead(at, at, records, 0, false, null, refusal);
    }

    private PartitionRead read(
            FetchPosition before, LocalPartition local, int bytesMax, boolean atLeastOneBatch, IntConsumer reserve)
            throws IOException {
        PartitionView view = local.view();
        FetchPosition from = before.inEpochOf(view);
        checkRange(local, from.offset(), view);
        PartitionRead.WaitOn waitOn = new PartitionRead.WaitOn(local, view, null);
        long below = Math.min(from.isolation().end(view), from.end());
        PartitionRecords.Builder records = emptyRecords(from, view);
        if (from.form().withEpochEnds()) addEpochEnds(view, records);
        LogReader log = view.log();
        DecodedRecords found = log == null || (bytesMax <= 0 && !atLeastOneBatch)
                ? new DecodedRecords(0, from.offset())
                : find(log, from, below, records, bytesMax, atLeastOneBatch, reserve);
        long next = found.nextOffset;
        FetchPosition reached = from.at(next);
        FetchPosition again = hasContent(records) ? from : reached;
        boolean isFull = log != null && next < below;
        boolean isNews = next != from.clientOffset() || reached.isAtEnd();
        return new PartitionRead(
                reached,
                again,
                isNews ? records.setNextOffset(next).setEnd(reached.isAtEnd()).build() : null,
                found.bytes,
                isFull,
                waitOn,
                null);
    }

    private static PartitionRecords.Builder emptyRecords(FetchPosition from, PartitionView view) {
        PartitionRecords.Builder records = PartitionRecords.newBuilder()
                .setTopic(from.partition().topic())
                .setPartition(from.partition().partition())
                .setLogStartOffset(view.logStartOffset())
                .setHighWatermark(view.highWatermark())
                .setLastStableOffset(view.lastStableOffset());
        if (from.form().withLeaderEpochs() || from.leaderEpoch() != FetchPosition.WITHOUT_EPOCHS)
            records.setLeaderEpoch(view.leaderEpoch());
        return records;
    }

    private static void addEpochEnds(PartitionView view, PartitionRecords.Builder records) {
        LogReader log = view.log();
        if (log == null) {
            records.putEpochEnds(0, view.logEndOffset());
            return;
        }
        int epoch = view.leaderEpoch();
        while (epoch > 0 && records.getEpochEndsCount() < EPOCH_ENDS_MAX) {
            LogReader.EpochEnd end = log.endOffsetForEpoch(epoch - 1);
            epoch = Math.max(0, end.leaderEpoch());
            records.putEpochEnds(epoch, Math.max(log.logStartOffset(), end.endOffset()));
        }
    }

    /** Reads records, skipping batches that have none for the reader. */
    private DecodedRecords find(
            LogReader log,
            FetchPosition from,
            long below,
            PartitionRecords.Builder records,
            int bytesMax,
            boolean atLeastOneBatch,
            IntConsumer reserve)
            throws IOException {
        long next = from.offset();
        int passed = 0;
        while (next < below && passed < PASSED_BYTES_MAX) {
            int most = passed == 0 ? bytesMax : Math.max(bytesMax, PASSED_AT_A_TIME);
            try (LogSlice slice = log.read(next, below, most, atLeastOneBatch)) {
                // Compaction may leave nothing up to the end.
                if (slice.length() == 0) return new DecodedRecords(0, atLeastOneBatch ? below : next);
                DecodedRecords decoded = take(log, slice, from.at(next), below, records, bytesMax, reserve);
                if (hasContent(records))
                    return new DecodedRecords(Math.max(slice.length(), decoded.bytes), decoded.nextOffset);
                next = decoded.nextOffset;
                passed += slice.length();
            } catch (RemoteReadPendingException pending) {
                // Keep the progress over skipped batches, whose chunks the cache may drop.
                if (passed == 0 || hasContent(records)) throw pending;
                break;
            }
        }
        return new DecodedRecords(0, next);
    }

    private static boolean hasContent(PartitionRecords.Builder records) {
        return records.getRecordsCount() > 0 || records.hasBatches() || records.hasSkippedOffset();
    }

    /** Adds the slice's records from {@code from} on: as stored batches if the reader takes them, otherwise decoded. */
    private DecodedRecords take(
            LogReader log,
            LogSlice slice,
            FetchPosition from,
            long below,
            PartitionRecords.Builder records,
            int bytesMax,
            IntConsumer reserve)
            throws IOException {
        reserve.accept(slice.length());
        ByteBuffer batches = ByteBuffer.allocate(slice.length());
        slice.copyTo(batches);
        BatchReader.Filter filter = from.isolation().hidden(log, Math.min(below, slice.endOffset()));
        RecordForm.Selection stored = from.form().select(batches.flip(), filter, FetchBytes.recordsMax(bytesMax));
        if (stored == null) return decode(slice, batches, from, below, records, bytesMax, filter, reserve);
        if (!stored.bytes().isEmpty())
            records.setBatches(
                    StoredBatches.newBuilder().setBytes(stored.bytes()).setFirstOffset(from.offset()));
        return new DecodedRecords(stored.bytes().size(), Math.max(from.offset(), Math.min(below, stored.nextOffset())));
    }

    /** @param bytes of records in the answer @param nextOffset where to go on */
    private record DecodedRecords(int bytes, long nextOffset) {}

    /**
     * The first batch may begin below the offset asked for, and the last one end above {@code below}. What was
     * compressed may be far larger than its place in the log: the answer ends in the middle of a batch, behind at
     * least one record, when it has twice the size asked for, or {@link FetchBytes#recordsMax} records and headers.
     */
    private DecodedRecords decode(
            LogSlice slice,
            ByteBuffer batches,
            FetchPosition from,
            long below,
            PartitionRecords.Builder records,
            int bytesMax,
            BatchReader.Filter filter,
            IntConsumer reserve)
            throws IOException {
        DecodingPermit permit = DecodingPermit.open(
                decompressed -> reserve.accept(FetchBytes.ofLargeBatch(slice.length(), decompressed)));
        BatchReader reader = new BatchReader(batches, decompressedBytesMax, filter, permit);
        long answerMax = 2L * Math.max(1, bytesMax);
        int recordsLeft = FetchBytes.recordsMax(bytesMax);
        int bytes = 0;
        long offset = from.offset();
        long next = offset;
        try (permit) {
            while (reader.next()) {
                if (reader.offset() < offset || reader.offset() >= below) continue;
                FetchedRecord record = record(
                        reader,
                        from.form().withLeaderEpochs()
                                ? RecordBatch.partitionLeaderEpoch(batches, reader.batchStart())
                                : 0);
                int size = record.getSerializedSize();
                boolean isFull = bytes + (long) size > answerMax || recordsLeft <= 0;
                if (bytes > 0 && isFull) return new DecodedRecords(bytes, record.getOffset());
                records.addRecords(record);
                recordsLeft -= 1 + record.getHeadersCount();
                bytes += size;
                next = record.getOffset() + 1;
            }
        } catch (DamagedBatchException damaged) {
            if (!reader.isAsWritten())
                throw slice.damaged(reader.batchStart(), String.valueOf(damaged.getMessage()))
                        .onlyInBatchUpTo(RecordBatch.lastOffset(batches, reader.batchStart()));
            if (bytes > 0) return new DecodedRecords(bytes, next);
            if (!from.form().skipsMalformed()) throw unreadable(next, reader, damaged);
            LOG.warn(
                    "a reader of {} skips the rest of the malformed batch at offset {}: {}",
                    from.partition(),
                    reader.batchOffset(),
                    damaged.getMessage());
            if (from.form().reportsSkipped()) records.setSkippedOffset(Math.max(offset, reader.batchOffset()));
        } catch (BatchTooLargeException tooLarge) {
            if (bytes > 0) return new DecodedRecords(bytes, next);
            if (!from.form().skipsTooLarge())
                throw new RefusedException(
                        ErrorCode.RECORD_LIST_TOO_LARGE,
                        records.getTopic() + "-" + records.getPartition() + " at offset " + reader.batchOffset() + ": "
                                + tooLarge.getMessage());
            LOG.warn(
                    "a reader of {} skips the rest of the batch at offset {}: {}",
                    from.partition(),
                    reader.batchOffset(),
                    tooLarge.getMessage());
            if (from.form().reportsSkipped()) records.setSkippedOffset(Math.max(offset, reader.batchOffset()));
        }
        return new DecodedRecords(bytes, Math.max(offset, Math.min(below, reader.nextOffset())));
    }

    /** A producer wrote a malformed record. Only this read is refused; the partition stays online. */
    private static RefusedException unreadable(long offset, BatchReader reader, DamagedBatchException why) {
        return new RefusedException(
                ErrorCode.CORRUPT_MESSAGE,
                "the record at offset " + offset + " was written so that it cannot be read (" + why.getMessage()
                        + "); the next batch begins at offset " + reader.nextOffset());
    }

    private static FetchedRecord record(BatchReader reader, int leaderEpoch)
            throws DamagedBatchException, BatchTooLargeException {
        FetchedRecord.Builder record = FetchedRecord.newBuilder()
                .setOffset(reader.offset())
                .setTimestampMs(reader.timestampMillis())
                .setLeaderEpoch(leaderEpoch);
        ByteString key = reader.key();
        if (key != null) record.setKey(reader.detached(key));
        ByteString value = reader.value();
        if (value != null) record.setValue(reader.detached(value));
        for (RecordHeader header : reader.headers()) {
            var copy = Header.newBuilder().setName(header.name().toStringUtf8());
            if (header.value() != null) copy.setValue(reader.detached(header.value()));
            record.addHeaders(copy);
        }
        return record.build();
    }

    private static long offset(Start start, PartitionView view, long end) throws IOException {
        return switch (start.getAtCase()) {
            case OFFSET -> start.getOffset();
            case EARLIEST -> view.earliestOffset();
            case LATEST -> end;
            case AFTER_LEADER_EPOCH -> view.endOfEpoch(start.getAfterLeaderEpoch());
            case TIMESTAMP_MS -> byTime(start.getTimestampMs(), view, end);
            case AT_NOT_SET ->
                throw new RefusedException(
                        ErrorCode.INVALID_REQUEST,
                        "the request does not say where to start: offset, timestamp_ms, earliest or latest");
        };
    }

    private static long byTime(long timestampMillis, PartitionView view, long end) throws IOException {
        LogReader log = view.log();
        if (log == null) return end;
        return log.firstAtOrAfter(timestampMillis, end)
                .map(LogReader.TimestampedOffset::offset)
                .orElse(end);
    }

    /**
     * Accepts offsets up to the log end, because a new leader's high watermark may be behind its readers, which then
     * only have to wait.
     */
    private static void checkRange(LocalPartition local, long offset, PartitionView view) {
        if (offset >= view.logStartOffset() && offset <= view.logEndOffset()) return;
        checkConfirmed(local, view);
        throw new RefusedException(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                "offset " + offset + " is out of range: partition " + view.partition() + " holds "
                        + view.logStartOffset() + " up to " + view.highWatermark());
    }

    private static void checkConfirmed(LocalPartition local, PartitionView view) {
        if (!local.lease().confirms(view)) throw new RefusedException(LeaderLease.unconfirmed(view.partition()));
    }
}
