package akkord.protocol.memory;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.core.StateKind;
import akkord.protocol.memory.core.StateLimits;
import org.junit.jupiter.api.Test;

class StateAccountTest {

    @Test
    void aPartitionWithHundredsOfProducersHasRoomAfterAnotherHasFilledTheLimit() {
        StateBudget budget = new StateBudget(StateLimits.ofHeap(128 << 20));
        StateAccount ordinary = budget.open(StateKind.PRODUCERS);
        StateAccount filled = budget.open(StateKind.PRODUCERS);
        ordinary.set(300 * 700);
        filled.set(filled.roomBytes());

        assertThat(filled.roomBySizeBytes()).isZero();
        assertThat(ordinary.roomBySizeBytes()).isPositive().isLessThan(ordinary.roomWithReserveBytes());
    }
}
