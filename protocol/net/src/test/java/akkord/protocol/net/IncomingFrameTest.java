package akkord.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncomingFrameTest {

    private static final long BUDGET_BYTES = 16 << 20;
    private static final long STALLED_AFTER_NANOS = 1_000;

    private long nowNanos;
    private final MemoryBudget budget = new MemoryBudget(
            new MemoryLimits(BUDGET_BYTES, BUDGET_BYTES, STALLED_AFTER_NANOS, 1), Runnable::run, () -> nowNanos);
    private final List<String> evicted = new ArrayList<>();

    @Test
    void theWaitForMemoryDoesNotCountAgainstAClient() {
        List.of("first", "second", "third").forEach(this::largeFrame);

        assertThat(evictedAfter(10 * STALLED_AFTER_NANOS)).containsExactly("first");
        assertThat(evictedAfter(STALLED_AFTER_NANOS - 1)).containsExactly("first");
        assertThat(evictedAfter(1)).containsExactly("first", "second");
    }

    @Test
    void aCompleteFrameMayWaitForTheNodeWheneverItGotItsMemory() {
        IncomingFrame first = largeFrame("first");
        IncomingFrame second = largeFrame("second");
        largeFrame("third");
        first.arrived();
        second.arrived();
        assertThat(evictedAfter(STALLED_AFTER_NANOS)).isEmpty();

        first.expect(0);
        assertThat(evictedAfter(STALLED_AFTER_NANOS)).isEmpty();

        second.expect(BUDGET_BYTES);
        assertThat(evictedAfter(STALLED_AFTER_NANOS)).containsExactly("second");
    }

    private IncomingFrame largeFrame(String client) {
        IncomingFrame frame = new IncomingFrame(budget, Runnable::run, waits -> {}, () -> evicted.add(client));
        frame.expect(BUDGET_BYTES);
        return frame;
    }

    private List<String> evictedAfter(long nanos) {
        nowNanos += nanos;
        budget.evictStalled();
        return evicted;
    }
}
