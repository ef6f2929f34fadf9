package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tables keep the rows that the log no longer has, through a recovery. {@code -Dakkord.iceberg.backup=true} adds the one from a backup. */
@Tag("faults")
@Order(Order.DEFAULT + 10)
class IcebergRecoveryTest {

    private static final List<String> HISTORIES = List.of("plain", "tiered");

    private static final String CENTURY_MILLIS = "3155760000000";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void eachRecoveryBringsTheTablesBack() throws Exception {
        String[] options = IcebergTopic.withOptions(
                "-Dakkord.store.folder=" + Files.createDirectory(folder.resolve("store")),
                "-Dakkord.store.snapshot-interval=2s",
                "-Dakkord.store.upload-wait-max=1s");
        String backup = folder.resolve("backup").toString();
        String clusterId;
        try (IcebergReaders readers = new IcebergReaders(Map.of())) {
            try (RunningNode source = RunningNode.start(folder.resolve("source"), options);
                    RunningNode standby = RunningNode.start(folder.resolve("standby"), options)) {
                clusterId = RunningCluster.describe(source).getClusterId();
                fill(source, backup);
                standby.run("mirror", "create", "site", "--from", source.kafkaServer(), "--site", source.server())
                        .succeeded();
                WholeRecoveryTest.awaitStore(List.of(source), () -> source);
                standby.run("mirror", "promote", "site").succeeded();
                source.kill9();
                assertThat(standby.run("topic", "describe", "tiered")
                                .succeeded()
                                .out())
                        .contains(CENTURY_MILLIS);
                check(standby, readers, "0", "1", "2", "3", "9");
            }
            try (RunningNode node = RunningNode.start(folder.resolve("from-store"), options)) {
                node.run("restore", "--from-store", "--cluster-id=" + clusterId).succeeded();
                check(node, readers, "0", "1", "2", "3", "9");
            }
            if (!Boolean.getBoolean("akkord.iceberg.backup")) return;
            try (RunningNode node = RunningNode.start(folder.resolve("from-backup"), options)) {
                node.run("restore", backup).succeeded();
                check(node, readers, "0", "1", "2", "9");
            }
        }
    }

    /** The tables get one more row than the backup has. */
    private static void fill(RunningNode source, String backup) throws Exception {
        try (ClusterContents cluster = new ClusterContents(source.kafkaServer())) {
            for (String name : HISTORIES) {
                IcebergTopic topic = new IcebergTopic(source, cluster, name)
                        .create(
                                1,
                                "remote.storage.enable",
                                Boolean.toString(name.equals("tiered")),
                                "akkord.iceberg.retention.ms",
                                CENTURY_MILLIS);
                topic.write("{'n':0}").awaitCopied();
                topic.write("{'n':1}", "{'n':2}").awaitCopied();
                topic.deleteBelow(2);
            }
            new IcebergTopic(source, cluster, "latest")
                    .create(1, "cleanup.policy", "compact")
                    .write("a={'n':1}", "b={'n':2}", "a=")
                    .awaitCopied();
            source.run("backup", backup).succeeded();
            for (String name : HISTORIES)
                new IcebergTopic(source, cluster, name).write("{'n':3}").awaitCopied();
        }
    }

    private static void check(RunningNode node, IcebergReaders readers, String... numbers) throws Exception {
        try (ClusterContents cluster = new ClusterContents(node.kafkaServer())) {
            for (String name : HISTORIES) {
                assertThat(new IcebergTopic(node, cluster, name)
                                .write("{'n':9}")
                                .awaitCopied()
                                .getMissedOffsets())
                        .as(name)
                        .isZero();
                assertThat(readers.read(node, name).get("rows").findValuesAsText("n"))
                        .as(name)
                        .containsExactly(numbers);
            }
            assertThat(new IcebergTopic(node, cluster, "latest")
                            .write("b={'n':3}")
                            .assertEqualsLog(readers)
                            .get("rows"))
                    .hasSize(1);
        }
    }
}
