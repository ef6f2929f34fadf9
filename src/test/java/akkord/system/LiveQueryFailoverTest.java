package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.sql.LiveScenario;
import java.nio.file.Path;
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
            List<String> placed = LiveScenario.sql(asked, "SHOW LIVE QUERIES");
            RunningNode victim = cluster.others(asked).stream()
                    .filter(node -> placed.stream().anyMatch(line -> runsOn(line, node)))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("all queries run on one node: " + placed));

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
