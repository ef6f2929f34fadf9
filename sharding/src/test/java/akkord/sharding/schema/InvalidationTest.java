package akkord.sharding.schema;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class InvalidationTest {

    @Test
    void aNodeThatIsCutOffGetsItWhenItIsBack() {
        MetadataImage image = MetadataImage.of(
                1,
                "cluster",
                1,
                Map.of(1, node(1, NodeStatus.UP), 2, node(2, NodeStatus.UNREACHABLE), 3, node(3, NodeStatus.DOWN)),
                Map.of(),
                Map.of());
        Set<Integer> reachable = new HashSet<>(Set.of(1));
        List<Integer> reached = new ArrayList<>();
        Queue<Runnable> retries = new ArrayDeque<>();
        Invalidation invalidation = new Invalidation(
                () -> image,
                id -> reachable.contains(id)
                        ? CompletableFuture.completedFuture(reached.add(id))
                        : CompletableFuture.failedFuture(new TimeoutException()),
                retries::add);

        assertThat(invalidation.deliver(1)).isCompleted();
        retries.remove().run();
        reachable.add(2);
        retries.remove().run();

        assertThat(reached).containsExactly(1, 2);
        assertThat(retries).isEmpty();
    }

    private static NodeImage node(int id, NodeStatus status) {
        return new NodeImage(id, "process", "localhost", 1, 2, 3, null, "test", status);
    }
}
