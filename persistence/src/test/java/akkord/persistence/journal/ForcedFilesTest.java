package akkord.persistence.journal;

import static akkord.persistence.journal.JournalCluster.await;
import static akkord.persistence.journal.JournalCluster.within;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.journal.JournalCluster.Node;
import akkord.persistence.journal.file.RaftLogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What Ratis writes is forced to the disk with its name before anything relies on it. The JVM itself tells what was forced. */
@Timeout(120)
@Tag("slow")
class ForcedFilesTest {

    private static final String SMALL = """
            akkord.journal { snapshot-entries = 20, segment-bytes = 64 KiB }
            akkord.journal { operation-bytes-max = 64 KiB, entry-bytes-max = 32 KiB }
            """;

    @TempDir
    Path folder;

    @Test
    void newFilesOfTheLogAndASnapshotFromTheLeaderAreThereAfterALossOfPower() throws Exception {
        try (Recording recording = new Recording();
                JournalCluster cluster = JournalCluster.ofThree(folder, SMALL)) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO).withoutStackTrace();
            recording.start();
            int behind = cluster.follower().id();
            cluster.kill(behind);
            Node leader = cluster.leader();
            for (int nr = 1; nr <= 60; nr++) leader.write("w", "a", nr, "x".repeat(8 * 1024));
            await("the purge of the log's beginning", () -> beginsLater(currentFolder(leader.id())));
            Node back = cluster.start(behind, Set.of(1, 2, 3), SMALL);
            within(back.started());
            assertThat(back.read("a")).hasSize(60);

            List<Path> forced = forced(recording);
            assertThatNewLogFilesAreForcedWithTheirNames(forced, currentFolder(leader.id()));
            Path root = currentFolder(behind).getParent();
            Path received = forced.stream()
                    .filter(file -> file.startsWith(root.resolve("tmp"))
                            && file.getFileName().toString().startsWith("snapshot."))
                    .findFirst()
                    .orElseThrow();
            assertThat(forced).containsSubsequence(received, received.getParent(), root);
            Path journal = folder.resolve("" + behind);
            assertThat(forced).contains(root, journal, journal.getParent());
        }
    }

    private Path currentFolder(int node) {
        return RaftNode.currentFolder(folder.resolve("" + node));
    }

    private static boolean beginsLater(Path log) {
        try {
            return RaftLogFiles.firstIndex(log) > 0;
        } catch (IOException changing) {
            return false;
        }
    }

    private static void assertThatNewLogFilesAreForcedWithTheirNames(List<Path> forced, Path current) {
        List<Path> here = forced.stream()
                .filter(path -> path.equals(current) || isLogIn(current, path))
                .toList();
        // the first was there when the recording began
        List<Path> files = here.stream()
                .filter(path -> !path.equals(current))
                .distinct()
                .skip(1)
                .toList();
        assertThat(files).hasSizeGreaterThan(3).allSatisfy(file -> assertThat(here.get(here.indexOf(file) + 1))
                .as("forced after the beginning of " + file)
                .isEqualTo(current));
    }

    private static boolean isLogIn(Path current, Path path) {
        return current.equals(path.getParent()) && path.getFileName().toString().startsWith("log_inprogress");
    }

    /** In the order in which it was done, of all nodes but one after the other for each. */
    private List<Path> forced(Recording recording) throws Exception {
        Path file = folder.resolve("forced.jfr");
        recording.dump(file);
        return RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .sorted((one, other) -> one.getEndTime().compareTo(other.getEndTime()))
                .map(ForcedFilesTest::pathOf)
                .toList();
    }

    private static Path pathOf(RecordedEvent event) {
        return Path.of(event.getString("path")).normalize();
    }
}
