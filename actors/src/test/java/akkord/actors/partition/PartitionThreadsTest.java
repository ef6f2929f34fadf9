package akkord.actors.partition;

import static akkord.actors.partition.PartitionFixture.PARTITION;
import static akkord.actors.partition.PartitionFixture.appended;
import static akkord.actors.partition.PartitionFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.PartitionThreads.LoopsFirst;
import akkord.actors.partition.core.TestBatch;
import akkord.protocol.config.Durability;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.partition.PartitionCommand;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which thread does what of a partition's work. */
class PartitionThreadsTest {

    private static final String LOOP = "loop of a socket";

    @TempDir
    Path data;

    private final ExecutorService loop = Executors.newSingleThreadExecutor(task -> new Thread(task, LOOP));
    private PartitionFixture node;

    @BeforeEach
    void start() {
        loop.execute(() -> EventLoops.carriesWork(loop));
        node = new PartitionFixture(data, Durability.PAGE_CACHE).leading();
    }

    @AfterEach
    void stop() {
        node.assertEveryBufferReleasedOnce();
        node.close();
        loop.shutdownNow();
    }

    private <T> T onLoop(Supplier<T> what) {
        return await(CompletableFuture.supplyAsync(what, loop));
    }

    private static ByteBuffer batch(String value) {
        return TestBatch.of(value).build();
    }

    @Test
    void whatComesTogetherThroughASocketIsWrittenTogetherByItsThread() {
        appended(node.append(batch("begins the epoch"), Acks.ALL));
        // Not while the partition is still busy elsewhere, or another one of this process waits to be.
        node.awaitThat(() -> {
            node.logs.writes.clear();
            onLoop(this::appendThree).forEach(PartitionFixture::appended);
            assertThat(node.logs.writes).containsExactly(3);
            assertThat(node.logs.lastWriter).isEqualTo(LOOP);
        });
    }

    private List<CompletableFuture<AppendResult>> appendThree() {
        List<CompletableFuture<AppendResult>> three = new ArrayList<>();
        for (int i = 0; i < 3; i++) three.add(node.append(batch("x"), Acks.ALL));
        return three;
    }

    @Test
    void theFirstWriteOfALeaderEpochWhichForcesAFileIsDoneElsewhere() {
        appended(onLoop(() -> node.append(batch("x"), Acks.ALL)));
        assertThat(node.logs.lastWriter).isNotEqualTo(LOOP);
        node.awaitThat(() -> {
            appended(onLoop(() -> node.append(batch("y"), Acks.ALL)));
            assertThat(node.logs.lastWriter).isEqualTo(LOOP);
        });
    }

    @Test
    void whatMayTakeLongKeepsItsOrderAndLeavesTheSocketsAlone() {
        appended(node.append(batch("x"), Acks.ALL));
        CompletableFuture<PartitionCommand.Closed> closed = onLoop(() -> {
            CompletableFuture<PartitionCommand.Closed> first = node.closePartition(false);
            node.assign(PartitionFixture.image(PartitionFixture.NODE, 2, 2), Map.of());
            return first;
        });
        await(closed);
        node.awaitView(view -> view.leaderEpoch() >= 2);
        assertThat(node.logs.lastOpener).isNotEqualTo(LOOP);
        assertThat(node.logs.lastCloser).isNotEqualTo(LOOP);
        assertThat(node.registry.find(PARTITION)).isNotNull();
        appended(onLoop(() -> node.append(batch("y"), Acks.ALL)));
    }

    @Test
    void whoWaitsForAThreadThatMayBlockIsAnsweredThoughTheReplicaEndsBefore() {
        // as on a node, for it may have ended before it is asked
        node.kit.spawn(StrayCommands.create());
        appended(node.append(batch("x"), Acks.ALL));
        CompletableFuture<PartitionCommand.DeleteRecordsResult> behind = onLoop(() -> {
            node.closePartition(false);
            node.partition.tell(PartitionCommand.StopWithShard.STOP);
            return node.deleteRecords(0);
        });
        assertThat(await(behind).why()).isNotNull();
    }

    @Test
    void aLoopThatWasHeldUpIsLeftAloneForAWhile() {
        ExecutorService own = Executors.newSingleThreadExecutor(task -> new Thread(task, "own"));
        try {
            LoopsFirst threads = new LoopsFirst(own, -1, Duration.ofHours(1).toNanos());
            node.awaitThat(() -> assertThat(runFromLoop(threads)).isEqualTo(LOOP));
            assertThat(runFromLoop(threads)).isEqualTo("own");
            LoopsFirst forgiving = new LoopsFirst(own, -1, 0);
            node.awaitThat(() -> assertThat(runFromLoop(forgiving)).isEqualTo(LOOP));
            node.awaitThat(() -> assertThat(runFromLoop(forgiving)).isEqualTo(LOOP));
        } finally {
            own.shutdownNow();
        }
    }

    private String runFromLoop(LoopsFirst threads) {
        CompletableFuture<String> where = new CompletableFuture<>();
        loop.execute(() ->
                threads.execute(() -> where.complete(Thread.currentThread().getName())));
        return await(where.thenCombine(CompletableFuture.supplyAsync(() -> "", loop), String::concat));
    }
}
