package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static akkord.system.ClusterContents.POLL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Writes what {@link ReleasedDataTest} opens: data folders of the releases, and what each release itself read from them. No test:
 * only {@code src/test/resources/released/make} runs it.
 */
class ReleasedDataMaker {

    /** So that there are snapshots of each kind, and events behind them. */
    static final String[] OPTIONS = {
        "-Dakkord.journal.snapshot-entries=60",
        "-Dakkord.controller.snapshot-every=10",
        "-Dakkord.group.directory-snapshot-every=2",
        "-Dakkord.share.snapshot-every=2",
        "-Dbroker.group.initial.rebalance.delay.ms=0"
    };

    private final LevelFourData.Doors doors = LevelFourData.Doors.free();

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void writeWithTheFirstRelease(String ending, @TempDir Path folder) throws Exception {
        write(ReleasedBuild.FIRST, ending, folder, OPTIONS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void writeWithTheSecondRelease(String ending, @TempDir Path folder) throws Exception {
        write(ReleasedBuild.SECOND, ending, folder, LevelThreeData.withOptions(OPTIONS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void writeWithTheThirdRelease(String ending, @TempDir Path folder) throws Exception {
        write(ReleasedBuild.THIRD, ending, folder, doors.withOptions(OPTIONS));
    }

    private void write(ReleasedBuild release, String ending, Path folder, String... options) throws Exception {
        Path resources = Files.createDirectories(ReleasedDataTest.resources(release));
        try (RunningNode node = RunningNode.of(1, folder.resolve("data"), options)
                        .builtIn(release.home())
                        .restart();
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            SampleData sample = new SampleData(cluster, "");
            sample.write();
            for (String protocol : List.of("classic", "consumer")) leaveAMember(cluster, protocol);
            if (release.featureLevel >= 3) {
                sample.awaitCompaction();
                new LevelThreeData(cluster).write();
            }
            if (release.featureLevel >= 4) new LevelFourData(node, doors, cluster, "").write();
            if (ending.equals("killed")) node.kill9();
            else node.stop();
            forgetTheMachine(node.data());
            pack(node.data(), resources.resolve(ending + ".zip"));
            // read after a start: a killed 0.1.0 forgets that records were deleted inside a segment
            node.restart();
            Files.write(resources.resolve(ending + ".txt"), cluster.all());
        }
    }

    /** A static member stays in its group when it closes. */
    private static void leaveAMember(ClusterContents cluster, String protocol) {
        try (KafkaConsumer<String, String> member =
                cluster.consumer("group.id", protocol, "group.protocol", protocol, "group.instance.id", "static")) {
            member.subscribe(List.of("trimmed"));
            Eventually.holds(
                    "the member reads", PATIENCE, () -> !member.poll(POLL).isEmpty());
        }
    }

    private static void forgetTheMachine(Path data) throws IOException {
        Path life = data.resolve("life.properties");
        Files.writeString(life, Files.readString(life).replaceAll("(?m)^boot=.*$", "boot=another"));
        Files.deleteIfExists(data.resolve(".lock"));
    }

    private static void pack(Path data, Path archive) throws IOException {
        try (Stream<Path> files = Files.walk(data);
                ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            // the journal's lock names a process and its host
            for (Path file : files.filter(each -> Files.isRegularFile(each) && !each.endsWith("in_use.lock"))
                    .sorted()
                    .toList()) {
                byte[] bytes = Files.readAllBytes(file);
                assertThat(new String(bytes, UTF_8)).as("%s", file).doesNotContain(data.toString());
                zip.putNextEntry(new ZipEntry(data.relativize(file).toString()));
                zip.write(bytes);
            }
        }
    }
}
