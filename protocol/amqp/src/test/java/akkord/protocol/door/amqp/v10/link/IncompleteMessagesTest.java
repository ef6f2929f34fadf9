package akkord.protocol.door.amqp.v10.link;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import org.junit.jupiter.api.Test;

class IncompleteMessagesTest {

    private static final long BUDGET_BYTES = 16 << 20;
    private static final long STALLED_AFTER_NANOS = 1_000;

    private long nowNanos;
    private boolean isEvicted;
    private final MemoryBudget budget = new MemoryBudget(
            new MemoryLimits(BUDGET_BYTES, BUDGET_BYTES, STALLED_AFTER_NANOS, 1), Runnable::run, () -> nowNanos);

    @Test
    void aClientStallsOnlyWhileTheNodeReadsItsSocket() {
        IncompleteMessages messages = new IncompleteMessages(budget, BUDGET_BYTES, () -> isEvicted = true);
        messages.addOrRefuse(500_000);
        messages.setPausedByNode(false);
        budget.open(Pool.IN_FLIGHT).add(BUDGET_BYTES);
        assertThat(budget.open(Pool.IN_FLIGHT).reserve(1 << 20)).isNotDone();

        messages.setPausedByNode(true);
        nowNanos += STALLED_AFTER_NANOS;
        budget.evictStalled();
        assertThat(isEvicted).isFalse();

        messages.setPausedByNode(false);
        nowNanos += STALLED_AFTER_NANOS;
        budget.evictStalled();
        assertThat(isEvicted).isTrue();
    }
}
