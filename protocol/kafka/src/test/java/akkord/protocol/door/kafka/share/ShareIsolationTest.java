package akkord.protocol.door.kafka.share;

import static akkord.protocol.door.kafka.share.ShareClient.acquired;
import static akkord.protocol.door.kafka.share.ShareClient.fetch;
import static akkord.protocol.door.kafka.share.ShareClient.offsets;
import static akkord.protocol.door.kafka.share.ShareClient.partition;
import static akkord.protocol.door.kafka.share.ShareClient.ranges;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.share.AckType;
import akkord.protocol.share.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What members are given of transactions; what is for nobody is done with, and no delivery. */
class ShareIsolationTest {

    private static final Map<String, String> COMMITTED = Map.of("share.isolation.level", "read_committed");
    private static final long PRODUCER = 7;

    @TempDir
    Path folder;

    private @Nullable ShareClient member;

    @AfterEach
    void close() {
        if (member != null) member.close();
    }

    private ShareClient open(Map<String, String> groupConfig) throws IOException {
        return member = new ShareClient(folder, groupConfig);
    }

    private static List<OffsetRange> doneWith(ShareClient of) {
        assertThat(of.keepers.acknowledged())
                .allSatisfy(each -> assertThat(each.types()).containsExactly(AckType.GAP.id()));
        return of.keepers.acknowledged().stream()
                .map(each -> new OffsetRange(each.first(), each.last()))
                .toList();
    }

    /** Offsets 0 and 1, aborted 2 to 4, 5 and 6 of another, the end of the transaction at 7, then 8 and 9. */
    private static void fill(KeptLog log) {
        log.add(2);
        log.addOf(PRODUCER, 3);
        log.addOf(PRODUCER + 1, 2);
        log.abort(PRODUCER, 2);
        log.add(2);
    }

    @Test
    void byDefaultMembersAreNotGivenAbortedRecords() throws IOException {
        ShareClient ann = open(Map.of());
        fill(ann.logs.get(0));
        ann.keepers.offer(0, 1, 9);
        ann.send(fetch(0, 0));
        PartitionData data = partition(ann.answer(), 0);
        assertThat(acquired(data)).isEqualTo(ranges(1, 1, 5, 6, 8, 9));
        assertThat(doneWith(ann)).isEqualTo(ranges(2, 4, 7, 7));
    }

    /** Another member gives 2 to 6 back between this member's Acquire and its AcquireRest. */
    @Test
    void abortedRecordsBetweenTheAcquiredRangesAreNotAcquiredWithTheLastBatch() throws IOException {
        ShareClient ann = open(COMMITTED);
        fill(ann.logs.get(0));
        ann.keepers.offer(0, 0, 1);
        ann.keepers.offer(0, 7, 7);
        ann.keepers.offer(0, 2, 6);
        ann.send(fetch(0, 0).setMaxRecords(3));
        assertThat(acquired(partition(ann.answer(), 0))).isEqualTo(ranges(0, 1));
    }

    @Test
    void membersOfAnUncommittedGroupAreGivenAllButTheEndsOfTransactions() throws IOException {
        ShareClient ann = open(Map.of("share.isolation.level", "read_uncommitted"));
        fill(ann.logs.get(0));
        ann.keepers.offer(0, 0, 7);
        ann.send(fetch(0, 0));
        PartitionData data = partition(ann.answer(), 0);
        assertThat(acquired(data)).isEqualTo(ranges(0, 6));
        assertThat(offsets(data)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(doneWith(ann)).isEqualTo(ranges(7, 7));
    }

    @Test
    void gapsBetweenMarkersAreSkippedWithThem() throws IOException {
        ShareClient ann = open(Map.of());
        KeptLog log = ann.logs.get(0);
        for (int transaction = 0; transaction < 2; transaction++) {
            log.skip(4);
            log.abort(PRODUCER, log.end);
        }
        log.add(1);
        ann.keepers.offer(0, 0, 10);
        ann.send(fetch(0, 0).setMaxRecords(10));
        assertThat(acquired(partition(ann.answer(), 0))).isEqualTo(ranges(10, 10));
        assertThat(doneWith(ann)).isEqualTo(ranges(0, 9));
    }

    @Test
    void aGapBeyondTheAcquiredOffsetsIsSkippedInOneStep() throws IOException {
        ShareClient ann = open(Map.of());
        KeptLog log = ann.logs.get(0);
        log.skip(1_000_000);
        log.add(1);
        ann.keepers.offer(0, 0, 9);
        ann.keepers.offer(0, 10, 999_999);
        ann.keepers.offer(0, 1_000_000, 1_000_000);
        ann.send(fetch(0, 0).setMaxRecords(10));
        assertThat(acquired(partition(ann.answer(), 0))).isEqualTo(ranges(1_000_000, 1_000_000));
        assertThat(doneWith(ann)).isEqualTo(ranges(0, 9, 10, 999_999));
    }

    /** Of the last batch, which is nobody's, no more is acquired than was. */
    @Test
    void aFetchGoesOnBehindWhatIsNobodys() throws IOException {
        ShareClient ann = open(COMMITTED);
        KeptLog log = ann.logs.get(0);
        log.addOf(PRODUCER, 10);
        log.abort(PRODUCER, 0);
        log.add(2);
        for (int first = 0; first < 12; first += 4) ann.keepers.offer(0, first, first + 3);
        ann.send(fetch(0, 0).setMaxRecords(4));
        assertThat(acquired(partition(ann.answer(), 0))).isEqualTo(ranges(11, 11));
        assertThat(doneWith(ann)).isEqualTo(ranges(0, 3, 4, 7, 8, 10));
    }
}
