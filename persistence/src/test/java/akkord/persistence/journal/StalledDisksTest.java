package akkord.persistence.journal;

import static akkord.persistence.journal.JournalCluster.await;
import static akkord.persistence.journal.JournalCluster.within;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.journal.JournalCluster.Node;
import akkord.persistence.journal.state.Outcome;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.server.raftlog.segmented.StalledLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A write while the disks of both followers stall for longer than the election timeout. */
@Tag("slow")
@Isolated
class StalledDisksTest {

    private final StalledLogs logs = new StalledLogs();
    private JournalCluster cluster;
    private Node leader;
    private CompletableFuture<Outcome> write;

    @BeforeEach
    void writeDuringAStall(@TempDir Path folder) throws Exception {
        cluster = JournalCluster.ofThree(folder, "akkord.journal { write-timeout = 40 s, election-timeout-max = 3 s }");
        for (int id = 1; id <= 3; id++) cluster.node(id).read("a");
        leader = cluster.leader();
        for (int id = 1; id <= 3; id++) if (id != leader.id()) logs.stall(id);
        write = leader.begin("w", "a", 1, "x");
    }

    @AfterEach
    void close() {
        logs.close();
        cluster.close();
    }

    @Test
    void theLeaderStaysAndConfirmsTheWriteOnlyAfterTheStall() throws Exception {
        assertThatThrownBy(() -> write.get(8, SECONDS)).isInstanceOf(TimeoutException.class);
        assertThat(leader.journal().isLeader()).as("still leads").isTrue();

        logs.resume();

        assertThat(within(write)).isEqualTo(new Outcome(true, 1));
        for (int id = 1; id <= 3; id++) assertThat(cluster.node(id).read("a")).containsExactly("1x");
    }

    @Test
    void aLeaderThatIsCutOffMeanwhileStepsDown() throws Exception {
        assertThatThrownBy(() -> write.get(1, SECONDS)).isInstanceOf(TimeoutException.class);

        cluster.cutOff(leader.id());

        await("the leader steps down", () -> !leader.journal().isLeader());
        assertThat(write).isNotDone();
    }
}
