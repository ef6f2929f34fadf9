package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node on a disk that fills up, a small file system of its own, which needs root to mount; and one that loses a disk. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class DiskFullTest {

    private static final int DISK_MIB = 96;
    private static final int BALLAST_MIB = 32;
    private static final int PARTITIONS = 4;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    @Test
    void writesAreRefusedReadsGoOnAndWritesResumeWhenThereIsSpace() throws Exception {
        Path folderOfDisk = folder.resolve("disk");
        try (SmallDisk disk = SmallDisk.at(folderOfDisk, DISK_MIB)) {
            disk.take(BALLAST_MIB);
            onAFullDisk(folderOfDisk, disk);
        }
    }

    /** The engine unpacks DuckDB's library into the data folder. */
    @Test
    void sqlWorksAsSoonAsThereIsSpaceAlthoughItsEngineHasFailedToStart() {
        Path folderOfDisk = folder.resolve("disk");
        try (SmallDisk disk = SmallDisk.at(folderOfDisk, 256);
                RunningNode node = RunningNode.start(folderOfDisk.resolve("node"))) {
            disk.take(240);
            node.run("sql", "SELECT 6 * 7").refused("the SQL engine cannot start", "no space left");

            disk.free();

            assertThat(node.run("sql", "SELECT 6 * 7").succeeded().out()).contains("42");
        }
    }

    /** As when it is not mounted any more: what is open stays open, and nothing new can be made. */
    @Test
    void aFolderThatIsTakenAwayTakesOnlyItsPartitionsWithItUntilItIsBack() throws Exception {
        Path second = folder.resolve("second");
        Path away = folder.resolve("away");
        String[] options = {"-Dakkord.data-folders=" + second, "-Dakkord.partition.reopen-interval=1s"};
        try (RunningNode node = RunningNode.start(folder.resolve("node"), options)) {
            node.run("topic", "create", "spread", "--partitions=" + PARTITIONS).succeeded();
            Set<Integer> lost = new TreeSet<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                produce(node, partition).succeeded();
                if (Files.exists(second.resolve("log/spread-" + partition))) lost.add(partition);
            }
            assertThat(lost).hasSize(PARTITIONS / 2);
            lost.add(moveOne(node, lost, second.resolve("log")));

            Files.move(second, away);
            Eventually.holds(
                    "the node to notice",
                    PATIENCE,
                    () -> node.timesLogged(second.resolve("log") + " of node 1 has failed") > 0);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                if (lost.contains(partition)) produce(node, partition).refused(second.toString());
                else produce(node, partition).succeeded();
            }
            node.stop().restart();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                if (lost.contains(partition)) produce(node, partition).refused("is its disk mounted?");
                else produce(node, partition).succeeded();
            }
            node.stop();
            Files.move(away, second);
            node.restart();
            for (int partition = 0; partition < PARTITIONS; partition++)
                produce(node, partition).succeeded();
            assertThat(node.run("consume", "spread", "--quiet")
                            .succeeded()
                            .out()
                            .lines())
                    .hasSize(2 * PARTITIONS + 2 * (PARTITIONS - lost.size()));
        }
    }

    private static int moveOne(RunningNode node, Set<Integer> there, Path to) {
        int moved = there.contains(0) ? there.contains(1) ? 2 : 1 : 0;
        String partition = Integer.toString(moved);
        node.run("cluster", "move-replica", "spread", partition, "--node=1", "--to=" + to)
                .succeeded();
        Eventually.holds(
                "it to move", PATIENCE, () -> node.timesLogged("spread-" + partition + " on node 1 is now in") > 0);
        assertThat(node.run("cluster", "folders", "--replicas").succeeded().out())
                .contains(to.toString(), node.data().toString())
                .matches("(?s).*spread-" + partition + " +" + to + " .*");
        node.run("cluster", "move-replica", "spread", partition, "--node=1", "--to=/nowhere")
                .refused("node 1 has no folder /nowhere");
        return moved;
    }

    private static Outcome produce(RunningNode node, int partition) {
        return node.run("one\n".getBytes(), "produce", "spread", "--partition=" + partition);
    }

    private void onAFullDisk(Path folderOfDisk, SmallDisk disk) throws Exception {
        Path report = folder.resolve("acked");
        byte[] tooMuch = ("z".repeat(1023) + "\n").repeat(DISK_MIB << 10).getBytes();
        try (RunningNode node = RunningNode.start(folderOfDisk.resolve("node"))) {
            node.run("topic", "create", "full", "--partitions", "2").succeeded();

            Outcome refused = node.run(tooMuch, "produce", "full", "--report-acked", report.toString());

            refused.refused("space", "acknowledged");
            long acknowledged = Files.readString(report).lines().count();
            assertThat(acknowledged).isPositive();
            assertThat(node.run("consume", "full", "--quiet")
                            .succeeded()
                            .out()
                            .lines()
                            .count())
                    .isGreaterThanOrEqualTo(acknowledged);

            disk.free();

            node.run("after\n".getBytes(), "produce", "full", "--partition=0").succeeded();
            node.run("after\n".getBytes(), "produce", "full", "--partition=1").succeeded();
            node.stop().restart();
            assertThat(node.run("consume", "full", "--quiet")
                            .succeeded()
                            .out()
                            .lines()
                            .filter("after"::equals))
                    .hasSize(2);
        }
    }
}
