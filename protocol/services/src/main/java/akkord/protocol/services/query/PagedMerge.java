package akkord.protocol.services.query;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges any number of partitions newest first, in bounded memory. Each partition is read in pages: one response to a query for the
 * offsets that are left. A record is returned once no other partition can have a later one next. When the buffered pages exceed
 * their bound, those that are needed last are dropped, and read again when their turn comes.
 *
 * <p>No I/O and no clock. The caller repeats {@link #missingPages}, {@link #accept} for each page, and {@link #nextResponse}, until
 * {@link #isOver}.
 */
final class PagedMerge {

    private static final int FIRST_PAGE_RECORDS = 8;

    /** The approximate heap overhead of a parsed record beyond its serialized size. */
    private static final int RECORD_OVERHEAD_BYTES = 256;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private static final Comparator<Cursor> LATEST_FIRST = Comparator.<Cursor>comparingLong(cursor -> cursor.nextMillis)
            .reversed()
            .thenComparingInt(cursor -> cursor.index);

    /** A query of one partition, of which only the first response is needed. */
    record Page(TopicPartition partition, QueryRequest request) {}

    /**
     * @param pagesAtATime how many pages {@link #missingPages} asks for
     * @param bufferBytes of records kept between two responses; the page that is needed next is kept whatever its size
     * @param responseBytes a response ends with the record that reaches this size
     */
    record Bounds(int pagesAtATime, long bufferBytes, int responseBytes) {}

    private final QueryRequest query;
    private final Bounds bounds;
    private final long bytesPerPartition;
    private final Map<TopicPartition, Cursor> cursors = new HashMap<>();
    private final NavigableSet<Cursor> unfinished = new TreeSet<>(LATEST_FIRST);
    private QueryResponse.Builder response = QueryResponse.newBuilder();
    private long bufferedBytes;
    private long recordsLeft;

    private static final class Cursor {
        final TopicPartition partition;
        final int index;
        final Deque<FoundRecord> records = new ArrayDeque<>(0);

        /** The partition's progress after {@link #records}; null before the first page. */
        @Nullable
        QueryProgress progress;

        /** The timestamp of the first buffered record, else an upper bound of the next one. Changed only outside the sorted set. */
        long nextMillis = UNKNOWN;

        long pageRecords = FIRST_PAGE_RECORDS;

        Cursor(TopicPartition partition, int index) {
            this.partition = partition;
            this.index = index;
        }
    }

    PagedMerge(QueryRequest query, List<TopicPartition> partitions, Bounds bounds) {
        this.query = query.toBuilder().clearTopics().build();
        this.bounds = bounds;
        this.bytesPerPartition = Math.min(bounds.responseBytes(), bounds.bufferBytes() / partitions.size());
        this.recordsLeft = query.getMaxRecords() <= 0 ? Long.MAX_VALUE : query.getMaxRecords();
        for (TopicPartition partition : partitions) cursors.put(partition, new Cursor(partition, cursors.size()));
        unfinished.addAll(cursors.values());
    }

    boolean isOver() {
        return unfinished.isEmpty() || recordsLeft == 0;
    }

    long bufferedBytes() {
        return bufferedBytes;
    }

    /** The page that the next record waits for, and those that will be needed soon after it. Empty if no page is needed yet. */
    List<Page> missingPages() {
        if (isOver() || !unfinished.first().records.isEmpty()) return List.of();
        return unfinished.stream()
                .limit(bounds.pagesAtATime())
                .filter(cursor -> cursor.records.isEmpty())
                .map(this::nextPage)
                .toList();
    }

    private Page nextPage(Cursor cursor) {
        QueryRequest.Builder request = query.toBuilder()
                .addTopics(QueriedTopic.newBuilder()
                        .setName(cursor.partition.topic())
                        .addPartitions(cursor.partition.partition()))
                .setMaxRecords(Math.min(recordsLeft, cursor.pageRecords));
        if (cursor.progress != null)
            request.setFromOffset(cursor.progress.getFromOffset())
                    .setBelowOffset(cursor.progress.getBelowOffset())
                    .setBelowIsCommitted(true);
        return new Page(cursor.partition, request.build());
    }

    /** @param page the first response to the request of a missing page */
    void accept(TopicPartition partition, QueryResponse page) {
        Cursor cursor = Objects.requireNonNull(cursors.get(partition));
        unfinished.remove(cursor);
        QueryProgress progress = page.getProgress(page.getProgressCount() - 1);
        // The leader also sets `end` when only the page is full.
        cursor.progress = progress.toBuilder()
                .setEnd(progress.hasError() || progress.getFromOffset() >= progress.getBelowOffset())
                .build();
        cursor.records.addAll(page.getRecordsList());
        long bytes = heapBytes(cursor);
        bufferedBytes += bytes;
        if (bytes > 0) {
            long fitting = Math.max(1, bytesPerPartition * cursor.records.size() / bytes);
            cursor.pageRecords = Math.min(fitting, cursor.pageRecords * 4);
        }
        requeue(cursor);
        dropExcess();
    }

    /** The records whose turn has come, and the progress of the pages that are finished; it may have neither. */
    QueryResponse nextResponse() {
        long bytes = 0;
        while (!isOver() && !unfinished.first().records.isEmpty() && (bytes == 0 || bytes < bounds.responseBytes())) {
            Cursor cursor = unfinished.first();
            unfinished.remove(cursor);
            FoundRecord record = cursor.records.remove();
            response.addRecords(record);
            bytes += record.getSerializedSize();
            bufferedBytes -= heapBytes(record);
            recordsLeft--;
            requeue(cursor);
        }
        dropExcess();
        QueryResponse next = response.build();
        response = QueryResponse.newBuilder();
        return next;
    }

    /** Sorts the cursor in again. After the last record of a page it reports the page's progress. */
    private void requeue(Cursor cursor) {
        if (cursor.records.isEmpty()) {
            QueryProgress progress = Objects.requireNonNull(cursor.progress);
            response.addProgress(progress);
            if (progress.getEnd()) return;
            cursor.nextMillis = progress.hasLatestLeftMs() ? progress.getLatestLeftMs() : UNKNOWN;
        } else cursor.nextMillis = cursor.records.getFirst().getRecord().getTimestampMs();
        unfinished.add(cursor);
    }

    /** A cursor whose page is dropped keeps its place: the timestamp of its next record is known. */
    private void dropExcess() {
        Iterator<Cursor> earliestFirst = unfinished.descendingIterator();
        while (bufferedBytes > bounds.bufferBytes()) {
            Cursor cursor = earliestFirst.next();
            if (!earliestFirst.hasNext()) return;
            if (cursor.records.isEmpty()) continue;
            cursor.progress = Objects.requireNonNull(cursor.progress).toBuilder()
                    .setBelowOffset(cursor.records.getFirst().getRecord().getOffset() + 1)
                    .clearLatestLeftMs()
                    .setEnd(false)
                    .build();
            response.addProgress(cursor.progress);
            bufferedBytes -= heapBytes(cursor);
            cursor.records.clear();
        }
    }

    private static long heapBytes(Cursor cursor) {
        return cursor.records.stream().mapToLong(PagedMerge::heapBytes).sum();
    }

    private static long heapBytes(FoundRecord record) {
        return record.getSerializedSize() + (long) RECORD_OVERHEAD_BYTES;
    }
}
