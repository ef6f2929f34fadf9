package akkord.protocol.memory;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RunningClockTest {

    private static final long BUDGET_BYTES = 16 << 20;
    private static final long STALLED_AFTER_NANOS = 50;

    private long nowNanos = -7;
    private final RunningClock clock = new RunningClock(() -> nowNanos, Duration.ofNanos(10));
    private final MemoryBudget budget = new MemoryBudget(
            new MemoryLimits(BUDGET_BYTES, BUDGET_BYTES, STALLED_AFTER_NANOS, 1), Runnable::run, clock::nanos);

    @Test
    void aClientIsEvictedForItsOwnSilenceButNotForAPauseOfTheNode() {
        MemoryAccount sender = budget.open(Pool.RECEIVING);
        sender.add(BUDGET_BYTES);
        sender.awaitClient();
        CompletableFuture<Long> next = budget.open(Pool.RECEIVING).reserve(1 << 20);

        upkeepAfter(100 * STALLED_AFTER_NANOS);
        for (int count = 0; count < 7; count++) upkeepAfter(5);
        assertThat(sender.isClosed()).isFalse();

        upkeepAfter(5);
        assertThat(sender.isClosed()).isTrue();
        assertThat(next).isCompleted();
    }

    @Test
    void aPauseIsLeftOutBeforeTheNextTickToo() {
        nowNanos += 1_000;
        assertThat(clock.nanos()).isEqualTo(10);

        clock.tick();
        nowNanos += 3;
        assertThat(clock.nanos()).isEqualTo(13);
    }

    private void upkeepAfter(long nanos) {
        nowNanos += nanos;
        clock.tick();
        budget.evictStalled();
    }
}
