package akkord.protocol.memory.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StateLimitsTest {

    private final StateLimits limits = new StateLimits(2_400, 2_800);

    @Test
    void kindsThatFillInTurnGetTheirSharesAndStayWithinTheLimit() {
        Map<StateKind, Long> held = new EnumMap<>(StateKind.class);
        for (StateKind kind : StateKind.values())
            held.put(kind, limits.of(kind, other -> held.getOrDefault(other, 0L), 0));
        assertThat(held.values()).containsExactly(1_700L, 100L, 100L, 100L, 100L, 100L, 100L, 100L);
    }

    @Test
    void whatTheDoorsHoldLowersTheLimitDownToTheShare() {
        assertThat(limits.of(StateKind.GROUPS, kind -> 0, 2_000)).isEqualTo(800);
        assertThat(limits.of(StateKind.GROUPS, kind -> 0, 9_000)).isEqualTo(100);
    }
}
