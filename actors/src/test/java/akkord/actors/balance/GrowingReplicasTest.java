package akkord.actors.balance;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Queues and the cluster's own topics gain replicas when nodes join. */
class GrowingReplicasTest {

    private final ModelCluster cluster = ModelCluster.of(1);

    private void create(NewTopic topic) {
        assertThat(cluster.decide(new CreateTopics(List.of(topic), false, null))
                        .results()
                        .get(0)
                        .why())
                .isNull();
    }

    private void createQueue(String name, List<List<Integer>> assignment) {
        create(new NewTopic(name, 1, 1, assignment, new QueueConfig(name, QueueOptions.DURABLE).topicConfig(), false));
    }

    private List<Integer> replicas(String topic) {
        return cluster.partition(topic, 0).replicas();
    }

    @Test
    void aQueueGetsAReplicaOnEachNewNodeUntilItHasThree() {
        createQueue("jobs", List.of());
        for (int node = 2; node <= 4; node++) {
            cluster.join(node, null);
            cluster.settle();
            assertThat(cluster.partition("jobs", 0).inSyncReplicas()).hasSize(Math.min(node, 3));
        }
    }

    @Test
    void aPlainTopicAndAQueueThatWasPlacedByHandKeepTheirReplicasAndARecordedGoalCounts() {
        cluster.create("plain", 1, 1);
        createQueue("pinned", List.of(List.of(1)));
        create(new NewTopic("two", 1, 1, List.of(), Map.of(), false, 2));
        cluster.join(2, null);
        cluster.join(3, null);

        cluster.settle();

        assertThat(replicas("plain")).hasSize(1);
        assertThat(replicas("pinned")).hasSize(1);
        assertThat(replicas("two")).hasSize(2);
    }

    @Test
    void aNewReplicaOnANodeThatIsGoneIsGivenUpAndTheOtherOneStays() {
        createQueue("jobs", List.of());
        cluster.join(2, null);
        cluster.join(3, null);
        cluster.stuck.add(3);
        cluster.run(5);
        assertThat(cluster.describe().moves()).singleElement().satisfies(move -> assertThat(move.from())
                .containsExactly(1));

        cluster.report(3, NodeStatus.DOWN);
        cluster.run(100);

        assertThat(cluster.partition("jobs", 0).isBeingReassigned()).isFalse();
        assertThat(replicas("jobs")).containsExactlyInAnyOrder(1, 2);
    }
}
