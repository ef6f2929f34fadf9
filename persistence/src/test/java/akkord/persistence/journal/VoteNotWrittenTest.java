package akkord.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Voters that cannot write down how they vote, as on a full disk, elect nobody; they do when they can again. */
@Timeout(120)
@Tag("slow")
class VoteNotWrittenTest {

    @TempDir
    Path folder;

    @Test
    void whoeverCouldNotVoteDoesSoLater() throws Exception {
        try (JournalCluster cluster = JournalCluster.ofThree(folder, "akkord.journal.write-timeout = 60 s")) {
            JournalCluster.Node leader = cluster.leader();
            leader.write("w", "a", 1, "before");
            List<JournalCluster.Node> others = Stream.of(1, 2, 3)
                    .filter(id -> id != leader.id())
                    .map(cluster::node)
                    .toList();
            List<Path> obstacles = new ArrayList<>();
            for (JournalCluster.Node node : others) {
                // A voter that is behind does not become a candidate.
                JournalCluster.await(
                        "the entry at every voter", () -> !node.local("a").isEmpty());
                Path vote = BareJournal.files(folder.resolve("" + node.id()), "raft-meta")
                        .get(0);
                // in the place where the next vote would be written first
                obstacles.add(Files.createDirectory(vote.resolveSibling("raft-meta.tmp")));
            }
            cluster.kill(leader.id());
            JournalCluster.await(
                    "a stuck candidate to open its journal again, which removes its obstacle",
                    () -> !obstacles.stream().allMatch(Files::isDirectory));
            // Its requests can make the other voter a follower, which has no reason to open its journal again.
            for (Path obstacle : obstacles) if (Files.isDirectory(obstacle)) Files.deleteIfExists(obstacle);
            boolean written = false;
            while (!written) written = isWritten(others.get(0));
        }
    }

    /** What waits when the journal is opened again fails, and may be written again. */
    private static boolean isWritten(JournalCluster.Node node) throws Exception {
        try {
            return node.write("w", "a", 2, "after").accepted();
        } catch (ExecutionException notYet) {
            assertThat(notYet).hasCauseInstanceOf(JournalUnavailableException.class);
            return false;
        }
    }
}
