package akkord.persistence.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.folders.FolderFailedException;
import akkord.persistence.folders.NodeLogs;
import akkord.persistence.folders.PlacedLog;
import akkord.persistence.log.file.DiskRate;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logs of a node with more than one folder. */
class NodeLogsTest {

    private static final TopicSettings SETTINGS = TestLogs.settings();
    private static final int LOGS = 10;

    @TempDir
    Path root;

    private static PlacedLog open(NodeLogs logs, int partition) throws IOException {
        return logs.open(TwoFolders.partition(partition), TestLogs.TOPIC, SETTINGS);
    }

    private final List<PlacedLog> filled = new ArrayList<>();

    /** Where they are. */
    private Map<Integer, Path> fill(TwoFolders f) throws IOException {
        Map<Integer, Path> places = new HashMap<>();
        for (int i = 0; i < LOGS; i++) {
            PlacedLog log = open(f.logs, i);
            TestLogs.fill(log.log(), i + 1);
            filled.add(log);
            places.put(i, f.logs.of(TwoFolders.partition(i)));
        }
        return places;
    }

    @Test
    void newLogsAreSharedOutAndFoundAgain() throws IOException {
        Map<Integer, Path> places;
        try (TwoFolders f = new TwoFolders(root)) {
            places = fill(f);
            assertThat(places.values()).filteredOn(f.own::equals).hasSize(LOGS / 2);
        }
        try (TwoFolders f = new TwoFolders(root)) {
            for (int i = 0; i < LOGS; i++) {
                assertThat(open(f.logs, i).log().logEndOffset()).isEqualTo(3L * (i + 1));
                assertThat(f.logs.of(TwoFolders.partition(i))).isEqualTo(places.get(i));
            }
            assertThat(f.logs.isRecovered()).isTrue();
        }
    }

    @Test
    void aLogIsMadeWhereItIsWanted() throws IOException {
        try (TwoFolders f = new TwoFolders(root)) {
            for (int i = 0; i < 4; i++) {
                f.logs.prefer(TwoFolders.partition(i), f.second);
                open(f.logs, i);
                assertThat(f.logs.of(TwoFolders.partition(i))).isEqualTo(f.second);
            }
        }
    }

    /** Made before there was a second one, the first holds all; nothing in it changes when another comes. */
    @Test
    void aFolderThatIsAddedTakesPart() throws IOException {
        Path own = Files.createDirectories(root.resolve("own"));
        try (LogEnvironment alone = TestLogs.environment(own)) {
            for (int i = 0; i < 3; i++)
                TestLogs.fill(alone.openLog(TwoFolders.partition(i), TestLogs.TOPIC, SETTINGS), 2);
        }
        try (TwoFolders f = new TwoFolders(root)) {
            for (int i = 0; i < 3; i++) {
                assertThat(open(f.logs, i).log().logEndOffset()).isEqualTo(6);
                assertThat(f.logs.of(TwoFolders.partition(i))).isEqualTo(f.own);
            }
            open(f.logs, 3);
            assertThat(f.logs.of(TwoFolders.partition(3))).isEqualTo(f.second);
        }
    }

    @Test
    void aFolderThatIsMissingTakesOnlyItsOwnLogsWithIt() throws IOException {
        Map<Integer, Path> places;
        try (TwoFolders f = new TwoFolders(root)) {
            places = fill(f);
        }
        try (TwoFolders f = new TwoFolders(root, TestForce.NONE, "its disk is not mounted")) {
            for (int i = 0; i < LOGS; i++) {
                int number = i;
                if (f.own.equals(places.get(i))) TestLogs.fill(open(f.logs, i).log(), 1);
                else
                    assertThatThrownBy(() -> open(f.logs, number))
                            .isInstanceOf(FolderFailedException.class)
                            .hasMessageContaining(f.second.toString())
                            .hasMessageContaining("its disk is not mounted");
            }
            TestLogs.fill(open(f.logs, LOGS).log(), 1);
            assertThat(f.logs.of(TwoFolders.partition(LOGS))).isEqualTo(f.own);
            assertThat(f.logs.isRecovered()).isFalse();
        }
        try (TwoFolders f = new TwoFolders(root)) {
            for (int i = 0; i < LOGS; i++)
                if (!f.own.equals(places.get(i)))
                    assertThat(open(f.logs, i).log().logEndOffset()).isEqualTo(3L * (i + 1));
        }
    }

    @Test
    void aFolderThatIsNotNamedAnyMoreIsMissedOnlyIfThereAreLogsInIt() throws IOException {
        List<NodeLogs.Further> second =
                List.of(new NodeLogs.Further(TwoFolders.SECOND_ID, root.resolve("second"), null, "it is not named"));
        DiskRate rate = DiskRate.of(() -> Double.MAX_VALUE);
        Files.createDirectories(root.resolve("own"));
        try (NodeLogs alone = NodeLogs.of(TestLogs.environment(root.resolve("own")), List.of(), second, rate)) {
            assertThat(alone.isRecovered()).isTrue();
        }
        Map<Integer, Path> places;
        try (TwoFolders f = new TwoFolders(root)) {
            places = fill(f);
        }
        try (NodeLogs alone = NodeLogs.of(TestLogs.environment(root.resolve("own")), List.of(), second, rate)) {
            assertThat(alone.isRecovered()).isFalse();
            for (int i = 0; i < LOGS; i++) {
                int number = i;
                if (places.get(i).startsWith(root.resolve("own"))) open(alone, i);
                else
                    assertThatThrownBy(() -> open(alone, number))
                            .isInstanceOf(FolderFailedException.class)
                            .hasMessageContaining("it is not named");
            }
        }
    }

    /** Empty ones in their place would be taken for whole. */
    @Test
    void logsOnADiskThatIsLostAreNotMadeAnewUntilTheyAreGivenUp() throws IOException {
        int lost = -1;
        try (TwoFolders f = new TwoFolders(root)) {
            Map<Integer, Path> places = fill(f);
            for (int i = 0; i < LOGS; i++) if (f.second.equals(places.get(i))) lost = i;
        }
        int partition = lost;
        try (NodeLogs alone = NodeLogs.of(TestLogs.environment(root.resolve("own")))) {
            assertThatThrownBy(() -> open(alone, partition))
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining("on a disk that is lost");
            assertThat(alone.setAside(TwoFolders.partition(partition), TestLogs.TOPIC))
                    .isZero();
            assertThat(open(alone, partition).log().logEndOffset()).isZero();
        }
    }

    @Test
    void deletedLogsLeaveNothingInAnyFolder() throws IOException {
        TopicId another = new TopicId(8, 9);
        try (TwoFolders f = new TwoFolders(root)) {
            fill(f);
            for (int i = 0; i < LOGS; i++) {
                PlacedLog log = filled.get(i);
                if (i % 2 == 0) log.delete();
                else {
                    log.close();
                    f.logs.deleteFiles(TwoFolders.partition(i));
                }
            }
            for (int i = 0; i < LOGS; i++)
                assertThat(f.logs.open(TwoFolders.partition(i), another, SETTINGS)
                                .log()
                                .logEndOffset())
                        .isZero();
        }
        try (TwoFolders f = new TwoFolders(root)) {
            for (int i = 0; i < LOGS; i++) {
                f.logs.open(TwoFolders.partition(i), another, SETTINGS);
                boolean own = Files.exists(f.own.resolve("orders-" + i));
                assertThat(own).isNotEqualTo(Files.exists(f.second.resolve("orders-" + i)));
            }
            f.logs.forgetAbsent();
            assertThat(f.logs.strays()).isEmpty();
        }
    }

    @Test
    void aFolderThatIsTakenAwayTakesOnlyItsLogsOffline() throws Exception {
        try (TwoFolders f = new TwoFolders(root)) {
            List<PlacedLog> there = new ArrayList<>();
            List<PlacedLog> others = new ArrayList<>();
            for (int i = 0; i < LOGS; i++) {
                PlacedLog log = open(f.logs, i);
                (f.second.equals(f.logs.of(TwoFolders.partition(i))) ? there : others).add(log);
            }
            CompletableFuture<String> told = new CompletableFuture<>();
            f.logs.watch(
                    Duration.ofMillis(10),
                    (folder, why, logs) -> told.complete(folder + " " + logs),
                    Duration.ZERO,
                    folder -> {});
            Files.move(f.second, root.resolve("taken"));

            assertThat(told.get(30, TimeUnit.SECONDS)).isEqualTo(f.second + " " + there.size());
            for (PlacedLog log : there)
                assertThat(log.failure().toCompletableFuture().get(30, TimeUnit.SECONDS))
                        .hasMessageContaining("restart the node");
            for (PlacedLog log : others) {
                TestLogs.fill(log.log(), 1);
                assertThat(log.failure().toCompletableFuture()).isNotDone();
            }
            assertThat(f.logs.all().get(1).failure()).isNotNull();
            TopicPartition fresh = TwoFolders.partition(LOGS);
            f.logs.open(fresh, TestLogs.TOPIC, SETTINGS);
            assertThat(f.logs.of(fresh)).isEqualTo(f.own);
            f.logs.checkpoint();
        }
    }

    /** Or else whoever starts here next would take all its logs for such that lack records. */
    @Test
    void aDamagedLogThatIsMadeAnewInAnotherFolderIsMissedInNone() throws IOException {
        try (TwoFolders f = new TwoFolders(root)) {
            f.logs.prefer(TwoFolders.partition(0), f.own);
            open(f.logs, 0).close();
            f.logs.setAside(TwoFolders.partition(0), TestLogs.TOPIC);
            f.logs.prefer(TwoFolders.partition(0), f.second);
            open(f.logs, 0).close();
            f.logs.setAside(TwoFolders.partition(0), TestLogs.TOPIC);
            open(f.logs, 0);
            assertThat(f.logs.forceAll()).isTrue();
            f.logs.dropSetAside(TwoFolders.partition(0), TestLogs.TOPIC);
            assertThat(f.logs.isSetAside(TwoFolders.partition(0), TestLogs.TOPIC))
                    .isFalse();
        }
    }
}
