package akkord.system;

import static akkord.system.ReleasedBuild.FOURTH;
import static akkord.system.ReleasedBuild.LAST;
import static akkord.system.ReleasedBuild.THIRD;
import static akkord.system.ReleasedData.READING_OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.LevelFourData.Doors;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Clusters of the releases start with this build after all their nodes were stopped; see {@link ReleasedData}. */
@Tag("faults")
class ReleasedClusterTest {

    private static final String ADVICE = "stop all nodes, then start them all with the newer version";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final Doors doors = Doors.free();

    @Test
    void threeNodesOfTheThirdReleaseRefuseAnOlderNodeAndMigrateOnceItIsStopped() throws Exception {
        ReleasedData data = new ReleasedData(THIRD, "three-stopped");
        data.unpack(folder);
        try (RunningNode older = RunningNode.of(1, folder.resolve("node-1"), LevelThreeData.withOptions())
                .builtIn(LAST.home())
                .begin()) {
            isRefused(RunningNode.of(2, folder.resolve("node-2"), LevelThreeData.withOptions()), older);
        }
        assertThat(folder.resolve("node-2/node.properties")).content().contains("format=4");

        try (RunningCluster nodes = startAll();
                ClusterContents cluster = new ClusterContents(nodes.node(1).kafkaServer())) {
            ReleasedDataTest.checkThirdRelease(data, nodes.node(1), doors);
            OldMeanings old = new OldMeanings(nodes.node(1), doors, cluster);
            old.checkQueue();
            old.checkLiveQuery();
        }
    }

    @Test
    void threeKilledNodesOfTheFourthReleaseServeTheirDataAtItsLevel() throws Exception {
        ReleasedData data = new ReleasedData(FOURTH, "three-killed");
        data.unpack(folder);
        try (RunningCluster nodes = startAll();
                ClusterContents cluster = new ClusterContents(nodes.node(1).kafkaServer())) {
            RunningNode first = nodes.node(1);
            assertThat(cluster.all()).containsExactlyElementsOf(data.migratedContents());
            new LevelThreeData(cluster).checkAndContinue();
            new LevelFourData(first, doors, cluster, "").checkAndContinue();
            new LevelFiveData(first).check();
            assertThat(first.run("cluster", "upgrade").succeeded().out()).contains("went from feature level 5");
        }
    }

    @Test
    void aNodeWithAnEmptyFolderJoinsTheLastReleaseOnlyAtItsLevel() throws Exception {
        Path data = new ReleasedData(THIRD, "stopped").unpack(folder.resolve("node-1"));
        RunningNode added = RunningNode.of(2, folder.resolve("node-2"), LevelThreeData.withOptions());
        try (RunningNode older = RunningNode.of(1, data, LevelThreeData.withOptions())
                        .builtIn(LAST.home())
                        .restart();
                added) {
            isRefused(added, older);

            older.run("cluster", "upgrade").succeeded();

            added.begin("--join", older.clusterAddress()).awaitReady();
            assertThat(RunningCluster.upAt(added)).isEqualTo(2);
        }
    }

    /** Every node serves MQTT, so all of them migrate its state at once. */
    private RunningCluster startAll() {
        return RunningCluster.withOptions(
                folder, 3, node -> (node == 1 ? doors : Doors.free()).withOptions(READING_OPTIONS));
    }

    private static void isRefused(RunningNode node, RunningNode by) {
        try (node) {
            assertThat(node.begin("--join", by.clusterAddress()).awaitExitCode())
                    .isOne();
            RunningCluster.await(ADVICE, () -> node.timesLogged(ADVICE) > 0, node);
        }
    }
}
