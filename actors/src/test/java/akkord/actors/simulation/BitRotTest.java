package akkord.actors.simulation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The same trouble as in {@link SimulationTest}, with records that turn into something else on the disks: each replica finds that
 * in its own log, and is copied anew from one that has everything. No log is thrown away that holds the last whole copy of a
 * committed record. The same properties choose other seeds.
 */
@Execution(ExecutionMode.CONCURRENT)
class BitRotTest {

    private static final int SEEDS = 1_000;

    @Test
    void damagedReplicasAreMendedAndNoRecordIsLostByThat() {
        Long one = Long.getLong("akkord.simulation.seed");
        if (one != null) {
            Replay.show(one, Kind.BIT_ROT, PlantedFaults.NONE);
            return;
        }
        long seeds = Long.getLong("akkord.simulation.seeds", SEEDS);
        long first = Long.getLong("akkord.simulation.first", 0);
        long acknowledged = 0;
        for (long seed = first; seed < first + seeds; seed++)
            acknowledged += Replay.run(seed, Kind.BIT_ROT, PlantedFaults.NONE);
        System.out.println(seeds + " seeds, " + acknowledged + " records acknowledged for all");
    }
}
