package akkord.sharding.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node 1 waits for a partition that node 2 leads. */
@Timeout(60)
class ServingCheckTest {

    private static final Duration LONG = Duration.ofMinutes(10);

    private final ImageCache cache = new ImageCache(1);
    private final Queue<CompletableFuture<Boolean>> queries = new ArrayDeque<>();
    private final BlockingQueue<Runnable> rounds = new LinkedBlockingQueue<>();
    private final ServingCheck check = new ServingCheck(cache, this::query, rounds::add);

    private CompletableFuture<Boolean> query(NodeImage node, long version, List<String> topics) {
        if (node.id() == 1) return CompletableFuture.completedFuture(true);
        CompletableFuture<Boolean> response = new CompletableFuture<>();
        queries.add(response);
        return response;
    }

    private void publish(NodeStatus status, int leaderEpoch) {
        int leader = status == NodeStatus.UP ? 2 : PartitionImage.NO_LEADER;
        PartitionImage partition = new PartitionImage(leader, leaderEpoch, 0, List.of(2), List.of(2));
        TopicImage topic = new TopicImage("t", new TopicId(1, 1), false, Map.of(), List.of(partition));
        cache.publish(MetadataImage.of(
                1, "cluster", 1, Map.of(1, node(1, NodeStatus.UP), 2, node(2, status)), Map.of("t", topic), Map.of()));
    }

    private static NodeImage node(int id, NodeStatus status) {
        return new NodeImage(id, "first", "127.0.0.1", 1, 2, 3, null, "test", status);
    }

    private CompletableFuture<Void> await(Duration atMost) {
        return check.await(1, List.of("t"), atMost).toCompletableFuture();
    }

    private record Lease(boolean holds, Duration duration, List<Integer> gone) implements ImageLease {
        @Override
        public boolean isGone(int nodeId) {
            return gone.contains(nodeId);
        }
    }

    private CompletableFuture<Void> spread(Duration lease, List<Integer> gone) {
        cache.useServingCheck(check);
        cache.useLease(new Lease(true, lease, gone));
        return cache.spreadOrAwaitExpiry().toCompletableFuture();
    }

    @Test
    void aSpreadWaitsUntilAnUnreachableNodeHasTheImageOrHasLostItsLease() throws Exception {
        publish(NodeStatus.UNREACHABLE, 1);
        var spread = spread(LONG, List.of());
        queries.remove().completeExceptionally(new TimeoutException());
        rounds.take().run();
        assertThat(spread).isNotDone();
        queries.remove().complete(true);
        assertThat(spread).isCompleted();

        spread(Duration.ofMillis(1), List.of()).get();
    }

    @Test
    void aSpreadDoesNotWaitForANodeWhoseProcessHasEnded() {
        publish(NodeStatus.UNREACHABLE, 1);
        assertThat(spread(LONG, List.of(2))).isCompleted();
    }

    @Test
    void theImageIsUnconfirmedWithoutTheLease() {
        assertThat(cache.isConfirmed()).isTrue();
        cache.useLease(new Lease(false, LONG, List.of()));
        assertThat(cache.isConfirmed()).isFalse();
    }

    @Test
    void aNodeIsAskedAgainUntilItServes() throws Exception {
        publish(NodeStatus.UP, 0);
        var serving = await(LONG);
        queries.remove().complete(false);
        rounds.take().run();
        queries.remove().completeExceptionally(new TimeoutException());
        rounds.take().run();
        assertThat(serving).isNotDone();
        queries.remove().complete(true);
        assertThat(serving).isCompleted();
    }

    @Test
    void aLeaderThatIsSuspectedMeanwhileIsWaitedFor() throws Exception {
        publish(NodeStatus.UP, 0);
        var serving = await(LONG);
        publish(NodeStatus.UNREACHABLE, 1);
        queries.remove().complete(true);
        rounds.take().run();
        assertThat(serving).isNotDone();
        publish(NodeStatus.UP, 2);
        rounds.take().run();
        queries.remove().complete(true);
        assertThat(serving).isCompleted();
    }

    @Test
    void aPartitionThatNeverHadALeaderIsNotWaitedFor() {
        publish(NodeStatus.DOWN, 0);
        assertThat(await(LONG)).isCompleted();
    }

    @Test
    void theWaitFailsAtItsDeadline() {
        publish(NodeStatus.UP, 0);
        var serving = await(Duration.ZERO);
        queries.remove().complete(false);
        assertThat(serving).isCompletedExceptionally();
    }
}
