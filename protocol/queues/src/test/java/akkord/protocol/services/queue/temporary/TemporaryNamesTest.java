package akkord.protocol.services.queue.temporary;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How nodes find temporary queues, and what happens when nodes fail. */
class TemporaryNamesTest extends QueueCalls {

    private static final QueueOptions EXCLUSIVE =
            QueueOptions.builder().kind(QueueOptions.Kind.EXCLUSIVE).build();

    /** {@code -Dakkord.temporary.seed=N} repeats one history. */
    private static long[] seeds() {
        Long one = Long.getLong("akkord.temporary.seed");
        return one != null ? new long[] {one} : LongStream.range(0, 300).toArray();
    }

    @Test
    void aGeneratedNameCostsNoRequestAndIsReachableFromEveryNode() {
        ConnectionAccess owner = nodes.connect(2);
        String name =
                nodes.await(owner.declare(owner.generateName(), EXCLUSIVE)).name();
        Inbox replies = consume(owner, name, ConsumeOptions.prefetch(10));
        assertThat(nodes.framesSent).isZero();

        nodes.await(nodes.connect(3).publish(name, List.of(message("reply"))));
        assertThat(replies.bodies()).containsExactly("reply");
        assertThat(nodes.framesSent).isEqualTo(2);

        owner.close();
        nodes.settle();
        assertRefused(
                nodes.connect(3).publish(name, List.of(message("late"))), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, name);
        assertRefused(nodes.connect(2).declare(name, EXCLUSIVE), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, name);
    }

    @Test
    void otherConnectionsCanOnlyPublishToAndDescribeAnExclusiveQueue() {
        nodes.await(nodes.connect(1).declare("q", EXCLUSIVE));
        for (Queues other : List.of(nodes.connect(1), nodes.connect(2))) {
            publish(other, "a");
            assertThat(nodes.await(other.find("q"))).isPresent();
            for (CompletionStage<?> call : List.of(
                    other.declare("q", EXCLUSIVE),
                    other.consume("q", ConsumeOptions.prefetch(1), new Inbox()),
                    other.browse("q", 0, 1),
                    other.purge("q"),
                    other.delete("q"))) assertRefused(call, ErrorCode.UNRELEASED_INSTANCE_ID, "exclusive");
        }
    }

    @Test
    void aConnectionThatClosesDuringItsDeclarationLeavesNoQueue() {
        Queues client = nodes.connect(1);
        CompletionStage<QueueInfo> declared = client.declare("q", EXCLUSIVE);
        client.close();
        assertRefused(declared, ErrorCode.INVALID_REQUEST, "closed");
        assertThat(nodes.holders("q")).isEmpty();
    }

    @Test
    void aDeclarationAtAnotherNodeFindsTheQueueAndComparesItsOptions() {
        Queues client = declared(temporary().ttlMillis(5));
        nodes.await(client.declare("q", temporary().ttlMillis(5).build()));
        assertRefused(client.declare("q", temporary().build()), ErrorCode.TOPIC_ALREADY_EXISTS, "other options");
        nodes.await(client.declare("own", temporary().build()));
        assertThat(nodes.await(nodes.connect(3).list()))
                .extracting(QueueInfo::name)
                .containsExactlyInAnyOrder("q", "own");
        assertThat(nodes.await(client.find("missing"))).isEmpty();
    }

    @Test
    void concurrentDeclarationsMakeOneQueueThatGetsEveryMessageInOrder() {
        for (long seed : seeds()) {
            nodes = new SimulatedNodes(seed);
            Random random = new Random(seed);
            List<CompletionStage<?>> calls = new ArrayList<>();
            int first = random.nextInt(3);
            for (int i = 0; i < 3; i++) {
                int node = 1 + (first + i) % 3;
                Queues client = nodes.connect(node);
                calls.add(client.declare("q", temporary().build()));
                for (int n = 0; n < 3; n++) calls.add(client.publish("q", List.of(message(node + "-" + n))));
                nodes.step(random.nextInt(12));
            }
            calls.forEach(nodes::await);

            assertThat(nodes.holders("q")).as("seed %d", seed).hasSize(1);
            assertThat(consume(nodes.connect(1), 100).bodies())
                    .as("seed %d", seed)
                    .hasSize(9)
                    .containsSubsequence("1-0", "1-1", "1-2")
                    .containsSubsequence("2-0", "2-1", "2-2")
                    .containsSubsequence("3-0", "3-1", "3-2");
        }
    }

    @Test
    void publishesKeepTheirOrderWhenTheCachedLocationIsOutdated() {
        for (long seed : seeds()) {
            nodes = new SimulatedNodes(seed);
            Random random = new Random(seed);
            Queues client = declared(temporary());
            publish(client, "caches node 1");
            nodes.await(nodes.connect(1).delete("q"));
            nodes.await(nodes.connect(1 + random.nextInt(3))
                    .declare("q", temporary().build()));
            List<String> bodies =
                    IntStream.range(0, 10).mapToObj(Integer::toString).toList();
            List<CompletionStage<?>> calls = new ArrayList<>();
            for (String body : bodies) {
                calls.add(client.publish("q", List.of(message(body))));
                nodes.step(random.nextInt(6));
            }
            calls.forEach(nodes::await);

            assertThat(consume(client, 100).bodies()).as("seed %d", seed).isEqualTo(bodies);
        }
    }

    @Test
    void aPublishAfterADeclarationDoesNotShareAnOlderLookup() {
        Queues client = nodes.connect(1);
        nodes.freeze(3);
        CompletableFuture<?> early = client.find("q").toCompletableFuture();
        nodes.settle();
        nodes.setStatus(3, NodeStatus.UNREACHABLE);
        nodes.await(nodes.connect(2).declare("q", temporary().build()));
        assertThat(early).isNotDone();

        publish(client, "a");
    }

    @Test
    void aLostStreamCancelsItsConsumersAndRequeuesTheirMessages() {
        Queues client = declared(temporary());
        Inbox inbox = consume(client, 1);
        publish(client, "a");
        nodes.cutStreams(2);
        nodes.settle();

        assertThat(inbox.cancelled.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
        assertThat(consume(client, 1).bodies()).containsExactly("a");
    }

    @Test
    void aRestartedNodeHasLostItsQueuesAndTheirNamesAreFree() {
        Queues client = declared(temporary());
        publish(client, "lost");
        nodes.restart(1);
        nodes.settle();

        assertThat(nodes.await(client.find("q"))).isEmpty();
        nodes.await(client.declare("q", temporary().build()));
        assertThat(nodes.holders("q")).containsExactly(2);
    }

    @Test
    void aStoppingNodeCancelsRemoteConsumersAndHoldsUpNoDeclaration() {
        Queues client = declared(temporary());
        Inbox inbox = consume(client, 1);
        nodes.beginStop(1);

        assertThat(inbox.cancelled.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
        nodes.await(nodes.connect(3).declare("new", temporary().build()));
    }

    @Test
    void theMessagesThatAStoppingNodesConsumersHoldAreRequeued() {
        Queues client = declared(temporary());
        consume(client, 1);
        publish(client, "a");
        nodes.beginStop(2);
        nodes.endStop(2);

        assertThat(consume(nodes.connect(3), 1).bodies()).containsExactly("a");
    }

    @Test
    void aPublishToAQueueOfALostNodeFailsAsForADeletedQueue() {
        Queues client = declared(temporary());
        publish(client, "a");
        String generated = nodes.connect(1).generateName();
        nodes.freeze(1);
        List<CompletionStage<?>> underWay =
                List.of(client.publish("q", List.of(message("b"))), client.publish(generated, List.of(message("b"))));
        nodes.settle();
        nodes.cutStreams(2);
        nodes.pass(200);

        nodes.setStatus(1, NodeStatus.UNREACHABLE);

        for (CompletionStage<?> call : underWay) assertRefused(call, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no queue");
        assertRefused(
                client.publish(generated, List.of(message("c"))), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no queue");
    }

    @Test
    void requestsForAFrozenNodeTimeOut() {
        Queues client = declared(temporary());
        publish(client, "a");
        nodes.freeze(1);

        assertRefused(client.publish("q", List.of(message("b"))), ErrorCode.LEADER_NOT_AVAILABLE, "did not answer");
        assertRefused(client.declare("new", temporary().build()), ErrorCode.LEADER_NOT_AVAILABLE, "[1]");
        nodes.setStatus(1, NodeStatus.UNREACHABLE);
        assertRefused(client.purge(nodes.connect(1).generateName()), ErrorCode.LEADER_NOT_AVAILABLE, "unreachable");
        nodes.setStatus(1, NodeStatus.DOWN);
        assertThat(nodes.await(client.find(nodes.connect(1).generateName()))).isEmpty();
    }

    @Test
    void aNameThatWasClaimedWhileItsNodeWasAwayKeepsTheNewQueue() {
        Queues client = declared(temporary());
        Inbox old = consume(nodes.connect(1), 1);
        nodes.freeze(1);
        nodes.setStatus(1, NodeStatus.UNREACHABLE);
        nodes.await(client.declare("q", temporary().build()));
        nodes.pass(5000);

        nodes.thaw(1);
        nodes.setStatus(1, NodeStatus.UP);
        nodes.pass(500);
        assertThat(nodes.holders("q")).containsExactly(2);
        assertThat(old.cancelled.message()).contains("declared on another node");
    }

    @Test
    void aDurableQueueThatWonARaceForTheNameEndsTheTemporaryOne() {
        Inbox inbox = consume(declared(temporary()), 1);
        nodes.durableNames.add("q");
        nodes.pass(2000);
        assertThat(inbox.cancelled.message()).contains("durable queue");
    }
}
