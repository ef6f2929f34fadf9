package akkord.protocol.memory;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import org.junit.jupiter.api.Test;

class AssignmentMemoryTest {

    private final MemoryBudget memory =
            new MemoryBudget(new MemoryLimits(16 << 20, 16 << 20, 1, 1), Runnable::run, () -> 0);

    @Test
    void largeAssignmentsLeaveRoomForSmallOnesAndReturnTheirMemory() {
        try (AssignmentMemory first = new AssignmentMemory(memory);
                AssignmentMemory second = new AssignmentMemory(memory)) {
            assertThat(first.resize(8600)).isNull();
            long heldBytes = memory.held(Pool.ASSIGNMENTS);

            assertThat(second.resize(300).message()).contains("300 partitions", "AKKORD_HEAP");
            assertThat(memory.held(Pool.ASSIGNMENTS)).isEqualTo(heldBytes);
            assertThat(second.resize(200)).isNull();
            assertThat(first.resize(8600))
                    .as("the same again after a rebalance")
                    .isNull();

            assertThat(first.resize(0)).isNull();
            assertThat(second.resize(8600)).isNull();
        }
        assertThat(memory.held(Pool.ASSIGNMENTS)).isZero();
    }

    @Test
    void streamsThatFillThePoolLeaveRoomForSessionsWithMorePartitionsButFewerBytes() {
        while (new AssignmentMemory(memory).resize(250) == null) {}

        for (int i = 0; i < 40; i++)
            assertThat(new AssignmentMemory(memory, 48).resize(300)).isNull();
    }
}
