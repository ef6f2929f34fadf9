package akkord.protocol.services.queue.temporary;

import static akkord.protocol.queue.MessageHeaders.of;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions.Overflow;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Queues.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules of one temporary queue, used from another node than its own. */
class TemporaryDeliveryTest extends QueueCalls {

    @Test
    void consumersTakeTurnsWithinTheirPrefetch() {
        Queues client = declared(temporary());
        Inbox first = consume(client, 2);
        Inbox second = consume(nodes.connect(1), 1);
        publish(client, "a", "b", "c", "d", "e");

        assertThat(first.bodies()).containsExactly("a", "c");
        assertThat(second.bodies()).containsExactly("b");
        second.settleLast(Outcome.ACK);
        assertThat(second.bodies()).containsExactly("b", "d");
        assertThat(counts()).isEqualTo(new QueueCounts(1, 3, 0, 0, 2, 0, 5, 4, 1, 0));
        nodes.await(first.subscription.prefetch(3));
        assertThat(first.bodies()).containsExactly("a", "c", "e");
    }

    @Test
    void repeatedCopiesAreLeftOutOfABatch() {
        Queues client = declared(temporary());
        for (List<Integer> numbers : List.of(List.of(1, 2), List.of(2, 3), List.of(3)))
            nodes.await(client.publish(
                    "q",
                    numbers.stream()
                            .map(number -> message("" + number).asCopy(new CopyId("log", number, 0)))
                            .toList()));

        assertThat(consume(client, 9).bodies()).containsExactly("1", "2", "3");
    }

    @Test
    void aSkippedMessageWaitsUnmarkedForAnotherConsumer() {
        Queues client = declared(temporary());
        publish(client, "a", "b");
        Inbox selective = consume(client, 1);
        assertThat(selective.bodies()).containsExactly("a");
        selective.settleLast(Outcome.SKIP);
        assertThat(selective.bodies()).containsExactly("a", "b");
        selective.settleLast(Outcome.ACK);

        Inbox other = consume(client, 1);
        publish(client, "c");
        assertThat(other.bodies()).containsExactly("a");
        assertThat(other.last().redelivered()).isFalse();
        assertThat(selective.bodies()).containsExactly("a", "b", "c");
    }

    @Test
    void aClosedConnectionsMessagesReturnToTheirPlaceWithOneFailure() {
        Queues client = declared(temporary());
        publish(client, "a", "b");
        consume(client, 1);
        consume(client, 5);
        client.close();
        publish(client, "c");

        Inbox next = consume(nodes.connect(3), 5);
        assertThat(next.bodies()).containsExactly("a", "b", "c");
        assertThat(next.deliveries).extracting(QueueDelivery::failures).containsExactly(1, 1, 0);
        assertThat(next.deliveries).extracting(QueueDelivery::redelivered).containsExactly(true, true, false);
    }

    @Test
    void aCloseThatReleasesCountsNoFailure() {
        Queues client = declared(temporary());
        publish(client, "a");

        nodes.await(consume(client, 1).subscription.closeAndRelease());

        assertThat(consume(client, 1).last().failures()).isZero();
    }

    @Test
    void aSettlementThatNamesAnotherConsumersMessageSettlesNothing() {
        Queues client = declared(temporary());
        publish(client, "a", "b");
        Inbox mine = consume(client, 1);
        consume(client, 1);

        assertRefused(
                mine.subscription.settle(List.of(0L, 1L), Outcome.ACK), ErrorCode.INVALID_RECORD_STATE, "message 1");
        assertThat(counts().held()).isEqualTo(2);
    }

    @Test
    void aBurstPushesOutNoMessageForWhichAConsumerHasRoom() {
        Queues client = declared(temporary().lengthMax(1));
        Inbox worker = consume(client, 3);
        worker.written = new CompletableFuture<>();
        publish(client, "a");
        publish(client, "b", "c", "d", "e");
        worker.written.complete(null);
        nodes.settle();

        assertThat(worker.bodies()).containsExactly("a", "b", "c");
        assertThat(consume(client, 9).bodies()).containsExactly("e");
    }

    @Test
    void aConsumerThatDoesNotReadKeepsAQueueAboveItsLimitForOneSecond() {
        Queues client = declared(temporary().lengthMax(1));
        consume(client, ConsumeOptions.UNLIMITED).written = new CompletableFuture<>();
        publish(client, "a");
        publish(client, "b", "c");
        assertThat(counts().ready()).isEqualTo(2);

        nodes.pass(1_000);
        publish(client, "d", "e");
        assertThat(counts().ready()).isOne();
    }

    @Test
    void aConsumerThatDoesNotReadGetsNoMoreAndStopsNoOther() {
        Queues client = declared(temporary());
        Inbox stalled = consume(client, ConsumeOptions.UNLIMITED);
        stalled.written = new CompletableFuture<>();
        publish(client, "a");
        publish(client, "b", "c");

        assertThat(consume(client, 1).bodies()).containsExactly("b");
        assertThat(stalled.bodies()).containsExactly("a");
        assertThat(nodes.held(2, Pool.IN_FLIGHT)).isPositive();
        stalled.written.completeExceptionally(new IllegalStateException("the socket has closed"));
        nodes.settle();
        assertThat(counts().ready()).isEqualTo(2);
        assertThat(nodes.held(2, Pool.IN_FLIGHT)).isZero();
    }

    @Test
    void prioritiesComeFirstAndADelayedMessageIsNeverEarly() {
        Queues client = declared(temporary().priorityMax(5));
        nodes.await(client.publish(
                "q",
                List.of(
                        message("plain"),
                        message("late", of(MessageHeaders.DELAY, "1000"), of(MessageHeaders.PRIORITY, "5")),
                        message("high", of(MessageHeaders.PRIORITY, "3")),
                        message("capped", of(MessageHeaders.PRIORITY, "200")))));
        Inbox inbox = consume(client, 10);

        nodes.pass(900);
        assertThat(inbox.bodies()).containsExactly("capped", "high", "plain");
        nodes.pass(100);
        assertThat(inbox.bodies()).endsWith("late");
        assertRefused(
                client.publish("q", List.of(message("x", of(MessageHeaders.DELAY, "soon")))),
                ErrorCode.INVALID_RECORD,
                "whole number");
    }

    @Test
    void retriesPauseLongerEachTimeUntilTheDeliveryLimit() {
        Queues client = declared(temporary().retryMillis(200).deliveryLimit(3));
        Inbox inbox = consume(client, 1);
        publish(client, "a");
        inbox.settleLast(Outcome.RELEASE);
        assertThat(inbox.bodies()).hasSize(2);

        for (long pause : new long[] {200, 400}) {
            int before = inbox.bodies().size();
            inbox.settleLast(Outcome.REQUEUE);
            nodes.pass(pause - 100);
            assertThat(inbox.bodies()).hasSize(before);
            nodes.pass(100);
            assertThat(inbox.bodies()).hasSize(before + 1);
        }
        inbox.settleLast(Outcome.REQUEUE);
        assertThat(counts()).isEqualTo(new QueueCounts(0, 0, 0, 0, 1, 0, 1, 4, 0, 1));
    }

    @Test
    void droppedRejectedAndExpiredMessagesReachTheDeadLetterQueueAfterAnOutage() {
        List<String> letters = new ArrayList<>();
        nodes.durable = (queue, messages) ->
                CompletableFuture.failedFuture(new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, "no leader"));
        Queues client = declared(temporary().lengthMax(2).ttlMillis(500).deadLetterQueue("dead"));
        long empty = nodes.held(1, Pool.TEMPORARY_QUEUES);
        publish(client, "a", "b", "c");
        Inbox puller = consume(client, 0);
        long pulled = nodes.await(puller.subscription.pull()).orElseThrow().id();
        nodes.await(puller.subscription.settle(List.of(pulled), Outcome.REJECT));
        nodes.await(puller.subscription.close());
        nodes.pass(1000);
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES)).isGreaterThan(empty);

        nodes.durable = (queue, messages) -> {
            for (QueueMessage letter : messages)
                letters.add(queue + " " + letter.body().toStringUtf8() + " "
                        + Deaths.of(letter.headers()).get(0).reason());
            return CompletableFuture.completedFuture(null);
        };
        nodes.pass(1_000);

        assertThat(letters).containsExactly("dead a maxlen", "dead b rejected", "dead c expired");
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES)).isEqualTo(empty);
    }

    @Test
    void aRefusedDeadLetterWaitsAndLetsTheOthersPass() {
        List<String> letters = new ArrayList<>();
        nodes.durable = (queue, messages) -> {
            List<String> bodies = messages.stream()
                    .map(letter -> letter.body().toStringUtf8())
                    .toList();
            if (bodies.contains("bad"))
                return CompletableFuture.failedFuture(new RefusedException(ErrorCode.INVALID_RECORD, "no schema"));
            letters.addAll(bodies);
            return CompletableFuture.completedFuture(null);
        };
        Queues client = declared(temporary().lengthMax(0).deadLetterQueue("dead"));
        long empty = nodes.held(1, Pool.TEMPORARY_QUEUES);
        publish(client, "a", "b", "bad", "c", "d", "e", "bad", "bad", "f");
        nodes.pass(100);
        assertThat(letters).containsExactly("a", "b", "c", "d", "e", "f");
        nodes.durable = (queue, messages) -> CompletableFuture.completedFuture(
                letters.add(messages.get(0).body().toStringUtf8()));
        nodes.pass(1_000);
        assertThat(letters).endsWith("f", "bad", "bad", "bad");
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES)).isEqualTo(empty);
    }

    @Test
    void deadLettersForAMissingQueueWaitOnTheDiskAndKeepTheirOrder() {
        nodes.durable =
                (queue, messages) -> CompletableFuture.failedFuture(new RefusedException(QueueHost.unknown(queue)));
        Queues client = declared(temporary().lengthMax(0).deadLetterQueue("missing"));
        List<String> bodies = publishMany(client, 3_000);
        nodes.pass(60_000);
        List<String> letters = new ArrayList<>();

        nodes.durable = (queue, messages) -> CompletableFuture.completedFuture(
                letters.add(messages.get(0).body().toStringUtf8()));
        nodes.pass(1_000);

        assertThat(letters).isEqualTo(bodies);
        assertThat(nodes.disk.sizeBytes()).isZero();
    }

    @Test
    void aQueueTakesARepeatedDeadLetterOnce() {
        Queues client = declared(temporary());

        for (long number : List.of(1L, 1L, 2L))
            nodes.await(
                    client.publish("q", List.of(message("letter " + number).asCopy(new CopyId("source", number, 0)))));

        assertThat(consume(client, 5).bodies()).containsExactly("letter 1", "letter 2");
    }

    @Test
    void theSourcesThatAQueueRemembersCountInItsNodesMemory() {
        Queues client = declared(temporary());
        LongSupplier held = () -> nodes.held(1, Pool.TEMPORARY_QUEUES) + nodes.held(2, Pool.TEMPORARY_QUEUES);
        long before = held.getAsLong();

        nodes.await(client.publish("q", List.of(message("letter").asCopy(new CopyId("source", 0, 0)))));
        nodes.await(client.purge("q"));

        assertThat(held.getAsLong() - before).isEqualTo(350);
    }

    @Test
    void aFullQueueThatRejectsTakesAllOfAPublishOrNothing() {
        Queues client = declared(temporary().lengthMax(2).overflow(Overflow.REJECT_PUBLISH));
        publish(client, "a");
        assertRefused(client.publish("q", List.of(message("b"), message("c"))), ErrorCode.POLICY_VIOLATION, "is full");
        publish(client, "d");
        assertThat(nodes.await(client.browse("q", 0, 10)))
                .extracting(QueueCalls::body)
                .containsExactly("a", "d");
        assertThat(nodes.await(client.browse("q", 1, 10)))
                .extracting(QueueCalls::body)
                .containsExactly("d");
    }

    @Test
    void onlyTheOldestConsumerIsActiveAndAnExclusiveOneIsAlone() {
        Queues client = declared(temporary().singleActiveConsumer(true));
        Inbox first = consume(client, 1);
        Inbox second = consume(client, 5);
        publish(client, "a", "b");
        assertThat(second.bodies()).isEmpty();
        assertRefused(
                client.consume("q", new ConsumeOptions(1, true), new Inbox()),
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "has consumers");

        nodes.await(first.subscription.prefetch(0));
        nodes.await(first.subscription.close());
        assertThat(second.bodies()).containsExactly("a", "b");
        nodes.await(second.subscription.close());
        consume(client, "q", new ConsumeOptions(1, true));
        assertRefused(
                client.consume("q", ConsumeOptions.prefetch(1), new Inbox()),
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "exclusive consumer");
    }

    @Test
    void purgeSparesHeldMessagesAndDeleteCancelsConsumers() {
        Queues client = declared(temporary());
        Inbox inbox = consume(client, 1);
        publish(client, "a", "b");
        nodes.await(client.publish("q", List.of(message("c", of(MessageHeaders.DELAY, "5000")))));

        assertThat(nodes.await(client.purge("q"))).isEqualTo(2);
        assertThat(counts().held()).isEqualTo(1);
        publish(client, "d");
        assertRefused(client.delete("q", Precondition.UNUSED), ErrorCode.NON_EMPTY_GROUP, "has consumers");
        assertRefused(client.delete("q", Precondition.EMPTY), ErrorCode.NON_EMPTY_GROUP, "not empty");
        assertThat(nodes.await(client.delete("q"))).isEqualTo(1);
        assertThat(inbox.cancelled.code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES)).isZero();
        nodes.pass(200);
        assertThat(nodes.hasTimers()).as("ticks without a queue").isFalse();
    }

    @Test
    void anAutoDeleteQueueEndsWithItsLastConsumerButNotWithAPull() {
        Queues client = declared(temporary().autoDelete(true));
        nodes.await(consume(client, 0).subscription.close());
        Inbox first = consume(client, 1);
        Inbox second = consume(nodes.connect(3), 1);
        nodes.await(first.subscription.close());
        assertThat(nodes.holders("q")).containsExactly(1);

        nodes.await(second.subscription.close());
        assertThat(nodes.holders("q")).isEmpty();
    }

    @Test
    void anUnusedQueueExpiresUnlessItIsDeclaredAgainOrConsumed() {
        Queues client = declared(temporary().unusedMillis(1000));
        nodes.pass(900);
        nodes.await(client.declare("q", temporary().unusedMillis(1000).build()));
        nodes.pass(900);
        Inbox inbox = consume(client, 1);
        nodes.pass(2000);
        nodes.await(inbox.subscription.close());
        nodes.pass(900);
        publish(client, "a publish is no use");
        nodes.pass(100);
        assertThat(nodes.holders("q")).isEmpty();
    }

    @Test
    void aQueueHoldsManyTimesTheMemoryOfItsNodeAndKeepsItsOrder() {
        Queues client = declared(temporary());
        List<String> bodies = publishMany(client, 8_000);
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES)).isLessThan(SimulatedNodes.POOL_BYTES * 3 / 4);
        assertThat(counts().ready()).isEqualTo(8_000);
        assertThat(nodes.await(client.browse("q", 7_000, 2)))
                .map(QueueCalls::body)
                .isEqualTo(bodies.subList(7_000, 7_002));

        Inbox hoarder = consume(client, ConsumeOptions.UNLIMITED);
        assertThat(hoarder.bodies()).hasSizeGreaterThan(1_000);
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES)).isLessThan(SimulatedNodes.POOL_BYTES);
        nodes.await(hoarder.subscription.close());

        assertThat(drain(client)).isEqualTo(bodies);
        assertThat(nodes.disk.sizeBytes()).isZero();
    }

    @Test
    void messagesOnTheDiskKeepTheirPriorityDelayAndExpiryAndCountForTheMaximumLength() {
        Queues client = declared(temporary().priorityMax(1).lengthMax(2_000));
        List<String> bodies = publishMany(client, 2_500);
        String large = "x".repeat(300 << 10);
        nodes.await(client.publish("q", List.of(message("late" + large, of(MessageHeaders.DELAY, "20000")))));
        nodes.await(client.publish("q", List.of(message("brief" + large, of(MessageHeaders.TTL, "100")))));
        nodes.await(client.publish("q", List.of(message("high" + large, of(MessageHeaders.PRIORITY, "1")))));
        nodes.pass(19_900);

        List<String> got = drain(client);
        assertThat(got.get(0)).startsWith("high");
        assertThat(got.subList(1, got.size())).isEqualTo(bodies.subList(502, 2_500));
        nodes.pass(200);
        assertThat(drain(client)).containsExactly("late" + large);
    }

    @Test
    void aPurgeAndADeletionFreeTheDisk() {
        Queues client = declared(temporary());
        publishMany(client, 2_000);
        assertThat(nodes.await(client.purge("q"))).isEqualTo(2_000);
        assertThat(nodes.disk.sizeBytes()).isZero();
        publishMany(client, 2_000);
        consume(client, 1_000).bodies();

        nodes.await(client.delete("q"));

        assertThat(nodes.disk.sizeBytes()).isZero();
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES)).isZero();
    }

    @Test
    void aDelayQueueOutlivesItsMessages() {
        List<QueueMessage> letters = new ArrayList<>();
        nodes.durable = (queue, messages) -> CompletableFuture.completedFuture(letters.addAll(messages));
        Queues client =
                declared(temporary().ttlMillis(1_000).unusedMillis(2_000).deadLetterQueue("work"));
        nodes.pass(1_900);

        publish(client, "job");
        nodes.pass(1_300);

        assertThat(letters).hasSize(1);
        assertThat(nodes.holders("q")).isEmpty();
    }

    /** Of 1 kB each. */
    private List<String> publishMany(Queues client, int count) {
        List<String> bodies = IntStream.range(0, count)
                .mapToObj(number -> number + "x".repeat(1_000))
                .toList();
        for (int from = 0; from < count; from += 100)
            publish(client, bodies.subList(from, from + 100).toArray(String[]::new));
        return bodies;
    }

    /** Acknowledges the ready messages, and returns their bodies. */
    private List<String> drain(Queues client) {
        Inbox inbox = consume(client, 200);
        nodes.settle();
        for (int settled = 0; settled < inbox.deliveries.size(); ) {
            List<Long> ids = inbox.deliveries.stream()
                    .skip(settled)
                    .map(QueueDelivery::id)
                    .toList();
            nodes.await(inbox.subscription.settle(ids, Outcome.ACK));
            settled += ids.size();
        }
        nodes.await(inbox.subscription.close());
        return inbox.bodies();
    }

    @Test
    void aLargeQueueIsFullWhenTheDiskIsAndLeavesRoomForSmallOnes() {
        nodes = new SimulatedNodes(1, Long.MAX_VALUE);
        Queues client = declared(temporary());
        nodes.await(nodes.connect(1).declare("replies", temporary().build()));
        List<QueueMessage> large = List.of(message("x".repeat(250 << 10)));
        nodes.await(client.publish("q", large));
        nodes.await(client.publish("q", large));

        assertRefused(client.publish("q", large), ErrorCode.POLICY_VIOLATION, "disk space");
        assertRefused(
                client.publish("q", List.of(message("x".repeat(600 << 10)))), ErrorCode.MESSAGE_TOO_LARGE, "at most");
        nodes.await(client.publish("replies", List.of(message("still fits"))));
    }

    @Test
    void emptyQueuesAreBoundedByMemoryToo() {
        ConnectionAccess client = nodes.connect(1);
        List<CompletableFuture<?>> declared = new ArrayList<>();
        for (int i = 0; i < 1000; i++)
            declared.add(
                    client.declare(client.generateName(), temporary().build()).toCompletableFuture());

        assertRefused(declared.get(999), ErrorCode.LEADER_NOT_AVAILABLE, "used up");
        assertThat(nodes.held(1, Pool.TEMPORARY_QUEUES))
                .isBetween(SimulatedNodes.POOL_BYTES * 8 / 10, SimulatedNodes.POOL_BYTES);
        ConnectionAccess other = nodes.connect(1);
        nodes.await(other.declare(other.generateName(), temporary().build()));
    }
}
