package akkord.actors.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The same trouble as in {@link SimulationTest}, with producers that write in transactions: whoever reads committed records, from
 * whichever replica, finds each transaction whole or not at all. The same properties choose other seeds.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ReplicatedTransactionsTest {

    private static final int SEEDS = 1_000;

    @Test
    void readersOfCommittedRecordsNeverSeeWhatIsUndecidedOrAborted() {
        Long one = Long.getLong("akkord.simulation.seed");
        if (one != null) {
            Replay.show(one, Kind.TRANSACTIONS, PlantedFaults.NONE);
            return;
        }
        long seeds = Long.getLong("akkord.simulation.seeds", SEEDS);
        long first = Long.getLong("akkord.simulation.first", 0);
        long acknowledged = 0;
        for (long seed = first; seed < first + seeds; seed++)
            acknowledged += Replay.run(seed, Kind.TRANSACTIONS, PlantedFaults.NONE);
        System.out.println(seeds + " seeds, " + acknowledged + " records acknowledged for all");
    }
}
