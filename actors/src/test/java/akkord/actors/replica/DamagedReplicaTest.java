package akkord.actors.replica;

import static akkord.actors.replica.HandHeldCluster.PARTITION;
import static akkord.actors.replica.ReplicaNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.core.TestBatch;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import akkord.protocol.partition.PartitionView.Role;
import akkord.protocol.time.SteadyTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real replicas, one of which has a record on its disk that nobody has written. */
class DamagedReplicaTest {

    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final int RECORDS = 20;

    @TempDir
    Path folder;

    private HandHeldCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new HandHeldCluster(folder, Map.of("replica.fetch.backoff.ms", "50"));
        cluster.start(1);
        cluster.start(2);
        cluster.lead(1, List.of(1, 2), ALL);
        cluster.awaitView(1, view -> view.role() == Role.LEADER);
        for (int i = 0; i < RECORDS; i++) append(1);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private void append(int leader) throws Exception {
        assertThat(cluster.append(leader, TestBatch.of("some value").build(), Acks.ALL)
                        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(Appended.class);
    }

    private void flipABit(int node) throws IOException {
        flipABit(node, 65);
    }

    /** @param at in a batch in the middle; below 0: from the end of the log */
    private void flipABit(int node, int at) throws IOException {
        Path log = cluster.node(node)
                .data
                .resolve("log")
                .resolve(PARTITION.toString())
                .resolve("00000000000000000000.log");
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long middle = file.size() / 2 / (file.size() / RECORDS) * (file.size() / RECORDS);
            long position = at < 0 ? file.size() + at : middle + at;
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 0x10)).flip();
            file.write(one, position);
        }
    }

    private void awaitWhole(int leader) throws Exception {
        append(leader);
        for (int node : ALL)
            cluster.awaitView(
                    node,
                    view -> view.highWatermark() == RECORDS + 1
                            && cluster.decided().inSyncReplicas().size() == ALL.size());
        for (int node : ALL) assertThat(cluster.bytes(node)).isEqualTo(cluster.bytes(leader));
    }

    private void awaitTold(int node, String what) {
        cluster.node(node).kit.createTestProbe().awaitAssert(PATIENCE, () -> {
            assertThat(cluster.node(node).told).anyMatch(line -> line.contains(what));
            return true;
        });
    }

    @Test
    void aLeaderHearsOfItFromTheFollowerThatCannotTakeItHandsOverAndIsCopiedAnew() throws Exception {
        flipABit(1);
        cluster.start(3);
        cluster.awaitView(2, view -> view.role() == Role.LEADER);
        awaitWhole(2);
        awaitTold(1, "orders-0 on node 1 is copied anew from node 2");
        awaitTold(1, "orders-0 on node 1 is whole again");
        assertThat(folder.resolve("node-1/log")).isDirectoryNotContaining("glob:**-damaged");
    }

    /** No checksum covers the epoch, which is in bytes 12 to 15 of a batch. */
    @Test
    void aFlippedLeaderEpochStopsNoFollowerAndIsRepaired() throws Exception {
        flipABit(1, 15);
        cluster.start(3);
        awaitTold(1, "its leader epoch is 17 instead of 1");
        cluster.awaitView(2, view -> view.role() == Role.LEADER);
        awaitWhole(2);
        awaitTold(1, "orders-0 on node 1 is whole again");
    }

    @Test
    void aFollowerGetsTheRightEpochFromTheOnlyReplica() throws Exception {
        byte[] intact = cluster.bytes(2);
        cluster.stop(2);
        cluster.lead(1, List.of(1), List.of(1, 3));
        flipABit(1, 15);
        cluster.start(3);
        cluster.awaitView(3, view -> view.logEndOffset() == RECORDS);
        assertThat(cluster.bytes(3)).isEqualTo(intact);
    }

    @Test
    void aFollowerIsCopiedAnewWhileItsLeaderLeadsOn() throws Exception {
        cluster.start(3);
        cluster.awaitView(1, view -> cluster.decided().inSyncReplicas().size() == ALL.size());
        flipABit(2);
        cluster.node(2).replica(PARTITION).tell(new ReportBadBatch(0, "a checksum is wrong"));
        awaitTold(2, "orders-0 on node 2 is whole again");
        awaitWhole(1);
    }

    /** What a new replica has to begin with is a batch that begins before that. */
    @Test
    void aBatchOfWhichOnlyTheRestIsLeftIsMendedToo() throws Exception {
        assertThat(cluster.append(1, TestBatch.of("a", "b", "c").build(), Acks.ALL)
                        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(Appended.class);
        CompletableFuture<DeleteRecordsResult> done = new CompletableFuture<>();
        cluster.node(1)
                .replica(PARTITION)
                .tell(new DeleteRecords(RECORDS + 1, SteadyTime.millis() + PATIENCE.toMillis(), done::complete));
        assertThat(done.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).why()).isNull();
        flipABit(1, -1);
        cluster.start(3);
        cluster.awaitView(2, view -> view.role() == Role.LEADER);
        awaitTold(1, "orders-0 on node 1 is whole again");
        cluster.awaitView(3, view -> view.logEndOffset() == RECORDS + 3);
    }
}
