package akkord.actors.share.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.offsets.Span;
import akkord.protocol.share.AckType;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.ReadableLog;
import akkord.protocol.share.ShareReply.AcquiredRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A share-partition whose group honours delay headers and pauses between retries. The wall clock is the keeper's. */
class ShareDelaysTest {

    private static final int ACCEPT = AckType.ACCEPT.id();
    private static final int RELEASE = AckType.RELEASE.id();
    private static final long RETRY_MILLIS = 100;

    private final ShareHand hand = new ShareHand();

    /** The delay headers in the log: the due time by offset. */
    private final TreeMap<Long, Long> due = new TreeMap<>();

    ShareDelaysTest() {
        limit(1_000_000);
    }

    @Test
    void nothingIsHandedOutBeforeItsHeadersWereRead() {
        due.put(2L, hand.now + 500);
        assertThat(hand.acquire("a", 5)).isEmpty();
        assertThat(hand.acquireRest("a", 0, 9)).isEmpty();

        finishScans();
        assertThat(hand.acquire("a", 5)).isEqualTo("0..1 x1, 3..5 x1");
    }

    @Test
    void aWaitingRecordHoldsTheStartAndCountsAsLagButStopsNoOther() {
        due.put(0L, hand.now + 500);
        assertThat(acceptAll()).isEqualTo(999);
        assertThat(hand.start()).isZero();
        assertThat(hand.state().lag(1_000)).isEqualTo(1);
        assertThat(hand.core.snapshot().stretches()).hasSize(1);

        hand.pass(499);
        assertThat(acceptAll()).isZero();
        hand.pass(1);
        assertThat(acceptAll()).isEqualTo(1);
        assertThat(hand.start()).isEqualTo(1_000);
    }

    @Test
    void thePauseDoublesAndTheDeliveryLimitStillHolds() {
        hand.log = new ReadableLog(0, 1, 0);
        hand.acquire("a", 1);
        finishScans();
        List<Long> pauses = new ArrayList<>();
        for (int delivery = 1; delivery <= 5; delivery++) {
            assertThat(hand.acquire("a", 1)).isEqualTo("0..0 x" + delivery);
            hand.acknowledge("a", 0, 0, RELEASE);
            if (delivery == 5) break;
            hand.failOver();
            pauses.add(hand.core.nextDeadlineMillis() - hand.now);
            hand.pass(pauses.get(delivery - 1));
        }
        assertThat(pauses).containsExactly(100L, 200L, 400L, 500L);
        assertThat(hand.givenUp).hasSize(1);
    }

    @Test
    void atTheLimitOfTimersLaterRecordsWaitInTheLog() {
        limit(50);
        for (long offset = 0; offset < 100; offset++) due.put(offset, hand.now + 1 + offset);
        assertThat(acceptAll()).isZero();

        hand.pass(100);
        assertThat(acceptAll()).isEqualTo(1_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void throughFailoversNoRecordIsEarlyRepeatedOrLost(long seed) {
        Random random = new Random(seed);
        for (long offset = 0; offset < 1_000; offset++)
            if (random.nextInt(3) == 0) due.put(offset, hand.now + random.nextInt(20_000));
        Map<Long, Long> notBefore = new HashMap<>(due);
        for (int step = 0; step < 50_000 && hand.start() < 1_000; step++) {
            hand.pass(random.nextInt(50));
            if (random.nextBoolean()) finishScans();
            List<AcquiredRange> ranges =
                    hand.acquired("a", 1 + random.nextInt(20), 0).ranges();
            for (AcquiredRange range : ranges)
                for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++)
                    assertThat(hand.now)
                            .as("offset %d", offset)
                            .isGreaterThanOrEqualTo(notBefore.getOrDefault(offset, 0L));
            if (random.nextInt(20) == 0) failOver(random.nextBoolean());
            else
                for (AcquiredRange range : ranges) {
                    boolean fails = range.deliveryCount() < 3 && random.nextInt(4) == 0;
                    assertThat(hand.acknowledge("a", range.firstOffset(), range.lastOffset(), fails ? RELEASE : ACCEPT))
                            .isNull();
                    for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++)
                        notBefore.put(offset, fails ? hand.now + RETRY_MILLIS : Long.MAX_VALUE);
                }
        }
        assertThat(notBefore).hasSize(1_000);
        assertThat(notBefore.values()).containsOnly(Long.MAX_VALUE);
    }

    private void limit(long timersMax) {
        hand.limits = new ShareLimits(
                100,
                5,
                ShareHand.LOCK_MILLIS,
                true,
                2,
                hand.limits.letters(),
                new DelayLimits(true, RETRY_MILLIS, 500, timersMax, 0));
    }

    private void failOver(boolean fromSnapshot) {
        hand.scans.clear();
        ShareSnapshot snapshot = hand.core.snapshot();
        hand.failOver();
        if (fromSnapshot) hand.core.load(snapshot);
    }

    private void finishScans() {
        while (!hand.scans.isEmpty()) {
            ShareEffect.ScanDelays scan = hand.scans.remove(0);
            long end = Math.min(hand.log.end(), scan.from() + scan.recordsMax());
            List<DelayedRecords.Delay> delays = new ArrayList<>();
            due.subMap(scan.from(), end)
                    .forEach((offset, millis) -> delays.add(new DelayedRecords.Delay(new Span(offset, 1), millis)));
            hand.carryOut(hand.core.delaysScanned(scan, new DelayedRecords.Scan(end, delays), hand.now));
        }
    }

    /** Returns how many records the member got. */
    private long acceptAll() {
        long count = 0;
        for (int round = 0; round < 100; round++) {
            for (AcquiredRange range : hand.acquired("a", 50, 0).ranges()) {
                hand.acknowledge("a", range.firstOffset(), range.lastOffset(), ACCEPT);
                count += range.lastOffset() - range.firstOffset() + 1;
            }
            finishScans();
        }
        return count;
    }
}
