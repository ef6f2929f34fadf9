package akkord.actors.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The same trouble as in {@link SimulationTest}, while the balancer moves the partition from node to node: nothing acknowledged is lost,
 * no move leaves fewer copies, and the last drain ends. The same properties choose other seeds.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class MovedReplicasTest {
    private static final int SEEDS = 200;

    @Test
    void movesAmongFailingNodesCostNoRecordAndNoCopy() {
        Long one = Long.getLong("akkord.simulation.seed");
        if (one != null) {
            Replay.show(one, Kind.BALANCE, PlantedFaults.NONE);
            return;
        }
        long seeds = Long.getLong("akkord.simulation.seeds", SEEDS);
        long first = Long.getLong("akkord.simulation.first", 0);
        long acknowledged = 0;
        for (long seed = first; seed < first + seeds; seed++)
            acknowledged += Replay.run(seed, Kind.BALANCE, PlantedFaults.NONE);
        System.out.println(seeds + " seeds, " + acknowledged + " records acknowledged for all");
    }
}
