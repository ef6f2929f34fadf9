package akkord.protocol.door.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.AbortTransactionResponse;
import akkord.protocol.grpc.v1.Acks;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AddPartitionsResponse;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigResponse;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionResponse;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsResponse;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionResponse;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicResponse;
import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.DescribeTransactionResponse;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.ForceAbortResponse;
import akkord.protocol.grpc.v1.ListTransactionsRequest;
import akkord.protocol.grpc.v1.ListTransactionsResponse;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.RecordPosition;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionSummary;
import akkord.protocol.transaction.TransactionPhase;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.Status.Code;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TransactionCallsTest extends DoorCalls {

    private static Transaction begin(String id) {
        return door.call(
                        "akkord.v1.Transactions/Begin",
                        BeginTransactionRequest.newBuilder()
                                .setTransactionalId(id)
                                .build(),
                        BeginTransactionResponse.getDefaultInstance())
                .getTransaction();
    }

    private static Status refusedBegin(BeginTransactionRequest.Builder request) {
        return door.refusal(
                "akkord.v1.Transactions/Begin", request.build(), BeginTransactionResponse.getDefaultInstance());
    }

    private static Transaction commit(Transaction transaction) {
        return door.call(
                        "akkord.v1.Transactions/Commit",
                        CommitTransactionRequest.newBuilder()
                                .setTransaction(transaction)
                                .build(),
                        CommitTransactionResponse.getDefaultInstance())
                .getNext();
    }

    private static Status refusedCommit(Transaction transaction) {
        return door.refusal(
                "akkord.v1.Transactions/Commit",
                CommitTransactionRequest.newBuilder()
                        .setTransaction(transaction)
                        .build(),
                CommitTransactionResponse.getDefaultInstance());
    }

    private static ProduceRequest in(Transaction transaction, String topic, String value) {
        return one(topic, value).toBuilder().setTransaction(transaction).build();
    }

    private static MemoryPartition log(String topic) {
        return door.node.partition(topic, 0);
    }

    @Test
    void aTransactionsBatchesFollowEachOtherAndTheNextOnesBeginAnew() {
        create("numbered", 1);
        Transaction first = begin("writer");

        ProduceResponse one = produce(in(first, "numbered", "a"));
        ProduceResponse two = produce(in(one.getTransaction(), "numbered", "b"));
        Transaction next = commit(two.getTransaction());
        produce(in(next, "numbered", "c"));

        assertNumbered(log("numbered").batch(0), 0, 0);
        assertNumbered(log("numbered").batch(1), 0, 1);
        assertNumbered(log("numbered").batch(2), 1, 0);
    }

    private static void assertNumbered(ByteBuffer batch, int epoch, int sequence) {
        assertThat(RecordBatch.isTransactional(batch, 0)).isTrue();
        assertThat(RecordBatch.isCrcValid(batch, 0)).isTrue();
        assertThat(RecordBatch.producerEpoch(batch, 0)).isEqualTo((short) epoch);
        assertThat(RecordBatch.baseSequence(batch, 0)).isEqualTo(sequence);
    }

    @Test
    void aRequestWhoseAnswerWasLostIsWrittenOnce() {
        create("once", 3);
        Transaction transaction = begin("forgetful");
        ProduceRequest request = one("once", "keyless").toBuilder()
                .addRecords(record("k1", "a"))
                .addRecords(record("k2", "b"))
                .addRecords(record("k3", "c"))
                .setTransaction(transaction)
                .build();

        ProduceResponse first = produce(request);
        ProduceResponse again = produce(request);

        assertThat(again.getPositionsList())
                .usingRecursiveComparison()
                .ignoringFields("timestampMs_")
                .isEqualTo(first.getPositionsList());
        assertThat(again.getTransaction()).isEqualTo(first.getTransaction());
        int batches = 0;
        for (int partition = 0; partition < 3; partition++)
            batches += door.node.partition("once", partition).batchCount();
        assertThat(batches).isEqualTo((int) first.getPositionsList().stream()
                .map(position -> position.getPartition())
                .distinct()
                .count());
    }

    @Test
    void soIsOneThatComesAgainWhenItsTopicHasMorePartitions() {
        create("grown", 2);
        Transaction transaction = produce(in(begin("grower"), "grown", "first")).getTransaction();
        ProduceRequest.Builder keyed =
                ProduceRequest.newBuilder().setTopic("grown").setTransaction(transaction);
        for (int i = 0; i < 20; i++) keyed.addRecords(record("k" + i, "v"));
        ProduceResponse written = produce(keyed.build());
        door.call(
                "akkord.v1.Topics/AddPartitions",
                AddPartitionsRequest.newBuilder().setName("grown").setTotal(7).build(),
                AddPartitionsResponse.getDefaultInstance());

        assertThat(produce(keyed.build()).getPositionsList())
                .extracting(RecordPosition::getPartition, RecordPosition::getOffset)
                .isEqualTo(written.getPositionsList().stream()
                        .map(each -> tuple(each.getPartition(), each.getOffset()))
                        .toList());
    }

    @Test
    void soIsTheFirstOneAndTheNextTransactionUsesTheNewPartitions() {
        Transaction transaction = begin("early");
        create("grown-early", 2);
        ProduceRequest.Builder keyed =
                ProduceRequest.newBuilder().setTopic("grown-early").setTransaction(transaction);
        for (int i = 0; i < 20; i++) keyed.addRecords(record("k" + i, "v"));
        ProduceResponse lost = produce(keyed.build());
        door.call(
                "akkord.v1.Topics/AddPartitions",
                AddPartitionsRequest.newBuilder()
                        .setName("grown-early")
                        .setTotal(7)
                        .build(),
                AddPartitionsResponse.getDefaultInstance());

        ProduceResponse retried = produce(keyed.build());

        assertThat(retried.getTransaction()).isEqualTo(lost.getTransaction());
        for (int added = 2; added < 7; added++)
            assertThat(door.node.partition("grown-early", added).batchCount()).isZero();
        assertThat(produce(keyed.setTransaction(commit(retried.getTransaction()))
                                .build())
                        .getPositionsList())
                .anyMatch(position -> position.getPartition() >= 2);
    }

    @Test
    void soIsOneThatComesAgainLongAfterwards() {
        create("late", 1);
        ProduceRequest first = in(begin("belated"), "late", "0");
        Transaction transaction = produce(first).getTransaction();
        for (int i = 1; i < 12; i++)
            transaction = produce(in(transaction, "late", "" + i)).getTransaction();

        ProduceResponse again = produce(first);

        assertThat(again.hasError()).isFalse();
        assertThat(again.getPositions(0).getOffset()).as("where is not known").isEqualTo(-1);
        assertThat(log("late").batchCount()).isEqualTo(12);
    }

    @Test
    void twoRequestsAtOnePlaceAreNotTakenForOne() {
        create("forked", 1);
        Transaction transaction = begin("hasty");
        produce(in(transaction, "forked", "first"));

        assertRefused(
                refusedProduce(in(transaction, "forked", "second")), Code.INVALID_ARGUMENT, "as the answer to the one");
        assertThat(log("forked").batchCount()).isOne();
    }

    @Test
    void requestsOfAStreamFollowEachOther() throws Exception {
        create("streamed", 1);
        Transaction transaction = begin("streaming");
        RunningDoor.Stream<ProduceRequest, ProduceResponse> stream = stream();

        for (String value : new String[] {"a", "b", "c"}) stream.send(in(transaction, "streamed", value));
        stream.next();
        Transaction behindTwo = stream.next().getTransaction();
        assertThat(stream.next().hasError()).isFalse();
        stream.halfClose();

        // as if the third answer had been lost
        produce(in(behindTwo, "streamed", "c"));
        assertThat(log("streamed").batchCount()).isEqualTo(3);
    }

    private static RunningDoor.Stream<ProduceRequest, ProduceResponse> stream() {
        return door.stream(
                "akkord.v1.Producer/ProduceStream",
                ProduceRequest.getDefaultInstance(),
                ProduceResponse.getDefaultInstance());
    }

    @Test
    void behindARefusedRequestNothingOfTheTransactionIsWrittenOnItsStream() throws Exception {
        create("broken", 1);
        Transaction transaction = begin("stumbling");
        RunningDoor.Stream<ProduceRequest, ProduceResponse> stream = stream();

        stream.send(in(transaction, "broken", "a"));
        Transaction behindOne = stream.next().getTransaction();
        stream.send(in(transaction, "broken", "x".repeat(2 << 20)));
        stream.send(in(transaction, "broken", "c"));
        stream.send(one("broken", "outside"));

        assertThat(stream.next().getError().getReason()).isEqualTo("MESSAGE_TOO_LARGE");
        assertThat(stream.next().getError().getMessage()).contains("before this one was refused");
        assertThat(stream.next().hasError()).isFalse();
        stream.halfClose();
        assertThat(produce(in(behindOne, "broken", "c")).getPositions(0).getOffset())
                .isEqualTo(2);
    }

    @Test
    void behindOneThatIsToBeSentAgainAllAre() throws Exception {
        create("passing", 1);
        Transaction transaction = begin("persistent");
        log("passing").refuseAppends = new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another leads now");
        RunningDoor.Stream<ProduceRequest, ProduceResponse> stream = stream();

        stream.send(in(transaction, "passing", "a").toBuilder().setTimeoutMs(1).build());
        assertThat(stream.next().getError().getCode()).isEqualTo(Code.UNAVAILABLE.value());
        log("passing").refuseAppends = null;
        stream.send(in(transaction, "passing", "b"));

        assertThat(stream.next().getError().getCode()).isEqualTo(Code.UNAVAILABLE.value());
        assertThat(log("passing").batchCount()).isZero();
        stream.halfClose();
    }

    @Test
    void aLeaderThatChangesIsWaitedFor() throws Exception {
        create("moving", 1);
        Transaction transaction = begin("patient");
        log("moving").refuseAppends = new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another leads now");
        RunningDoor.Stream<ProduceRequest, ProduceResponse> stream = stream();
        stream.send(in(transaction, "moving", "a")).send(in(transaction, "moving", "b"));
        await(() -> log("moving").refused.get() > 2);

        log("moving").refuseAppends = null;

        assertThat(stream.next().getPositions(0).getOffset()).isZero();
        assertThat(stream.next().getPositions(0).getOffset()).isEqualTo(1);
    }

    /** What does not fit one batch may be there in part. */
    @Test
    void aLeaderThatIsLostInTheMiddleOfARequestDoesNotEndTheTransaction() {
        create("halved", 1);
        log("halved").keepsOneBatch = true;
        ProduceRequest request = in(begin("large"), "halved", "x".repeat(700_000)).toBuilder()
                .addRecords(record("k", "y".repeat(700_000)))
                .build();

        ProduceResponse written = produce(request);

        assertThat(written.hasError()).isFalse();
        assertThat(log("halved").batchCount()).isEqualTo(2);
        assertNumbered(log("halved").batch(1), 0, 1);
    }

    @Test
    void aCommitIsRepeatedAndFencedWritersAreRefused() {
        create("fenced", 1);
        Transaction transaction = produce(in(begin("mine"), "fenced", "a")).getTransaction();

        assertThat(commit(transaction)).isEqualTo(commit(transaction));
        Transaction others = begin("mine");
        assertRefused(refusedCommit(transaction), Code.FAILED_PRECONDITION, "somebody else");
        assertThat(door.call(
                                "akkord.v1.Transactions/Abort",
                                AbortTransactionRequest.newBuilder()
                                        .setTransaction(others)
                                        .build(),
                                AbortTransactionResponse.getDefaultInstance())
                        .hasNext())
                .isTrue();
    }

    @Test
    void aWriterWhoseLastTransactionIsBeingEndedWaits() {
        door.node.transactions.busy.set(3);
        assertThat(begin("waiting").getTransactionalId()).isEqualTo("waiting");
    }

    /** A group asks the coordinator of the transaction first, which answers when the one before has ended everywhere. */
    @Test
    void offsetsMayWaitForTheEndOfTheLastTransaction() {
        create("read", 1);
        CommitTransactionOffsetsRequest commit = CommitTransactionOffsetsRequest.newBuilder()
                .setTransaction(begin("reader"))
                .setGroup("readers")
                .addPositions(Position.newBuilder().setTopic("read"))
                .build();

        Status refused = door.refusal(
                "akkord.v1.Transactions/CommitOffsets", commit, CommitTransactionOffsetsResponse.getDefaultInstance());

        assertRefused(refused, Code.UNAVAILABLE, "nobody coordinates");
        assertThat(door.node.groups.patience).isEqualTo(Duration.ofSeconds(20));
    }

    @Test
    void whatIsNoTransactionIsRefusedWithASentence() {
        create("guarded", 2);
        Transaction transaction = begin("guard");

        assertRefused(refusedBegin(BeginTransactionRequest.newBuilder()), Code.INVALID_ARGUMENT, "transactional id");
        assertRefused(
                refusedBegin(BeginTransactionRequest.newBuilder()
                        .setTransactionalId("long")
                        .setTimeoutMs(-1)),
                Code.INVALID_ARGUMENT,
                "900000 ms at most");
        Transaction named = Transaction.newBuilder().setTransactionalId("guard").build();
        assertRefused(refusedProduce(in(named, "guarded", "a")), Code.INVALID_ARGUMENT, "Begin");
        Transaction garbled =
                named.toBuilder().setState(ByteString.copyFromUtf8("garbled")).build();
        assertRefused(refusedCommit(garbled), Code.INVALID_ARGUMENT, "Begin");
        assertRefused(
                refusedProduce(in(transaction, "guarded", "a").toBuilder()
                        .setAcks(Acks.ACKS_LEADER)
                        .build()),
                Code.INVALID_ARGUMENT,
                "ACKS_ALL");
        for (int number : new int[] {-1, 2, Integer.MAX_VALUE})
            assertRefused(
                    refusedProduce(in(transaction, "guarded", "a").toBuilder()
                            .setPartition(number)
                            .build()),
                    Code.NOT_FOUND,
                    "it has 2");
    }

    @Test
    void aRetryKeepsItsPartitionsWhenTheRoutingRuleChangesAndTheNextTransactionUsesTheNewRule() {
        create("rerouted", 3, "akkord.routing.by", "round-robin");
        ProduceRequest.Builder request =
                ProduceRequest.newBuilder().setTopic("rerouted").setTransaction(begin("router"));
        for (int i = 0; i < 6; i++) request.addRecords(record("same", "v"));
        ProduceResponse lost = produce(request.build());
        assertThat(lost.getPositionsList())
                .extracting(RecordPosition::getPartition)
                .contains(0, 1, 2);
        routeAllTo("rerouted", 2);

        ProduceResponse retried = produce(request.build());

        assertThat(retried.getPositionsList())
                .extracting(RecordPosition::getPartition, RecordPosition::getOffset)
                .isEqualTo(lost.getPositionsList().stream()
                        .map(each -> tuple(each.getPartition(), each.getOffset()))
                        .toList());
        request.setTransaction(commit(retried.getTransaction()));
        assertThat(produce(request.build()).getPositionsList())
                .extracting(RecordPosition::getPartition)
                .containsOnly(2);
    }

    @Test
    void aTransactionThatIsOlderThanTheKeptRoutingRulesMustAbort() {
        create("restless", 5);
        ProduceRequest request = in(begin("outdated"), "restless", "a");
        for (int partition = 0; partition < 4; partition++) routeAllTo("restless", partition);
        produce(request);
        routeAllTo("restless", 4);

        assertRefused(refusedProduce(request), Code.FAILED_PRECONDITION, "has changed too often");
    }

    private static void routeAllTo(String topic, int partition) {
        door.call(
                "akkord.v1.Topics/AlterConfig",
                AlterTopicConfigRequest.newBuilder()
                        .setName(topic)
                        .putSet("akkord.routing.by", "key")
                        .putSet("akkord.routing.values", "*:" + partition)
                        .build(),
                AlterTopicConfigResponse.getDefaultInstance());
    }

    @Test
    void aTopicThatIsMadeAnewEndsWhatHasWrittenToIt() {
        create("anew", 1);
        Transaction transaction = produce(in(begin("old"), "anew", "a")).getTransaction();
        door.call(
                "akkord.v1.Topics/Delete",
                DeleteTopicRequest.newBuilder().setName("anew").build(),
                DeleteTopicResponse.getDefaultInstance());
        create("anew", 1);

        assertRefused(refusedProduce(in(transaction, "anew", "b")), Code.FAILED_PRECONDITION, "made anew");
    }

    @Test
    void transactionsAreListedDescribedAndEndedByForce() {
        door.node.transactions.known.put("slow", MemoryTransactions.described(TransactionPhase.ONGOING, 7, 3, 60_000));

        assertThat(door.call(
                                "akkord.v1.Transactions/List",
                                ListTransactionsRequest.getDefaultInstance(),
                                ListTransactionsResponse.getDefaultInstance())
                        .getTransactionsList())
                .contains(TransactionSummary.newBuilder()
                        .setTransactionalId("slow")
                        .setState("Ongoing")
                        .setProducerId(7)
                        .setStartedMs(1)
                        .build());
        DescribeTransactionResponse described = door.call(
                "akkord.v1.Transactions/Describe",
                DescribeTransactionRequest.newBuilder()
                        .setTransactionalId("slow")
                        .build(),
                DescribeTransactionResponse.getDefaultInstance());
        assertThat(described.getEpoch()).isEqualTo(3);
        assertThat(described.getGroupsList()).containsExactly("g");
        ForceAbortRequest.Builder abort = ForceAbortRequest.newBuilder();
        door.call(
                "akkord.v1.Transactions/ForceAbort",
                abort.setTransactionalId("slow").build(),
                ForceAbortResponse.getDefaultInstance());
        assertThat(door.node.transactions.known.get("slow").epoch()).isEqualTo((short) 4);
        assertRefused(refusedAbort(abort), Code.FAILED_PRECONDITION, "not open, but Empty");
        assertRefused(refusedAbort(abort.setTransactionalId("none")), Code.NOT_FOUND, "\"none\"");
        assertRefused(refusedAbort(ForceAbortRequest.newBuilder()), Code.INVALID_ARGUMENT, "which transaction");
    }

    private static Status refusedAbort(ForceAbortRequest.Builder request) {
        return door.refusal(
                "akkord.v1.Transactions/ForceAbort", request.build(), ForceAbortResponse.getDefaultInstance());
    }
}
