package akkord.actors.exchange.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akkord.actors.exchange.core.SimulatedTopology.Fault;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random histories of the topology's actor and the nodes' copies. Each is drawn from a seed. */
class TopologySimulationTest {

    private static final int SEEDS = Integer.getInteger("akkord.exchanges.seeds", 60);
    private static final int SEEDS_TO_FIND_A_FAULT = 200;

    @Test
    void aNodeWithALeaseHasEveryConfirmedChangeAndEveryChangeIsConfirmedInTheEnd() {
        for (long seed = 0; seed < SEEDS; seed++) {
            try {
                new SimulatedTopology(seed, Fault.NONE).run();
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("seed " + seed, broken);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPlantedFaultBreaksThePromise(Fault fault) {
        assertThat(LongStream.range(0, SEEDS_TO_FIND_A_FAULT)
                        .mapToObj(seed -> String.valueOf(catchThrowable(new SimulatedTopology(seed, fault)::run)))
                        .anyMatch(outcome -> outcome.contains("routes without")))
                .isTrue();
    }
}
