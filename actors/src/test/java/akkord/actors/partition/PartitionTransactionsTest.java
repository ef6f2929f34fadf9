package akkord.actors.partition;

import static akkord.actors.partition.PartitionFixture.appended;
import static akkord.actors.partition.PartitionFixture.await;
import static akkord.actors.partition.PartitionFixture.refused;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.TestBatch;
import akkord.protocol.config.Durability;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.DescribeProducers;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.KnownProducer;
import akkord.protocol.partition.PartitionCommand.ProducersResult;
import akkord.protocol.partition.PartitionCommand.TransactionEnded;
import akkord.protocol.partition.PendingFetch;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionRequest.AddPartitions;
import akkord.protocol.transaction.TransactionalProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions in a partition, with coordinators that answer when a test wants them to. Producers write one record a batch. */
class PartitionTransactionsTest {

    /** Its client names partitions to the coordinator before it writes to them. */
    private static final TransactionalProducer CLASSIC = new TransactionalProducer("payments", false);

    private static final TransactionalProducer JOINING = new TransactionalProducer("payments", true);

    @TempDir
    Path data;

    private static CompletableFuture<AppendResult> write(
            PartitionFixture node, @Nullable TransactionalProducer who, int producer, int epoch, int sequence) {
        ByteBuffer batch = TestBatch.of("a")
                .attributes(16)
                .producer(producer, epoch, sequence)
                .build();
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        node.taken.incrementAndGet();
        node.partition.tell(new PartitionCommand.Append(
                new BatchBytes(batch, node.released::incrementAndGet),
                Acks.ALL,
                System.currentTimeMillis() + PartitionFixture.PATIENCE.toMillis(),
                "connection",
                who,
                answer::complete));
        return answer;
    }

    /** One that has begun transaction {@code number} and written its first record. */
    private static void begin(PartitionFixture node, TransactionalProducer who, int producer, int epoch, int number) {
        CompletableFuture<AppendResult> first = write(node, who, producer, epoch, 0);
        node.coordinators.next().isIn(number);
        appended(first);
    }

    private static CompletableFuture<TransactionEnded> ending(
            PartitionFixture node, int producer, int epoch, int number, boolean commits) {
        CompletableFuture<TransactionEnded> answer = new CompletableFuture<>();
        node.partition.tell(new EndTransaction(
                new TransactionMarker(producer, (short) epoch, number, commits),
                System.currentTimeMillis() + PartitionFixture.PATIENCE.toMillis(),
                answer::complete));
        return answer;
    }

    private static void end(PartitionFixture node, int producer, int epoch, int number, boolean commits) {
        assertThat(await(ending(node, producer, epoch, number, commits)).why()).isNull();
    }

    private static KnownProducer known(PartitionFixture node, int producer) {
        CompletableFuture<ProducersResult> answer = new CompletableFuture<>();
        node.partition.tell(new DescribeProducers(answer::complete));
        return await(answer).producers().stream()
                .filter(one -> one.producerId() == producer)
                .findAny()
                .orElseThrow();
    }

    @Test
    void aCoordinatorIsAskedOnceForEachTransactionAndOnlyItsProducerWaits() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            CompletableFuture<AppendResult> first = write(node, JOINING, 7, 0, 0);
            CompletableFuture<AppendResult> second = write(node, JOINING, 7, 0, 1);
            FakeCoordinators.Question question = node.coordinators.next();
            assertThat(question.transactionalId()).isEqualTo("payments");
            assertThat(question.request())
                    .isEqualTo(new AddPartitions(7, (short) 0, List.of(new TopicIdPartition(node.topicId, 0)), false));
            assertThat(appended(node.append(TestBatch.of("x").build(), Acks.ALL))
                            .baseOffset())
                    .isZero();
            assertThat(first).isNotDone();

            question.isIn(1);
            assertThat(appended(first).baseOffset()).isOne();
            assertThat(appended(second).baseOffset()).isEqualTo(2);
            assertThat(appended(write(node, JOINING, 7, 0, 2)).baseOffset()).isEqualTo(3);
            assertThat(node.coordinators.nobodyIsAsked()).isTrue();
            node.assertEveryBufferReleasedOnce();
        }
    }

    /** Else nobody would tell it of the end, were the coordinator to forget what it had only heard. */
    @Test
    void nothingOfATransactionIsWrittenBeforeItsCoordinatorHasThePartitionOnRecord() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            CompletableFuture<AppendResult> first = write(node, JOINING, 7, 0, 0);
            FakeCoordinators.Question question = node.coordinators.next();
            node.settle();
            assertThat(node.view().logEndOffset()).isZero();
            question.isIn(1);
            appended(first);
        }
    }

    @Test
    void whatTheCoordinatorRefusesIsRefusedInTheWordsOfTheProducersProtocol() {
        Map<ErrorCode, List<ErrorCode>> codes = Map.of(
                ErrorCode.INVALID_TXN_STATE, List.of(ErrorCode.INVALID_TXN_STATE, ErrorCode.TRANSACTION_ABORTABLE),
                ErrorCode.CONCURRENT_TRANSACTIONS,
                        List.of(ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_ENOUGH_REPLICAS),
                ErrorCode.NOT_COORDINATOR, List.of(ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_ENOUGH_REPLICAS),
                ErrorCode.PRODUCER_FENCED, List.of(ErrorCode.INVALID_PRODUCER_EPOCH, ErrorCode.INVALID_PRODUCER_EPOCH),
                ErrorCode.INVALID_PRODUCER_ID_MAPPING,
                        List.of(ErrorCode.INVALID_PRODUCER_ID_MAPPING, ErrorCode.INVALID_PRODUCER_ID_MAPPING));
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            codes.forEach((said, told) -> {
                CompletableFuture<AppendResult> classic = write(node, CLASSIC, 7, 0, 0);
                FakeCoordinators.Question question = node.coordinators.next();
                assertThat(question.request().onlyCheck()).isTrue();
                question.isRefused(said);
                refused(classic, told.get(0));
                CompletableFuture<AppendResult> joining = write(node, JOINING, 7, 0, 0);
                node.coordinators.next().isRefused(said);
                refused(joining, told.get(1));
            });
            assertThat(node.view().logEndOffset()).isZero();
            node.assertEveryBufferReleasedOnce();
        }
    }

    /** The fixture lets ten wait. */
    @Test
    void aCoordinatorThatDoesNotAnswerHoldsUpNobodyElse() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            List<CompletableFuture<AppendResult>> waiting = new ArrayList<>();
            for (int sequence = 0; sequence < 10; sequence++) waiting.add(write(node, JOINING, 7, 0, sequence));
            refused(write(node, JOINING, 7, 0, 10), ErrorCode.NOT_ENOUGH_REPLICAS);
            refused(write(node, JOINING, 8, 0, 0), ErrorCode.NOT_ENOUGH_REPLICAS);
            appended(node.append(TestBatch.of("x").build(), Acks.ALL));
            node.coordinators.next().isIn(1);
            for (int i = 0; i < 10; i++)
                assertThat(appended(waiting.get(i)).baseOffset()).isEqualTo(1 + i);
            node.assertEveryBufferReleasedOnce();
        }
    }

    @Test
    void aTransactionalBatchWithoutATransactionalIdIsRefused() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            refused(write(node, null, 7, 0, 0), ErrorCode.INVALID_RECORD);
            assertThat(node.coordinators.nobodyIsAsked()).isTrue();
        }
    }

    /** It would hold up committed readers for ever, or come to light with the next transaction. */
    @Test
    void aBatchThatIsCheckedWhileItsTransactionEndsIsNotWrittenUnderTheNextOne() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            CompletableFuture<AppendResult> late = write(node, CLASSIC, 7, 0, 0);
            FakeCoordinators.Question first = node.coordinators.next();
            end(node, 7, 0, 1, false);
            refused(late, ErrorCode.INVALID_TXN_STATE);

            CompletableFuture<AppendResult> next = write(node, CLASSIC, 7, 0, 0);
            FakeCoordinators.Question second = node.coordinators.next();
            first.isIn(1);
            node.settle();
            assertThat(next).isNotDone();
            second.isIn(2);
            assertThat(appended(next).baseOffset()).isOne();
            node.assertEveryBufferReleasedOnce();
        }
    }

    /** Its coordinator was asked before the end, and is heard behind it. */
    @Test
    void anAnswerThatIsOlderThanTheMarkerCountsForNothing() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            end(node, 7, 0, 1, false);
            CompletableFuture<AppendResult> late = write(node, CLASSIC, 7, 0, 0);
            node.coordinators.next().isIn(1);
            refused(late, ErrorCode.INVALID_TXN_STATE);
            assertThat(node.view().lastStableOffset()).isOne();
        }
    }

    /** A client is told the outcome before all partitions are, and goes on at once. */
    @Test
    void theNextTransactionsBatchMayComeBeforeTheMarkerOfTheFormer() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            begin(node, JOINING, 7, 0, 1);
            CompletableFuture<AppendResult> next = write(node, JOINING, 7, 1, 0);
            FakeCoordinators.Question question = node.coordinators.next();
            end(node, 7, 1, 1, true);
            question.isIn(2);
            assertThat(appended(next).baseOffset()).isEqualTo(2);
            assertThat(node.view().lastStableOffset()).isEqualTo(2);
        }
    }

    /** All replicas lost power, and the marker with it, which the coordinator will not send again. */
    @Test
    void aTransactionWhoseMarkerWasLostIsAbortedWhenItsProducerGoesOn() throws IOException {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            begin(node, JOINING, 7, 0, 1);
            begin(node, JOINING, 7, 3, 4);
            assertThat(node.view().log().abortedTransactions(0, 2)).containsExactly(new AbortedTransaction(7, 0, 1));
            assertThat(node.view().lastStableOffset()).isEqualTo(2);
        }
    }

    /** The answer to the first may have been lost. */
    @Test
    void aMarkerThatComesAgainIsAnsweredAsDoneAndNotWritten() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            begin(node, CLASSIC, 7, 0, 1);
            end(node, 7, 0, 1, true);
            end(node, 7, 0, 1, true);
            assertThat(node.view().logEndOffset()).isEqualTo(2);
        }
    }

    @Test
    void aLateMarkerDoesNotEndTheNextTransactionThoughItHasTheSameEpoch() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            begin(node, CLASSIC, 7, 0, 1);
            end(node, 7, 0, 1, true);
            CompletableFuture<AppendResult> next = write(node, CLASSIC, 7, 0, 1);
            node.coordinators.next().isIn(2);
            appended(next);
            end(node, 7, 0, 1, true);
            assertThat(known(node, 7).transactionFirstOffset()).isEqualTo(2);
            assertThat(known(node, 7).coordinatorEpoch()).isOne();
            end(node, 7, 0, 2, true);
            assertThat(known(node, 7).transactionFirstOffset()).isEqualTo(-1);
        }
    }

    @Test
    void aTransactionThatNobodyEndsIsEndedByForceUnlessItIsOfALaterEpoch() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            begin(node, CLASSIC, 7, 3, 4);
            assertThat(await(ending(node, 7, 2, TransactionNumber.NONE, false)).why())
                    .extracting(Refusal::code)
                    .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
            end(node, 7, 3, TransactionNumber.NONE, false);
            end(node, 7, 3, TransactionNumber.NONE, false);
            assertThat(node.view().logEndOffset()).isEqualTo(2);
            assertThat(node.view().lastStableOffset()).isEqualTo(2);
        }
    }

    @Test
    void committedReadersWaitForTheEndAndAreToldWhatToLeaveOut() throws IOException {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            appended(node.append(TestBatch.of("x").build(), Acks.ALL));
            begin(node, JOINING, 7, 0, 1);
            CompletableFuture<Boolean> any = node.awaitRecords(1, 2, 1);
            CompletableFuture<Boolean> committed = awaitCommitted(node, 1);
            appended(node.append(TestBatch.of("y").build(), Acks.ALL));
            await(any);
            node.settle();
            assertThat(committed).isNotDone();
            assertThat(node.view().lastStableOffset()).isOne();
            assertThat(node.view().highWatermark()).isEqualTo(3);

            end(node, 7, 1, 1, false);
            await(committed);
            assertThat(node.view().lastStableOffset()).isEqualTo(4);
            assertThat(node.view().log().abortedTransactions(0, 4)).containsExactly(new AbortedTransaction(7, 1, 3));
        }
    }

    private static CompletableFuture<Boolean> awaitCommitted(PartitionFixture node, long seenLastStableOffset) {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        PendingFetch fetch = new PendingFetch(1, () -> ready.complete(true));
        node.partition.tell(new PartitionCommand.AwaitCommitted(fetch, seenLastStableOffset, 1));
        return ready;
    }

    /** Were its leader lost, the next one might find no marker, and write the opposite. */
    @Test
    void theOutcomeCountsWhenEveryInSyncReplicaHasItsMarker() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE)) {
            List<Integer> both = List.of(PartitionFixture.NODE, PartitionFixture.OTHER_NODE);
            node.assign(new PartitionImage(PartitionFixture.NODE, 1, 1, both, both), Map.of());
            CompletableFuture<AppendResult> first = write(node, JOINING, 7, 0, 0);
            node.coordinators.next().isIn(1);
            node.awaitView(view -> view.logEndOffset() == 1);
            fetched(node, 1);
            appended(first);

            CompletableFuture<TransactionEnded> ended = ending(node, 7, 1, 1, true);
            CompletableFuture<TransactionEnded> again = ending(node, 7, 1, 1, true);
            node.awaitView(view -> view.logEndOffset() == 2);
            node.settle();
            assertThat(node.view().lastStableOffset()).isZero();
            assertThat(ended).isNotDone();
            assertThat(again).isNotDone();
            fetched(node, 2);
            assertThat(await(ended).why()).isNull();
            assertThat(await(again).why()).isNull();
            assertThat(node.view().lastStableOffset()).isEqualTo(2);
        }
    }

    private static void fetched(PartitionFixture node, long offset) {
        node.partition.tell(new PartitionCommand.FollowerFetched(PartitionFixture.OTHER_NODE, 5, 1, offset, 0));
    }

    @Test
    void retentionTakesNothingThatIsUndecided() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            ActorRef<LogHousekeeping.Tick> housekeeping =
                    node.kit.spawn(LogHousekeeping.create(node.context), Partition.dispatcher());
            begin(node, JOINING, 7, 0, 1);
            node.assign(PartitionFixture.image(PartitionFixture.NODE, 1, 2), Map.of("retention.ms", "1"));
            housekeeping.tell(LogHousekeeping.Tick.RETENTION);
            housekeeping.tell(LogHousekeeping.Tick.CHECKPOINT);
            node.awaitThat(() -> assertThat(node.logs.checkpoints).hasValue(1));
            node.settle();
            assertThat(node.view().logStartOffset()).isZero();
            end(node, 7, 1, 1, true);
            node.awaitThat(() -> {
                housekeeping.tell(LogHousekeeping.Tick.RETENTION);
                assertThat(node.view().logStartOffset()).isEqualTo(2);
            });
        }
    }

    @Test
    void anOpenTransactionGoesOnAfterARestart() {
        TopicId topic = TopicId.random();
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE, topic).leading()) {
            begin(node, CLASSIC, 7, 0, 1);
        }
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE, topic).leading()) {
            assertThat(node.view().lastStableOffset()).isZero();
            appended(write(node, CLASSIC, 7, 0, 1));
            assertThat(node.coordinators.nobodyIsAsked()).isTrue();
            end(node, 7, 0, 1, true);
            assertThat(node.view().lastStableOffset()).isEqualTo(3);
        }
    }

    @Test
    void whoWaitsForACoordinatorIsToldWhenThePartitionIsLedElsewhere() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            CompletableFuture<AppendResult> first = write(node, JOINING, 7, 0, 0);
            CompletableFuture<AppendResult> second = write(node, JOINING, 7, 0, 1);
            FakeCoordinators.Question question = node.coordinators.next();
            node.assign(PartitionFixture.image(PartitionFixture.OTHER_NODE, 2, 2), Map.of());
            refused(first, ErrorCode.NOT_LEADER_OR_FOLLOWER);
            refused(second, ErrorCode.NOT_LEADER_OR_FOLLOWER);
            question.isIn(1);
            assertThat(await(ending(node, 7, 0, 1, true)).why())
                    .extracting(Refusal::code)
                    .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            node.assertEveryBufferReleasedOnce();
        }
    }
}
