package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.sql.LiveScenario;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Named live queries in a cluster of three. */
@Tag("faults")
class LiveQueryFailoverTest {

    @Test
    void theQueriesAreSpreadAndGoOnElsewhereWhenTheirNodeIsKilled(@TempDir Path folder) throws Exception {
        try (RunningCluster cluster =
                RunningCluster.start(folder, 3, "-Dakkord.sql.niceness=0", "-Dbroker.default.replication.factor=3")) {
            RunningNode asked = cluster.node(1);
            // The topic of live queries gets a replica on each node that is up.
            RunningCluster.await("three nodes that are up", () -> RunningCluster.upAt(asked) == 3, asked);
            LiveScenario scenario = new LiveScenario();
            scenario.start(asked);
            for (int burst = 0; burst < 3; burst++) scenario.burst(asked);
            scenario.awaitNoLag(asked);
            // A node that registers with the sharding coordinator late gets its queries by a rebalance.
            List<RunningNode> hosts = new ArrayList<>();
            Eventually.holds("a query runs on another node", Duration.ofMinutes(2), () -> {
                List<String> placed = LiveScenario.sql(asked, "SHOW LIVE QUERIES");
                for (RunningNode node : cluster.others(asked))
                    if (placed.stream().anyMatch(line -> runsOn(line, node))) return hosts.add(node);
                throw new IllegalStateException(placed.toString());
            });
            RunningNode victim = hosts.get(0);

            scenario.burst(asked);
            victim.kill9();
            for (int burst = 0; burst < 2; burst++) scenario.burst(asked);

            scenario.awaitNoLag(asked);
            scenario.assertSameAsAtRest(asked);
            assertThat(LiveScenario.sql(asked, "SHOW LIVE QUERIES")).noneMatch(line -> runsOn(line, victim));
        }
    }

    private static boolean runsOn(String status, RunningNode node) {
        return status.contains("\"node\":" + node.nodeId() + ",");
    }
}
