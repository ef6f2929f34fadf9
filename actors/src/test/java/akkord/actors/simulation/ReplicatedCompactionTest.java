package akkord.actors.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The same trouble as in {@link SimulationTest} on a compacted partition with transactions, whose replicas are moved, repaired and
 * wiped. Every complete replica has the latest committed value of each key, and tombstones are removed in the end. The same
 * properties choose other seeds.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ReplicatedCompactionTest {
    private static final int SEEDS = 300;

    @Test
    void noReplicaShowsADeletedKeyOrAnAbortedRecord() {
        Long one = Long.getLong("akkord.simulation.seed");
        if (one != null) {
            Replay.show(one, Kind.COMPACTION, PlantedFaults.NONE);
            return;
        }
        long seeds = Long.getLong("akkord.simulation.seeds", SEEDS);
        long first = Long.getLong("akkord.simulation.first", 0);
        long acknowledged = 0;
        for (long seed = first; seed < first + seeds; seed++)
            acknowledged += Replay.run(seed, Kind.COMPACTION, PlantedFaults.NONE);
        System.out.println(seeds + " seeds, " + acknowledged + " records acknowledged for all");
    }
}
