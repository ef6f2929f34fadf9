package akkord.protocol.engine.live;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.OffsetSpan;
import akkord.protocol.grpc.engine.TopicState;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/** Reads a topic's committed records in batches, from a position in each partition, across leader changes. */
final class Feed {

    /** A batch ends at this size or after this time, whichever comes first. */
    private static final int BATCH_BYTES = 2 << 20;

    static final int BATCH_MILLIS = 200;
    private static final int NO_EPOCH = -1;
    private static final int BATCH_BYTES_MIN = 64 << 10;
    /** The process's queries that do not wait for input. Their batches share a part of the heap. */
    static final AtomicInteger BUSY_QUERIES = new AtomicInteger();

    private final SessionLink link;
    private final String topic;
    private final String topicId;
    private final List<Long> positions;
    /** By partition: the leader epoch of its position, where it is known. */
    private final Map<Integer, Integer> epochs = new HashMap<>();

    private List<OffsetSpan> ends = List.of();
    private List<OffsetSpan> earlierEnds = List.of();
    private final List<PartitionRecords> skipped = new ArrayList<>();
    private long truncated;
    private long deleted;
    private int turn;

    Feed(SessionLink link, String topic, String topicId, List<Long> positions) {
        this.link = link;
        this.topic = topic;
        this.topicId = topicId;

        this.positions = new ArrayList<>(positions);
    }

    /** By partition: the next offset to read. */
    List<Long> positions() {
        return Collections.unmodifiableList(positions);
    }

    /** By partition: the leader epoch of its position, or -1. */
    List<Integer> leaderEpochs() {
        return IntStream.range(0, positions.size())
                .mapToObj(partition -> epochs.getOrDefault(partition, NO_EPOCH))
                .toList();
    }

    /** The offsets that were deleted before they were read or replayed, since the last call. */
    long takeDeleted() {
        long offsets = deleted;
        deleted = 0;
        return offsets;
    }

    /** Passes on the batches that were skipped since the last call, each as one record without contents. */
    void takeSkipped(ResultTable.Culprits culprits) {
        for (PartitionRecords batch : skipped)
            culprits.found(
                    batch.getPartition(),
                    FetchedRecord.newBuilder()
                            .setOffset(batch.getSkippedOffset())
                            .build(),
                    "a malformed batch or one too large to read, which counts as one record");
        skipped.clear();
    }

    /** The offsets that were read and that their log has lost, as in an unclean election, since the last call. */
    long takeTruncated() {
        long offsets = truncated;
        truncated = 0;
        return offsets;
    }

    /** Returns the offsets, each lowered to its log's end as of the last {@link #refresh}. */
    List<Long> withinLogs(List<Long> offsets) {
        return IntStream.range(0, offsets.size())
                .mapToObj(partition -> partition < ends.size()
                                && !ends.get(partition).getHasOpenTransaction()
                        ? Math.min(offsets.get(partition), ends.get(partition).getBelow())
                        : offsets.get(partition))
                .toList();
    }

    /**
     * Returns the offsets of a checkpoint, each lowered to the end of its leader epoch if the log has lost records. Moves the positions
     * back as far, and waits for leaders if it must.
     */
    List<Long> withinEpochs(List<Long> offsets, List<Integer> leaderEpochs) {
        List<Long> lowered = new ArrayList<>(offsets);
        FetchRequest.Builder request = request().setMaxBytes(1).setUncommitted(true);
        for (int partition = 0; partition < Math.min(offsets.size(), leaderEpochs.size()); partition++) {
            if (leaderEpochs.get(partition) < 0) continue;
            epochs.put(partition, leaderEpochs.get(partition));
            request.addPartitions(at(partition, offsets.get(partition)));
        }
        for (PartitionRecords answer : answersInRange(request)) {
            int partition = answer.getPartition();
            long offset = Math.min(offsets.get(partition), firstOffset(answer));
            truncated += offsets.get(partition) - offset;
            lowered.set(partition, offset);
            if (offset < offsets.get(partition)) positions.set(partition, Math.min(positions.get(partition), offset));
            if (answer.hasLeaderEpoch()) epochs.put(partition, answer.getLeaderEpoch());
        }
        return lowered;
    }

    /** Repeats the fetch until each partition has answered or is out of range. */
    private List<PartitionRecords> answersInRange(FetchRequest.Builder request) {
        while (request.getPartitionsCount() > 0) {
            try {
                List<PartitionRecords> answers = link.call(
                                NodeCall.newBuilder().setFetch(request), FetchResponse.parser())
                        .getPartitionsList();
                for (PartitionRecords answer : answers)
                    if (answer.hasError() && !isOutOfRange(SessionLink.failure(answer.getError())))
                        throw SessionLink.failure(answer.getError());
                return answers.stream().filter(answer -> !answer.hasError()).toList();
            } catch (SqlFailure failure) {
                if (isOutOfRange(failure)) break;
                waitIfTransient(failure);
            }
        }
        return List.of();
    }

    private static boolean isOutOfRange(SqlFailure failure) {
        return failure.state() == SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
    }

    private static long firstOffset(PartitionRecords answer) {
        if (answer.getRecordsCount() > 0) return answer.getRecords(0).getOffset();
        return answer.hasSkippedOffset() ? answer.getSkippedOffset() : answer.getNextOffset();
    }

    /** For the records that a replay has not found again. Those before the log's start are already counted. */
    void countMissing(long records) {
        deleted = Math.max(deleted, records);
    }

    /** Waits briefly for new records. @param order partitions with a lower value are read first */
    List<PartitionRecords> next(IntToLongFunction order, int waitMillis) {
        return fetch(partition -> Long.MAX_VALUE, order, waitMillis);
    }

    /** Reads no further than these offsets. The result may be empty before they are reached. */
    List<PartitionRecords> nextBelow(List<Long> limits) {
        return fetch(partition -> partition < limits.size() ? limits.get(partition) : 0, partition -> 0, 0);
    }

    boolean hasReached(List<Long> limits) {
        return IntStream.range(0, limits.size())
                .allMatch(partition -> positions.get(partition) >= limits.get(partition));
    }

    /** Asks all leaders for their logs' bounds, and adds new partitions. False if one does not answer now. */
    boolean refresh() {
        TopicState state;
        try {
            state = link.call(NodeCall.newBuilder().setDescribeTopic(topic), TopicState.parser());
        } catch (SqlFailure failure) {
            waitIfTransient(failure);
            return false;
        }
        if (!state.getColumns().getTopicId().equals(topicId))
            throw new SqlFailure(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "the topic \"" + topic + "\" was deleted and created anew");
        earlierEnds = ends;
        ends = state.getPartitionsList();
        for (int partition = 0; partition < ends.size(); partition++) {
            if (partition == positions.size()) positions.add(0L);
            long missed = Math.max(0, ends.get(partition).getFrom() - positions.get(partition));
            deleted += missed;
            positions.set(partition, positions.get(partition) + missed);
        }
        return true;
    }

    /** The first offset of each partition, as of the last {@link #refresh}. */
    List<Long> starts() {
        return ends.stream().map(OffsetSpan::getFrom).toList();
    }

    /** As of the last {@link #refresh}. */
    List<Long> ends() {
        return ends.stream().map(OffsetSpan::getBelow).toList();
    }

    /** As of the last {@link #refresh}. An open transaction may still bring records. */
    boolean isDrained(int partition) {
        return partition < ends.size()
                && !ends.get(partition).getHasOpenTransaction()
                && positions.get(partition) >= ends.get(partition).getBelow();
    }

    /** Whether the partition is read up to the end that it had at the {@link #refresh} before the last. */
    boolean hasKeptUp(int partition) {
        return partition < earlierEnds.size()
                && positions.get(partition) >= earlierEnds.get(partition).getBelow();
    }

    /** The sum of the positions. */
    long offsetsRead() {
        return positions.stream().mapToLong(Long::longValue).sum();
    }

    void rewindToStart() {
        for (int partition = 0; partition < ends.size(); partition++)
            positions.set(partition, ends.get(partition).getFrom());
    }

    /** Returns when one of the feeds has a record, or after the time. Reads nothing; the next read reports what has failed. */
    static void awaitRecords(SessionLink link, List<Feed> feeds, long millis) {
        Map<String, PartitionFetch.Builder> partitions = new HashMap<>();
        for (Feed feed : feeds)
            for (int partition = 0; partition < feed.positions.size(); partition++)
                partitions.merge(
                        feed.topic + "/" + partition,
                        feed.from(partition, Start.newBuilder().setOffset(feed.positions.get(partition))),
                        (a, b) -> a.getStart().getOffset() < b.getStart().getOffset() ? a : b);
        FetchRequest.Builder request = request().setMaxBytes(1).setMaxWaitMs((int) millis);
        partitions.values().forEach(request::addPartitions);
        BUSY_QUERIES.decrementAndGet();
        try {
            link.call(NodeCall.newBuilder().setFetch(request).setAwaitsInput(true), FetchResponse.parser());
        } catch (SqlFailure failure) {
            link.pause(BATCH_MILLIS);
        } finally {
            BUSY_QUERIES.incrementAndGet();
        }
    }

    /** Moves each position back to the first record with this timestamp or a later one. */
    void rewindTo(long timestampMillis) {
        for (int partition = 0; partition < positions.size(); partition++) {
            FetchRequest.Builder request = request()
                    .setMaxBytes(1)
                    .setUntilEnd(true)
                    .setExactEnd(true)
                    .addPartitions(from(partition, Start.newBuilder().setTimestampMs(Math.max(0, timestampMillis))));
            for (PartitionRecords first : link.call(NodeCall.newBuilder().setFetch(request), FetchResponse.parser())
                    .getPartitionsList()) {
                if (first.hasError()) throw SessionLink.failure(first.getError());
                long offset = first.getRecordsCount() > 0 ? first.getRecords(0).getOffset() : first.getNextOffset();
                positions.set(partition, Math.min(positions.get(partition), offset));
            }
        }
    }

    private List<PartitionRecords> fetch(IntToLongFunction limit, IntToLongFunction order, int waitMillis) {
        long share = Runtime.getRuntime().maxMemory() / 32 / Math.max(1, BUSY_QUERIES.get());
        int bytes = (int) Math.max(BATCH_BYTES_MIN, Math.min(BATCH_BYTES, share));
        FetchRequest.Builder request =
                request().setMaxBytes(bytes).setMinBytes(bytes).setMaxWaitMs(waitMillis);
        int first = turn = (turn + 1) % positions.size();
        IntStream.range(0, positions.size())
                .mapToObj(step -> (first + step) % positions.size())
                .filter(partition -> positions.get(partition) < limit.applyAsLong(partition))
                .sorted(Comparator.comparingLong(order::applyAsLong))
                .forEach(partition -> request.addPartitions(at(partition, positions.get(partition))));
        List<PartitionRecords> answers = List.of();
        try {
            answers = link.call(NodeCall.newBuilder().setFetch(request), FetchResponse.parser())
                    .getPartitionsList();
            if (answers.isEmpty() && waitMillis == 0) link.pause(BATCH_MILLIS);
        } catch (SqlFailure failure) {
            recover(failure);
        }
        List<PartitionRecords> batch = new ArrayList<>();
        for (PartitionRecords answer : answers)
            if (!answer.hasError()) take(answer, limit.applyAsLong(answer.getPartition()), batch);
        answers.stream()
                .filter(PartitionRecords::hasError)
                .findFirst()
                .ifPresent(answer -> recover(SessionLink.failure(answer.getError())));
        return batch;
    }

    private static FetchRequest.Builder request() {
        return FetchRequest.newBuilder()
                .setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE)
                .setReportSkipped(true);
    }

    private void take(PartitionRecords answer, long limit, List<PartitionRecords> batch) {
        truncated += Math.max(0, positions.get(answer.getPartition()) - firstOffset(answer));
        epochs.put(answer.getPartition(), answer.hasLeaderEpoch() ? answer.getLeaderEpoch() : NO_EPOCH);
        positions.set(answer.getPartition(), Math.min(limit, answer.getNextOffset()));
        if (answer.hasSkippedOffset() && answer.getSkippedOffset() < limit)
            skipped.add(answer.toBuilder().clearRecords().build());
        PartitionRecords wanted = answer.getNextOffset() <= limit
                ? answer
                : answer.toBuilder()
                        .clearRecords()
                        .addAllRecords(answer.getRecordsList().stream()
                                .filter(record -> record.getOffset() < limit)
                                .toList())
                        .build();
        if (wanted.getRecordsCount() > 0) batch.add(wanted);
    }

    /** A position that is out of range moves to the log's start or end. */
    private void recover(SqlFailure failure) {
        if (!isOutOfRange(failure)) waitIfTransient(failure);
        else {
            long before = deleted + truncated;
            if (!refresh()) return;
            long read = offsetsRead();
            Collections.copy(positions, withinLogs(positions));
            truncated += read - offsetsRead();
            if (deleted + truncated == before) throw failure;
        }
    }

    private void waitIfTransient(SqlFailure failure) {
        if (failure.state() != SqlState.SYSTEM_ERROR && failure.state() != SqlState.INSUFFICIENT_RESOURCES)
            throw failure;
        link.pause(BATCH_MILLIS);
    }

    private PartitionFetch.Builder at(int partition, long offset) {
        return from(
                partition,
                Start.newBuilder().setOffset(offset).setLeaderEpoch(epochs.getOrDefault(partition, NO_EPOCH)));
    }

    private PartitionFetch.Builder from(int partition, Start.Builder start) {
        return PartitionFetch.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setStart(start);
    }
}
