package akkord.protocol.door.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.partition.PartitionView;
import io.netty.util.concurrent.EventExecutor;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class TopicReadinessTest {

    @Test
    void whoWaitsWhileTheDoorClosesIsNotLeftWaiting() {
        FaultyNode node = new FaultyNode(2);
        node.partitions.get(0).role = PartitionView.Role.FOLLOWER;
        TopicReadiness readiness = new TopicReadiness(node.context(), new Leaders(node.context()), Duration.ofHours(1));
        assertThat(readiness
                        .await(1, List.of(FaultyNode.TOPIC), Integer.MAX_VALUE, closing())
                        .toCompletableFuture())
                .as("the answer of whoever made the topic")
                .isCompleted();
    }

    @Test
    void theResponseWaitsForTheOtherNodesButNotForOneThatIsTooLate() {
        FaultyNode node = new FaultyNode(2);
        node.servingEverywhere = new CompletableFuture<>();
        TopicReadiness readiness = new TopicReadiness(node.context(), new Leaders(node.context()), Duration.ofHours(1));
        var ready = readiness
                .await(1, List.of(FaultyNode.TOPIC), Integer.MAX_VALUE, closing())
                .toCompletableFuture();

        assertThat(ready).isNotDone();
        node.servingEverywhere.completeExceptionally(new TimeoutException());
        assertThat(ready).isCompleted();
    }

    /** It began to shut down right after it said that it does not. */
    private static EventExecutor closing() {
        return (EventExecutor) Proxy.newProxyInstance(
                EventExecutor.class.getClassLoader(), new Class<?>[] {EventExecutor.class}, (self, method, ignored) -> {
                    if (method.getName().equals("isShuttingDown")) return false;
                    throw new RejectedExecutionException("event executor terminated");
                });
    }
}
