package akkord.protocol.door.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardsTest {

    private static final Set<Integer> THREE = Set.of(1, 2, 3);
    private static final Map<Integer, Integer> BEFORE = Shards.holders(THREE, THREE);

    @Test
    void onlyTheShardsOfALostNodeMove() {
        Map<Integer, Integer> after = Shards.holders(THREE, Set.of(1, 3));

        assertThat(THREE).allMatch(node -> Collections.frequency(BEFORE.values(), node) == 4);
        assertThat(Set.of(1, 3)).allMatch(node -> Collections.frequency(after.values(), node) == 6);
        assertThat(Maps.difference(BEFORE, after).entriesDiffering()).hasSize(4);
    }

    @Test
    void aNewNodeTakesAnEqualPartAndNothingElseMoves() {
        Set<Integer> four = Set.of(1, 2, 3, 4);
        Map<Integer, Integer> after = Shards.holders(four, four);

        assertThat(four).allMatch(node -> Collections.frequency(after.values(), node) == 3);
        assertThat(Maps.difference(BEFORE, after).entriesDiffering()).hasSize(3);
    }

    @Test
    void theSessionsOfAShardShareOneTurnWithinEachPeriod() {
        long period = 1_000_000_000;
        long start = 1_800_000_000L * period;
        Map<Long, Integer> shardByTurn = new HashMap<>();
        for (int client = 0; client < 1000; client++) {
            String clientId = "device-" + client;
            long now = start + client * 7_777_777L;
            long wait = Shards.nanosUntilTurn(clientId, period, now);

            assertThat(wait).isBetween(1L, period);
            assertThat(Shards.nanosUntilTurn(clientId, period, now + wait)).isEqualTo(period);
            assertThat(shardByTurn.computeIfAbsent((now + wait) % period, first -> Shards.of(clientId)))
                    .isEqualTo(Shards.of(clientId));
        }

        assertThat(shardByTurn).hasSize(Shards.COUNT);
        assertThat(Shards.nanosUntilTurn("device", 0, start)).isZero();
    }
}
