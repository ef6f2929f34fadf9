package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static akkord.system.ReleasedBuild.FIRST;
import static akkord.system.ReleasedBuild.SECOND;
import static akkord.system.ReleasedBuild.THIRD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data folders that the releases have written open whole; see {@link ReleasedDataMaker}. */
@Execution(ExecutionMode.CONCURRENT)
@Order(1) // builds the releases while the other lane has not come to RollingUpgradeTest
class ReleasedDataTest {

    /** The folders grow older, and their groups must not expire. */
    private static final String KEEP_OFFSETS = "-Dbroker.offsets.retention.minutes=" + Integer.MAX_VALUE;

    /** Whatever is not held back by the feature level happens at once. */
    private static final String[] OPTIONS = Stream.concat(
                    Stream.of(ReleasedDataMaker.OPTIONS), Stream.of(KEEP_OFFSETS, "-Dbroker.log.cleaner.backoff.ms=50"))
            .toArray(String[]::new);

    @TempDir
    Path folder;

    private final LevelFourData.Doors doors = LevelFourData.Doors.free();

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void everythingIsThereAndNewerFormsWaitForTheUpgrade(String ending) throws Exception {
        try (RunningNode node = RunningNode.start(unpacked(FIRST, ending), OPTIONS);
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertThat(cluster.all()).containsExactlyElementsOf(contents(FIRST, ending));
            assertThat(new SampleData(cluster, "").work(job -> AcknowledgeType.ACCEPT))
                    .isEqualTo(SampleData.JOBS_LEFT);
            byte[] line = "more\n".getBytes(UTF_8);
            node.run(line, "produce", "jobs", "--transactional").refused("akkord cluster upgrade");
            node.run("query", "jobs", "--uncommitted").refused("akkord cluster upgrade");
            assertThat(node.run("cluster", "upgrade", "--dry-run").succeeded().out())
                    .contains("can go from feature level 1");
            assertThat(node.data().resolve("node.properties")).content().contains("format=1");

            assertThat(node.run("cluster", "upgrade").succeeded().out())
                    .contains("went from feature level 1", "compaction");

            node.run(line, "produce", "jobs", "--transactional").succeeded();
            Eventually.holds(
                    "the log goes on", PATIENCE, () -> cluster.values("jobs").indexOf("more") == 10);
            Eventually.holds(
                    "it is compacted", PATIENCE, () -> cluster.values("latest").size() < 12);
            node.run("cluster", "upgrade", "--level=1").refused("cannot be lowered");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void transactionsCompactedLogsUsersAndAclsOfTheSecondReleaseAreThere(String ending) throws Exception {
        try (RunningNode node = RunningNode.start(unpacked(SECOND, ending), options(SECOND));
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertThat(cluster.all()).containsExactlyElementsOf(contents(SECOND, ending));
            assertThat(new SampleData(cluster, "").work(job -> AcknowledgeType.ACCEPT))
                    .isEqualTo(SampleData.JOBS_LEFT);

            assertThat(node.run("cluster", "upgrade").succeeded().out()).contains("went from feature level 3");

            new LevelThreeData(cluster).checkAndContinue();
        }
    }

    /** The stopped node's data is used at its own level, the killed node's after the upgrade. */
    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void queuesExchangesMqttSchemasAndLiveQueriesOfTheThirdReleaseAreThere(String ending) throws Exception {
        try (RunningNode node = RunningNode.start(unpacked(THIRD, ending), options(THIRD));
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            assertThat(cluster.all()).containsExactlyElementsOf(contents(THIRD, ending));
            assertThat(node.data().resolve("node.properties")).content().contains("format=4");
            if (ending.equals("killed"))
                assertThat(node.run("cluster", "upgrade").succeeded().out()).contains("went from feature level 4");

            new LevelThreeData(cluster).checkAndContinue();
            new LevelFourData(node, doors, cluster, "").checkAndContinue();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("faults")
    void aReleaseOpensWhatThisBuildHasAddedBeforeTheUpgrade(ReleasedBuild release) throws Exception {
        Path released = release.home();
        try (RunningNode node = RunningNode.of(1, unpacked(release, "stopped"), options(release))
                        .begin("-Dakkord.journal.forget-interval=100ms", "-Dakkord.snapshot-store.part-bytes=1KiB");
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            node.awaitReady();
            SampleData added = new SampleData(cluster, "-added");
            added.write();
            if (release.featureLevel >= 3) added.awaitCompaction();
            LevelFourData addedAtLevelFour = new LevelFourData(node, doors, cluster, "_added");
            if (release.featureLevel >= 4) addedAtLevelFour.write();
            List<String> before = cluster.all();

            node.stop().builtIn(released).restart();

            assertThat(cluster.all()).containsExactlyElementsOf(before);
            assertThat(added.work(job -> AcknowledgeType.ACCEPT)).isEqualTo(SampleData.JOBS_LEFT);
            if (release.featureLevel >= 4) addedAtLevelFour.checkAndContinue();
        }
    }

    @Test
    @Tag("faults")
    void aLiveQueryOfTheThirdReleaseKeepsItsOpenWindowAndItsDivisionUntilItIsAltered() throws Exception {
        String select =
                " AS SELECT sum(s / 4) AS n FROM tumble(ticks, s * 1000, interval '40 seconds') GROUP BY window_end";
        try (RunningNode node = RunningNode.of(
                                1, folder.resolve("data"), "-Dakkord.sql.niceness=0", "-Dbroker.log.retention.ms=-1")
                        .builtIn(THIRD.home())
                        .begin();
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            node.awaitReady();
            tick(node, 5, 50);
            node.run("sql", "CREATE LIVE QUERY quarters WITH (lateness = '0 s', idle = '1 hour')" + select)
                    .succeeded();
            awaitQuarters(cluster, "1");

            node.kill9();
            node.builtIn(Akkord.home()).restart();
            node.run("cluster", "upgrade").succeeded();
            // The window of 50 is open, and 7 is late.
            tick(node, 7, 70, 90);
            awaitQuarters(cluster, "1", "29");

            node.run("sql", "ALTER LIVE QUERY quarters" + select).succeeded();
            tick(node, 130);
            awaitQuarters(cluster, "1", "29", "22.5");
        }
    }

    private static void tick(RunningNode node, int... seconds) {
        String lines = IntStream.of(seconds)
                .mapToObj(second -> "{\"s\":" + second + "}\n")
                .collect(Collectors.joining());
        node.run(lines.getBytes(UTF_8), "produce", "ticks").succeeded();
    }

    private static void awaitQuarters(ClusterContents cluster, String... sums) {
        Eventually.holds(
                "the windows are written",
                Duration.ofMinutes(2),
                () -> cluster.values("quarters").size() >= sums.length);
        assertThat(cluster.values("quarters"))
                .containsExactlyElementsOf(
                        Stream.of(sums).map(sum -> "{\"n\":" + sum + "}").toList());
    }

    static Path resources(ReleasedBuild release) {
        return Akkord.home().resolve("src/test/resources/released").resolve(release.version);
    }

    private String[] options(ReleasedBuild release) {
        return switch (release) {
            case FIRST -> OPTIONS;
            case SECOND -> LevelThreeData.withOptions(OPTIONS);
            case THIRD -> doors.withOptions(OPTIONS);
        };
    }

    private static List<String> contents(ReleasedBuild release, String ending) throws IOException {
        return Files.readAllLines(resources(release).resolve(ending + ".txt"));
    }

    private Path unpacked(ReleasedBuild release, String ending) throws IOException {
        Path data = folder.resolve("data");
        try (ZipInputStream zip =
                new ZipInputStream(Files.newInputStream(resources(release).resolve(ending + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = data.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return data;
    }
}
