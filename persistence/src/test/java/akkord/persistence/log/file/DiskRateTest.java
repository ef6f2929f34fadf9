package akkord.persistence.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InterruptedIOException;
import org.junit.jupiter.api.Test;

class DiskRateTest {

    private long nowNanos = 1_000;
    private double bytesPerSecond = 1_000_000;
    private final DiskRate rate = new DiskRate(() -> bytesPerSecond, () -> nowNanos, nanos -> nowNanos += nanos);

    @Test
    void whoMovesALotIsHeldToTheRate() throws Exception {
        long before = nowNanos;
        for (int i = 0; i < 101; i++) rate.take(100_000);
        assertThat(nowNanos - before).isBetween(9_990_000_000L, 10_010_000_000L);
    }

    @Test
    void timeInWhichNothingWasMovedIsNotSavedUp() throws Exception {
        rate.take(1_000_000);
        nowNanos += 60_000_000_000L;
        long before = nowNanos;
        for (int i = 0; i < 3; i++) rate.take(1_000_000);
        assertThat(nowNanos - before).isBetween(1_990_000_000L, 2_010_000_000L);
    }

    @Test
    void withoutABoundNobodyWaits() throws Exception {
        bytesPerSecond = Double.MAX_VALUE;
        long before = nowNanos;
        for (int i = 0; i < 1_000; i++) {
            rate.take(Integer.MAX_VALUE);
            nowNanos++;
        }
        assertThat(nowNanos - before).isEqualTo(1_000);
    }

    @Test
    void aNewRateHoldsAlsoForWhoWaitsAlready() throws Exception {
        DiskRate changed = new DiskRate(() -> bytesPerSecond, () -> nowNanos, nanos -> {
            nowNanos += nanos;
            bytesPerSecond = 1e12;
        });
        bytesPerSecond = 0;
        changed.take(1_000_000);
        long before = nowNanos;
        changed.take(1);
        assertThat(nowNanos - before).isLessThan(200_000_000);
    }

    @Test
    void whoWaitsGivesUpWhenItIsClosed() throws Exception {
        DiskRate[] closed = new DiskRate[1];
        closed[0] = new DiskRate(() -> 1, () -> nowNanos, nanos -> closed[0].close());
        closed[0].take(1_000_000);
        assertThatThrownBy(() -> closed[0].take(1)).isInstanceOf(InterruptedIOException.class);
    }
}
