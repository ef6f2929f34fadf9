package akkord.protocol.engine.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WatermarkTest {

    private static final long LATENESS = 10;
    private static final long IDLE = 100;
    private static final long SIZE = 1000;
    private static final long NOW = 50_000_000;

    private final Watermark watermark = new Watermark(LATENESS, IDLE, SIZE, NOW);

    @Test
    void itFollowsTheSlowestPartitionUntilThatIsIdle() {
        watermark.observe(0, 500, NOW);
        assertThat(watermark.at(NOW, 2, partition -> true)).isEqualTo(Watermark.NONE);

        watermark.observe(1, 900, NOW + 50);
        assertThat(watermark.at(NOW + 50, 2, partition -> true)).isEqualTo(500 - LATENESS);
        assertThat(watermark.at(NOW + IDLE, 2, partition -> true)).isEqualTo(900 - LATENESS);
    }

    @Test
    void aPartitionWhoseRecordsHaveNoTimeBecomesIdle() {
        watermark.observe(0, 500, NOW + IDLE);
        watermark.observe(1, Watermark.NONE, NOW + IDLE);
        assertThat(watermark.at(NOW + IDLE, 2, partition -> true)).isEqualTo(500 - LATENESS);
    }

    @Test
    void aSilentPartitionWithUnreadRecordsIsNotIdle() {
        watermark.observe(0, 500, NOW);
        watermark.observe(1, 900, NOW);

        assertThat(watermark.at(NOW + 10 * IDLE, 2, partition -> partition == 1))
                .isEqualTo(500 - LATENESS);
    }

    @Test
    void whenAllAreIdleItAdvancesWithTheClockUntilTheLastWindowHasClosed() {
        watermark.observe(0, 500, NOW);

        assertThat(watermark.at(NOW + 300, 1, partition -> true)).isEqualTo(800 - LATENESS);
        assertThat(watermark.at(2 * NOW, 1, partition -> true)).isEqualTo(500 + SIZE + LiveWindows.SESSION_STEP);
    }

    @Test
    void aRecordFromTheFutureMovesItOnlyUpToTheClock() {
        watermark.observe(0, 2 * NOW, NOW);

        assertThat(watermark.at(NOW, 1, partition -> true)).isEqualTo(NOW - LATENESS);
    }
}
