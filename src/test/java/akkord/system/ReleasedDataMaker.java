package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static akkord.system.ClusterContents.POLL;
import static akkord.system.ReleasedBuild.FIRST;
import static akkord.system.ReleasedBuild.FOURTH;
import static akkord.system.ReleasedBuild.SECOND;
import static akkord.system.ReleasedBuild.THIRD;
import static akkord.system.ReleasedData.WRITING_OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.LevelFourData.Doors;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Has the releases write the {@link ReleasedData}. No test: only {@code src/test/resources/released/make} runs it. */
class ReleasedDataMaker {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final Doors doors = Doors.free();

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void oneNodeOfTheFirstRelease(String ending) throws Exception {
        oneNode(new ReleasedData(FIRST, ending), WRITING_OPTIONS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void oneNodeOfTheSecondRelease(String ending) throws Exception {
        oneNode(new ReleasedData(SECOND, ending), LevelThreeData.withOptions(WRITING_OPTIONS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void oneNodeOfTheThirdRelease(String ending) throws Exception {
        oneNode(new ReleasedData(THIRD, ending), doors.withOptions(WRITING_OPTIONS));
    }

    @Test
    void oneNodeOfTheFourthRelease() throws Exception {
        oneNode(new ReleasedData(FOURTH, "stopped"), doors.withOptions(WRITING_OPTIONS));
    }

    @Test
    void threeNodesAndABackupOfTheThirdRelease() throws Exception {
        threeNodesAndABackup(new ReleasedData(THIRD, "three-stopped"));
    }

    @Test
    void threeNodesAndABackupOfTheFourthRelease() throws Exception {
        threeNodesAndABackup(new ReleasedData(FOURTH, "three-killed"));
    }

    private void oneNode(ReleasedData data, String... options) throws Exception {
        try (RunningNode node = RunningNode.of(1, folder.resolve("data"), options)
                        .builtIn(data.release().home())
                        .restart();
                ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            write(data.release(), node, cluster);
            end(data, node.data(), List.of(node));
            // read after a start: a killed 0.1.0 forgets that records were deleted inside a segment
            node.restart();
            data.storeContents(cluster.all());
        }
    }

    private void threeNodesAndABackup(ReleasedData data) throws Exception {
        Path home = data.release().home();
        try (RunningCluster nodes = RunningCluster.builtIn(
                        home, folder, 3, node -> (node == 1 ? doors : Doors.free()).withOptions(WRITING_OPTIONS));
                ClusterContents cluster = new ClusterContents(nodes.node(1).kafkaServer())) {
            RunningNode first = nodes.node(1);
            write(data.release(), first, cluster);
            if (data.release() == THIRD) new OldMeanings(first, doors, cluster).write();
            List<String> contents = cluster.all();
            Path backup = folder.resolve("backup");
            Ran ran = Ran.of(new ProcessBuilder(
                    home.resolve("bin/akkord").toString(), "backup", backup.toString(), "--server=" + first.server()));
            assertThat(ran.exitCode()).as(ran::toString).isZero();
            end(data, folder, nodes.others());
            data.storeContents(contents);
            ReleasedData ofBackup = new ReleasedData(data.release(), "backup");
            ofBackup.pack(backup, List.of(backup));
            ofBackup.storeContents(contents);
        }
    }

    private void write(ReleasedBuild release, RunningNode node, ClusterContents cluster) throws Exception {
        SampleData sample = new SampleData(cluster, "");
        sample.write();
        for (String protocol : List.of("classic", "consumer")) leaveAMember(cluster, protocol);
        if (release.featureLevel >= 3) {
            sample.awaitCompaction();
            new LevelThreeData(cluster).write();
        }
        if (release.featureLevel >= 4) new LevelFourData(node, doors, cluster, "").write();
        if (release.featureLevel >= 5) new LevelFiveData(node).write();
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

    /** Stops or kills the nodes, as the data's name says, and packs their folders. */
    private static void end(ReleasedData data, Path root, List<RunningNode> nodes) throws IOException {
        nodes.forEach(data.name().endsWith("killed") ? RunningNode::kill9 : RunningNode::terminate);
        for (RunningNode node : nodes) {
            node.awaitExitCode();
            Path life = node.data().resolve("life.properties");
            Files.writeString(life, Files.readString(life).replaceAll("(?m)^boot=.*$", "boot=another"));
        }
        data.pack(root, nodes.stream().map(RunningNode::data).toList());
    }
}
