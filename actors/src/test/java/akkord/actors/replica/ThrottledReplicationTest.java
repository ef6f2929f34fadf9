package akkord.actors.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.core.TestBatch;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.PartitionView.Role;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 leads two partitions. Node 2 is behind in the first; a throttle that lets one batch pass in minutes holds it back. */
class ThrottledReplicationTest {
    private static final int BATCHES = 10;

    @TempDir
    Path folder;

    private HandHeldCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new HandHeldCluster(folder, Map.of(), 2);
        cluster.start(1);
        cluster.start(2);
        cluster.lead(1, List.of(1), List.of(1));
        cluster.awaitView(1, view -> view.role() == Role.LEADER);
        for (int batch = 0; batch < BATCHES; batch++) appendLarge();
        // all partitions share one decision here, and the other one must not bring this one in sync
        cluster.lost(2);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"leader, 0:1", "follower, 0:2"})
    void kafkasThrottleHoldsBackTheNamedReplicaAloneAndNoneThatIsInSync(String side, String replica) throws Exception {
        Map<String, String> replicas = Map.of(side + ".replication.throttled.replicas", replica);
        String rate = side + ".replication.throttled.rate";
        cluster.configure(replicas, Map.of(rate, "100"));
        cluster.lead(1, List.of(1), List.of(1, 2));
        assertHeldAt(1);

        cluster.configure(replicas, Map.of(rate, "10000000"));
        cluster.awaitView(2, view -> view.logEndOffset() == BATCHES);
        cluster.back(2);
        cluster.lead(1, List.of(1, 2), List.of(1, 2));
        cluster.configure(replicas, Map.of(rate, "0"));
        for (int batch = 0; batch < BATCHES; batch++) appendLarge();
        cluster.awaitView(2, view -> view.logEndOffset() == 2 * BATCHES);
    }

    @Test
    void aCopyOfTheBalancerStandsStillInAPauseAndKeepsUpWithWhatIsWrittenBesidesItsRate() throws Exception {
        cluster.configure(Map.of(), Map.of(BalanceSettings.PAUSED, "true"));
        cluster.decide(new PartitionImage(
                1, 1, 9, List.of(2, 1), List.of(1), List.of(), List.of(), List.of(2), List.of(1), false, true));
        cluster.awaitView(2, view -> view.role() == Role.FOLLOWER);
        cluster.configure(Map.of(), Map.of(BalanceSettings.RATE, "1024"));
        assertHeldAt(1);

        cluster.configure(Map.of(), Map.of(BalanceSettings.PAUSED, "true"));
        assertHeldAt(1);

        cluster.configure(Map.of(), Map.of(BalanceSettings.RATE, "1024"));
        for (int batch = 0; batch < 3; batch++) appendLarge();
        cluster.awaitView(2, view -> view.logEndOffset() >= 4);
        cluster.configure(Map.of(), Map.of());
        cluster.awaitView(2, view -> view.logEndOffset() == BATCHES + 3);
    }

    private void appendLarge() throws Exception {
        cluster.append(1, TestBatch.of("x".repeat(200_000)).build(), Acks.LEADER)
                .get();
    }

    /** Though fetch after fetch goes over the same connection, for the other partition. */
    private void assertHeldAt(long offset) throws Exception {
        cluster.awaitView(2, view -> view.logEndOffset() >= offset);
        TopicPartition other = cluster.partitions().get(1);
        for (int round = 0; round < 4; round++) {
            long end = cluster.awaitView(1, other, view -> view.role() == Role.LEADER)
                    .logEndOffset();
            cluster.append(1, other, TestBatch.of("y").build(), Acks.LEADER).get();
            cluster.awaitView(2, other, view -> view.logEndOffset() > end);
        }
        assertThat(cluster.awaitView(2, view -> true).logEndOffset()).isEqualTo(offset);
    }
}
