package akkord.persistence.journal;

import static akkord.persistence.journal.JournalCluster.await;
import static akkord.persistence.journal.JournalCluster.within;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.Persistence;
import akka.persistence.SaveSnapshotSuccess;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotProtocol;
import akkord.persistence.journal.JournalCluster.Node;
import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.SnapshotParts;
import akkord.persistence.journal.state.SnapshotRange;
import akkord.persistence.journal.state.StateFile;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What runs on a node goes on while its own files cannot be written; and what all must know before it is written at all. */
@Timeout(120)
@Tag("slow")
class WithoutFilesTest {

    private static final String SMALL = """
            akkord.journal { segment-bytes = 16 KiB, preallocated-bytes = 4 KiB }
            akkord.journal { operation-bytes-max = 64 KiB, entry-bytes-max = 32 KiB, reopen-interval = 100 ms }
            akkord.snapshot-store.part-bytes = 1 KiB
            """;

    /** A few fill a file of the log. */
    private static final String EVENT = "y".repeat(2_000);

    @TempDir
    Path folder;

    private JournalCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    @BesideOthers
    void whileItsFilesCannotBeWrittenANodeWritesAndReadsThroughTheOthers() throws Exception {
        cluster = JournalCluster.ofThree(folder, SMALL);
        // also when it was the leader
        Node node = cluster.leader();
        node.write("w", "a", 1, "x");
        Path files = folder.resolve("" + node.id());
        Path aside = folder.resolve("aside");
        Files.move(files, aside);
        // the file that is open still takes some; who writes or reads when it fails notices nothing
        int nr = 1;
        while (!node.journal().voters().isEmpty()) nr = written(node, nr);
        for (int i = 0; i < 20; i++) nr = written(node, nr);
        assertThat(node.read("a")).hasSize(nr).last().isEqualTo(nr + EVENT);
        assertThat(node.write("stale", "a", nr, "z").accepted()).isFalse();
        assertThat(node.read("nobody")).isEmpty();
        assertThat(partsOfASnapshot(node, 1)).as("in parts, as on any node").isEqualTo(3);

        Files.move(aside, files);
        await("its own files", () -> !node.journal().voters().isEmpty());
        assertThat(node.read("a")).hasSize(nr);
        assertThat(node.write("v", "a", nr + 1, "z").accepted()).isTrue();
    }

    private static int written(Node node, int before) throws Exception {
        CompletableFuture<List<String>> read = node.beginRead("a");
        assertThat(node.write("w" + before, "a", before + 1, EVENT).accepted()).isTrue();
        assertThat(within(read)).hasSizeBetween(before, before + 1);
        return before + 1;
    }

    @BesideOthers
    void emptyIdsAreForgottenAlsoByANodeThatWasAway() throws Exception {
        String often = "akkord.journal.forget-interval = 100 ms\nakkord.snapshot-store.part-bytes = 1 KiB";
        cluster = JournalCluster.ofThree(folder, often);
        int away = cluster.follower().id();
        cluster.kill(away);
        Node leader = cluster.leader();
        for (int id = 0; id < 50; id++) {
            leader.write("w", "id" + id, 1, "x", "y");
            within(leader.journal().submit(new Operation.DeleteEvents("id" + id, Long.MAX_VALUE)));
        }
        Node back = cluster.start(away, Set.of(1, 2, 3), often);
        within(back.started());
        await("all to forget", () -> IntStream.rangeClosed(1, 3)
                .allMatch(
                        node -> cluster.node(node).journal().state().contents().equals(forgotten(3))));
        assertThat(back.write("w", "id7", 3, "stale").accepted()).isFalse();
        assertThat(back.write("v", "id7", 4, "new").accepted()).isTrue();
        assertThat(partsOfASnapshot(cluster.leader(), 2)).isEqualTo(3);
    }

    /** Of 2 KiB and some. */
    private static int partsOfASnapshot(Node node, long number) throws Exception {
        TestProbe<Object> answers = node.kit().createTestProbe();
        akka.actor.ActorRef to = Adapter.toClassic(answers.ref());
        Persistence.get(node.kit().system())
                .snapshotStoreFor("akkord.snapshot-store", ConfigFactory.empty())
                .tell(
                        new SnapshotProtocol.SaveSnapshot(
                                new SnapshotMetadata("large", number, number), "x".repeat(2_048)),
                        to);
        answers.expectMessageClass(SaveSnapshotSuccess.class, JournalCluster.DEADLINE);
        SnapshotRange range = new SnapshotRange(number, number, Long.MIN_VALUE, Long.MAX_VALUE);
        JournalState state = within(node.journal().upToDate("large"));
        byte[] stored = state.newestSnapshot("large", range).orElseThrow().bytes();
        within(node.journal().submit(new Operation.DeleteSnapshots("large", range)));
        return SnapshotParts.count(stored);
    }

    private static StateFile.Contents forgotten(long to) {
        return new StateFile.Contents(to, Map.of());
    }
}
