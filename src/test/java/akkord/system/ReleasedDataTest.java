package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static akkord.system.ReleasedBuild.FIRST;
import static akkord.system.ReleasedBuild.FOURTH;
import static akkord.system.ReleasedBuild.LAST;
import static akkord.system.ReleasedBuild.SECOND;
import static akkord.system.ReleasedBuild.THIRD;
import static akkord.system.ReleasedData.READING_OPTIONS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.metadata.FeatureLevel;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data folders of single nodes and the backups that the releases have written open whole; see {@link ReleasedData}. */
@Execution(ExecutionMode.CONCURRENT)
@Order(1) // builds the last release while the other lane has not come to RollingUpgradeTest
class ReleasedDataTest {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final LevelFourData.Doors doors = LevelFourData.Doors.free();

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void recordsAndGroupsOfTheFirstReleaseAreThereAndNewerFeaturesWorkAtOnce(String ending) throws Exception {
        ReleasedData data = new ReleasedData(FIRST, ending);
        try (RunningNode node = RunningNode.start(unpacked(data), LevelThreeData.withOptions(READING_OPTIONS));
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertAtNewestLevel(node);
            SampleData sample = new SampleData(cluster, "");
            // 0.1.0 did not compact, so four records of a compacted topic go now.
            sample.awaitCompaction();
            List<String> contents = cluster.all();
            assertThat(data.migratedContents()).containsSubsequence(contents).hasSize(contents.size() + 4);
            assertThat(sample.work(job -> AcknowledgeType.ACCEPT)).isEqualTo(SampleData.JOBS_LEFT);

            node.run("more\n".getBytes(UTF_8), "produce", "jobs", "--transactional")
                    .succeeded();
            Eventually.holds(
                    "the log goes on", PATIENCE, () -> cluster.values("jobs").indexOf("more") == 10);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void transactionsCompactedLogsUsersAndAclsOfTheSecondReleaseAreThere(String ending) throws Exception {
        ReleasedData data = new ReleasedData(SECOND, ending);
        try (RunningNode node = RunningNode.start(unpacked(data), LevelThreeData.withOptions(READING_OPTIONS));
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertAtNewestLevel(node);
            assertThat(cluster.all()).containsExactlyElementsOf(data.migratedContents());
            assertThat(new SampleData(cluster, "").work(job -> AcknowledgeType.ACCEPT))
                    .isEqualTo(SampleData.JOBS_LEFT);
            new LevelThreeData(cluster).checkAndContinue();
        }
    }

    @Test
    void queuesExchangesMqttSchemasAndLiveQueriesOfTheThirdReleaseAreThere() throws Exception {
        ReleasedData data = new ReleasedData(THIRD, "stopped");
        try (RunningNode node = RunningNode.start(unpacked(data), doors.withOptions(READING_OPTIONS))) {
            checkThirdRelease(data, node, doors);
        }
    }

    /** {@code FeatureLevelTest} and {@code ShardMigrationTest} interrupt the steps after each single write. */
    @Test
    void aMigrationContinuesAfterAKillInEachOfItsSteps() throws Exception {
        ReleasedData data = new ReleasedData(THIRD, "killed");
        try (RunningNode node = RunningNode.of(1, unpacked(data), doors.withOptions(READING_OPTIONS))) {
            for (String step : List.of("controller recovered", "of an older release to their shards")) {
                node.begin();
                Eventually.holds(step, PATIENCE, () -> node.logTail().contains(step));
                node.kill9();
            }
            checkThirdRelease(data, node.restart(), doors);
        }
    }

    @Test
    void theDataOfTheFourthReleaseKeepsItsLevelUntilTheUpgrade() throws Exception {
        ReleasedData data = new ReleasedData(FOURTH, "stopped");
        try (RunningNode node = RunningNode.start(unpacked(data), doors.withOptions(READING_OPTIONS));
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertThat(cluster.all()).containsExactlyElementsOf(data.migratedContents());
            assertThat(node.data().resolve("node.properties")).content().contains("format=5");

            assertThat(node.run("cluster", "upgrade").succeeded().out()).contains("went from feature level 5");

            node.run("cluster", "upgrade", "--level=5").refused("cannot be lowered");
            new LevelThreeData(cluster).checkAndContinue();
            new LevelFourData(node, doors, cluster, "").checkAndContinue();
            new LevelFiveData(node).check();
        }
    }

    /** 0.1.0 had no backups, and {@code BackupTest} restores one of 0.2.0. */
    @Test
    void aBackupOfTheThirdReleaseIsRestoredAndMigrated() throws Exception {
        try (RunningNode node = startEmptyNode();
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            restore(THIRD, node, cluster);
            new LevelFourData(node, doors, cluster, "").checkAllButTheLiveQuery(false);
            new OldMeanings(node, doors, cluster).checkQueue();
        }
    }

    @Test
    void aBackupOfTheFourthReleaseIsRestored() throws Exception {
        try (RunningNode node = startEmptyNode();
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            restore(FOURTH, node, cluster);
            new LevelFourData(node, doors, cluster, "").checkRestoredAndContinue();
            new LevelFiveData(node).check();
        }
    }

    @Test
    @Tag("faults")
    void theLastReleaseOpensWhatThisBuildHasAddedBeforeTheUpgrade() throws Exception {
        Path released = LAST.home();
        try (RunningNode node = RunningNode.of(
                                1, unpacked(new ReleasedData(LAST, "stopped")), doors.withOptions(READING_OPTIONS))
                        .begin("-Dakkord.journal.forget-interval=100ms", "-Dakkord.snapshot-store.part-bytes=1KiB");
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            node.awaitReady();
            SampleData added = new SampleData(cluster, "-added");
            added.write();
            added.awaitCompaction();
            LevelFourData addedAtLevelFour = new LevelFourData(node, doors, cluster, "_added");
            addedAtLevelFour.write();
            List<String> before = cluster.all();

            node.stop().builtIn(released).restart();

            assertThat(cluster.all()).containsExactlyElementsOf(before);
            assertThat(added.work(job -> AcknowledgeType.ACCEPT)).isEqualTo(SampleData.JOBS_LEFT);
            addedAtLevelFour.checkAndContinue();
        }
    }

    static void checkThirdRelease(ReleasedData data, RunningNode node, LevelFourData.Doors doors) throws Exception {
        assertAtNewestLevel(node);
        // This command waits until the node serves MQTT, which changes a setting of MQTT's topic.
        RunningCluster.await(
                "MQTT's session", () -> node.run("mqtt", "clients").out().contains("dashboard"), node);
        try (ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertThat(cluster.all()).containsExactlyElementsOf(data.migratedContents());
            new LevelThreeData(cluster).checkAndContinue();
            LevelFourData.resumeInTodaysDialect(node, "large");
            new LevelFourData(node, doors, cluster, "").checkAndContinue();
        }
    }

    private static void assertAtNewestLevel(RunningNode node) {
        assertThat(node.run("cluster", "upgrade").succeeded().out())
                .contains("at feature level " + FeatureLevel.NEWEST + " already");
        assertThat(node.data().resolve("node.properties")).content().contains("format=" + FeatureLevel.NEWEST);
    }

    private RunningNode startEmptyNode() {
        return RunningNode.start(folder.resolve("data"), doors.withOptions("-Dbroker.log.retention.ms=-1"));
    }

    private void restore(ReleasedBuild release, RunningNode node, ClusterContents cluster) throws Exception {
        ReleasedData backup = new ReleasedData(release, "backup");
        node.run("restore", unpacked(backup).toString(), "--security", "--replication-factor=1")
                .succeeded();
        assertThat(records(cluster.all())).containsExactlyElementsOf(records(backup.contents()));
        new LevelThreeData(cluster).checkRestoredAndContinue();
    }

    private static List<String> records(List<String> contents) {
        return contents.stream().filter(line -> line.startsWith("  @")).toList();
    }

    private Path unpacked(ReleasedData data) throws Exception {
        return data.unpack(folder.resolve(data.name()));
    }
}
