package akkord.protocol.services.query;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Merges made-up partitions, whose leaders return pages of any length, and compares the result with a merge in memory. */
class PagedMergeTest {

    private static final int PAGES_AT_A_TIME = 4;
    private static final int BUFFER_BYTES = 20_000;
    private static final int RESPONSE_BYTES = 4_000;
    private static final int VALUE_BYTES_MAX = 3_000;

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);
    private final List<List<FoundRecord>> logs = new ArrayList<>();
    private final List<FoundRecord> found = new ArrayList<>();
    private final List<QueryProgress> ends = new ArrayList<>();
    private int damagedPartition = -1;
    private int pagesRead;

    @Test
    void allRecordsComeOnceNewestFirstInBoundedMemory() {
        givenPartitions(300, 12, 1);

        merge(0);

        assertThat(found).as("seed %d", seed).isEqualTo(mergedInMemory());
        assertThat(ends.stream().map(QueryProgress::getPartition).sorted().toList())
                .as("seed %d", seed)
                .isEqualTo(IntStream.range(0, 300).boxed().toList());
    }

    @Test
    void aPartitionKeepsTheOrderOfItsOffsetsWhenItsTimestampsGoBack() {
        givenPartitions(150, 12, -500);

        merge(0);

        assertThat(found).as("seed %d", seed).isEqualTo(mergedInMemory());
    }

    @Test
    void theNewestFewAreFoundWithoutReadingTheRest() {
        givenPartitions(150, 200, 1);

        merge(20);

        assertThat(found).as("seed %d", seed).isEqualTo(mergedInMemory().subList(0, 20));
        assertThat(pagesRead).as("seed %d", seed).isLessThan(5 * 150);
    }

    @Test
    void aPartitionThatFailsIsReportedAndTheOthersAreMerged() {
        givenPartitions(120, 5, 1);
        damagedPartition = 7;
        logs.get(7).clear();

        merge(0);

        assertThat(found).as("seed %d", seed).isEqualTo(mergedInMemory());
        assertThat(ends.stream().filter(QueryProgress::hasError).map(QueryProgress::getPartition))
                .containsExactly(7);
    }

    /** @param stepMin of the time from one record to the next in a partition */
    private void givenPartitions(int count, int recordsMax, int stepMin) {
        ByteString values = ByteString.copyFrom(new byte[VALUE_BYTES_MAX]);
        for (int partition = 0; partition < count; partition++) {
            List<FoundRecord> log = new ArrayList<>();
            long millis = 1_000_000;
            for (int offset = 0, end = random.nextInt(recordsMax); offset < end; offset++) {
                millis += random.nextInt(stepMin, 1000);
                FoundRecord.Builder record = FoundRecord.newBuilder().setPartition(partition);
                record.getRecordBuilder()
                        .setOffset(offset)
                        .setTimestampMs(millis)
                        .setValue(values.substring(0, random.nextInt(10) == 0 ? VALUE_BYTES_MAX : 10));
                log.add(record.build());
            }
            logs.add(log);
        }
    }

    private void merge(int maxRecords) {
        PagedMerge merge = new PagedMerge(
                QueryRequest.newBuilder()
                        .setNewestFirst(true)
                        .setMaxRecords(maxRecords)
                        .build(),
                IntStream.range(0, logs.size())
                        .mapToObj(number -> new TopicPartition("t", number))
                        .toList(),
                new PagedMerge.Bounds(PAGES_AT_A_TIME, BUFFER_BYTES, RESPONSE_BYTES));
        for (int round = 0; !merge.isOver(); round++) {
            assertThat(round).as("seed %d", seed).isLessThan(100_000);
            List<PagedMerge.Page> pages = merge.missingPages();
            assertThat(pages.size()).isLessThanOrEqualTo(PAGES_AT_A_TIME);
            for (PagedMerge.Page page : pages) merge.accept(page.partition(), read(page));
            QueryResponse response = merge.nextResponse();
            assertThat(merge.bufferedBytes()).as("seed %d", seed).isLessThanOrEqualTo(BUFFER_BYTES);
            found.addAll(response.getRecordsList());
            response.getProgressList().stream().filter(QueryProgress::getEnd).forEach(ends::add);
        }
    }

    /** As a leader's first response: up to the requested number of records, or none if its time was up. */
    private QueryResponse read(PagedMerge.Page page) {
        pagesRead++;
        int partition = page.partition().partition();
        QueryResponse.Builder response = QueryResponse.newBuilder();
        QueryProgress.Builder progress = response.addProgressBuilder().setPartition(partition);
        if (partition == damagedPartition) {
            progress.setBelowOffset(5)
                    .setEnd(true)
                    .setError(Failure.newBuilder().setMessage("damaged"));
            return response.build();
        }
        List<FoundRecord> log = logs.get(partition);
        int below = page.request().hasBelowOffset() ? (int) page.request().getBelowOffset() : log.size();
        long count = Math.min(page.request().getMaxRecords(), random.nextInt(5));
        while (below > 0 && response.getRecordsCount() < count) response.addRecords(log.get(--below));
        progress.setBelowOffset(below)
                .setEnd(below == 0 || count == page.request().getMaxRecords());
        log.subList(0, below).stream().mapToLong(PagedMergeTest::millis).max().ifPresent(progress::setLatestLeftMs);
        return response.build();
    }

    /** Again and again the latest of the partitions' last records; of equal ones, that of the lowest partition. */
    private List<FoundRecord> mergedInMemory() {
        List<List<FoundRecord>> left = new ArrayList<>();
        logs.stream().filter(log -> !log.isEmpty()).forEach(log -> left.add(new ArrayList<>(log)));
        List<FoundRecord> merged = new ArrayList<>();
        while (!left.isEmpty()) {
            List<FoundRecord> latest = left.stream()
                    .min(Comparator.comparingLong(log -> -millis(log.get(log.size() - 1))))
                    .orElseThrow();
            merged.add(latest.remove(latest.size() - 1));
            left.removeIf(List::isEmpty);
        }
        return merged;
    }

    private static long millis(FoundRecord record) {
        return record.getRecord().getTimestampMs();
    }
}
