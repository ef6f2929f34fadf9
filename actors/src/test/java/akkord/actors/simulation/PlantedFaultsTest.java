package akkord.actors.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.fail;

import akkord.actors.controller.SimulatedController;
import akkord.actors.partition.core.FaultyReplicas;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulator can fail: with any one rule of replication broken, it finds out. The history that finds a fault is also run with the
 * real rules, so that the same fault in those is found though {@link SimulationTest} may not come as far as its seed.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class PlantedFaultsTest {

    /** As many as a soak runs. */
    private static final int SEEDS_MAX = 20_000;

    /**
     * The first that find the faults which few histories show. When a change of the simulation gives them other histories, all
     * seeds are tried, and the one that is printed belongs here.
     */
    private static final Map<PlantedFaults, Long> KNOWN_SEEDS = Map.of(
            PlantedFaults.of(FaultyReplicas.Fault.RETURNS_BEFORE_THE_METADATA_SAY), 18_415L,
            PlantedFaults.of(FaultyReplicas.Fault.PROGRESS_OF_FORMER_EPOCH_COUNTS), 1_467L,
            PlantedFaults.of(FaultyReplicas.Fault.ANSWER_COUNTS_WHEN_LESS_IS_ASKED_FOR_SINCE), 228L,
            PlantedFaults.of(SimulatedController.Fault.EPOCH_KEPT_WHEN_A_REPLICA_GOES), 5_441L,
            PlantedFaults.of(SimulatedController.Fault.WHAT_THE_LEADER_COMMITS_BY_IGNORED), 809L,
            PlantedFaults.of(Appending.Fault.REFUSALS_ON_OTHER_CONNECTIONS_COUNTED), 1_051_678L,
            PlantedFaults.of(Appending.Fault.REFUSALS_BY_THE_REPLICA_FORGOTTEN), 317L);

    static Stream<PlantedFaults> faults() {
        Stream<PlantedFaults> ofReplicas = Arrays.stream(FaultyReplicas.Fault.values())
                .filter(fault -> fault != FaultyReplicas.Fault.NONE)
                .map(PlantedFaults::of);
        Stream<PlantedFaults> ofController = Arrays.stream(SimulatedController.Fault.values())
                .filter(fault -> fault != SimulatedController.Fault.NONE)
                .map(PlantedFaults::of);
        Stream<PlantedFaults> ofLogs = Arrays.stream(SimulatedLog.Fault.values())
                .filter(fault -> fault != SimulatedLog.Fault.NONE)
                .map(PlantedFaults::of);
        Stream<PlantedFaults> ofAppending = Arrays.stream(Appending.Fault.values())
                .filter(fault -> fault != Appending.Fault.NONE)
                .map(PlantedFaults::of);
        return Stream.of(ofReplicas, ofController, ofLogs, ofAppending).flatMap(all -> all);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void aBrokenRuleIsFound(PlantedFaults faults) {
        if (isFoundBy(KNOWN_SEEDS.getOrDefault(faults, 0L), faults)) return;
        for (long seed = 0; seed < SEEDS_MAX; seed++) if (isFoundBy(seed, faults)) return;
        fail("no seed below " + SEEDS_MAX + " finds " + faults);
    }

    private static boolean isFoundBy(long seed, PlantedFaults faults) {
        try {
            new Simulation(seed, faults.kind(), faults, false).run();
            return false;
        } catch (Violation found) {
            System.out.println(faults + ": found by seed " + seed + ": " + found.getMessage());
            Replay.run(seed, faults.kind(), PlantedFaults.NONE);
            return true;
        }
    }

    @Test
    void aSeedRunsTheSameWayEachTime() {
        assertThatCode(() -> {
                    for (long seed = 0; seed < 20; seed++) {
                        Simulation one = new Simulation(seed, PlantedFaults.NONE, true);
                        Simulation other = new Simulation(seed, PlantedFaults.NONE, true);
                        one.run();
                        other.run();
                        if (!one.world.trace().equals(other.world.trace())) fail("seed " + seed + " ran in two ways");
                    }
                })
                .doesNotThrowAnyException();
    }
}
