package akkord.protocol.door.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.FaultyNode.FaultyPartition;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.TransactionEnded;
import akkord.protocol.partition.PartitionView.Role;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who looks after transactions sees those there are, and can end what hangs. */
class TransactionAdministrationTest {

    private static final long HOUR_MILLIS = 3_600_000;

    private final ScriptedCoordinators coordinators = new ScriptedCoordinators();
    private final FaultyNode node = new FaultyNode(3);
    private final EmbeddedConnection client;

    TransactionAdministrationTest() {
        node.transactions = coordinators;
        node.names = TransactionAdministrationTest::beginning;
        client = new EmbeddedConnection(node.table());
    }

    private static Predicate<String> beginning(String expression) {
        if (expression.equals("("))
            throw new RefusedException(ErrorCode.INVALID_REGULAR_EXPRESSION, "something is not closed");
        return name -> name.startsWith(expression);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private <R extends ApiMessage> R ask(ApiKeys key, int version, ApiMessage request, R response) {
        client.receive(EmbeddedConnection.request(key, version, 1, request));
        return client.answer(key, version, response);
    }

    private List<TransactionState> describe(String... ids) {
        return ask(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        0,
                        new DescribeTransactionsRequestData().setTransactionalIds(List.of(ids)),
                        new DescribeTransactionsResponseData())
                .transactionStates();
    }

    @Test
    void aTransactionIsDescribedWithThePartitionsThereAre() {
        List<TopicIdPartition> partitions = List.of(
                new TopicIdPartition(FaultyNode.ID, 1),
                new TopicIdPartition(new TopicId(9, 9), 0),
                new TopicIdPartition(FaultyNode.ID, 0));
        coordinators.answer = command -> new TransactionReply.Described(
                TransactionPhase.PREPARE_ABORT, 7, (short) 3, 5000, 99, partitions, List.of("readers"));
        assertThat(describe("payments")).singleElement().satisfies(state -> {
            assertThat(state.errorCode()).isZero();
            assertThat(state.transactionalId()).isEqualTo("payments");
            assertThat(state.transactionState()).isEqualTo("PrepareAbort");
            assertThat(state.producerId()).isEqualTo(7);
            assertThat(state.producerEpoch()).isEqualTo((short) 3);
            assertThat(state.transactionTimeoutMs()).isEqualTo(5000);
            assertThat(state.transactionStartTimeMs()).isEqualTo(99);
            assertThat(state.topics()).hasSize(1);
            assertThat(state.topics().find(FaultyNode.TOPIC).partitions()).containsExactly(1, 0);
        });
    }

    @Test
    void whatIsNotThereIsNotDescribed() {
        coordinators.answer = command ->
                new TransactionReply.Described(TransactionPhase.DEAD, -1, (short) -1, 0, -1, List.of(), List.of());
        assertThat(describe("nobody", ""))
                .extracting(state -> Errors.forCode(state.errorCode()))
                .containsExactly(Errors.TRANSACTIONAL_ID_NOT_FOUND, Errors.INVALID_REQUEST);
        coordinators.isAway = true;
        assertThat(describe("payments").get(0).errorCode()).isEqualTo(Errors.NOT_COORDINATOR.code());
    }

    private ListTransactionsResponseData list(int version, Consumer<ListTransactionsRequestData> filters) {
        ListTransactionsRequestData request = new ListTransactionsRequestData();
        filters.accept(request);
        return ask(ApiKeys.LIST_TRANSACTIONS, version, request, new ListTransactionsResponseData());
    }

    private List<String> listed(int version, Consumer<ListTransactionsRequestData> filters) {
        ListTransactionsResponseData answer = list(version, filters);
        assertThat(answer.errorCode()).isZero();
        return answer.transactionStates().stream()
                .map(state -> state.transactionalId() + " " + state.producerId() + " " + state.transactionState())
                .toList();
    }

    private void thereAreSome() {
        long now = System.currentTimeMillis();
        coordinators.here.addAll(List.of(
                new TransactionListing("long", TransactionPhase.ONGOING, 1, now - HOUR_MILLIS),
                new TransactionListing("short", TransactionPhase.ONGOING, 2, now + HOUR_MILLIS),
                new TransactionListing("idle", TransactionPhase.EMPTY, 3, -1),
                new TransactionListing("gone", TransactionPhase.DEAD, 4, -1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theTransactionsOfANodeAreListedByStateAndProducer(int version) {
        thereAreSome();
        assertThat(listed(version, all -> {})).containsExactly("long 1 Ongoing", "short 2 Ongoing", "idle 3 Empty");
        assertThat(listed(version, some -> some.setProducerIdFilters(List.of(2L, 4L))))
                .containsExactly("short 2 Ongoing");
        List<String> states = List.of("Empty", "Odd", "Dead", "PrepareEpochFence", "Odd");
        assertThat(listed(version, some -> some.setStateFilters(states))).containsExactly("idle 3 Empty");
        assertThat(list(version, some -> some.setStateFilters(states)).unknownStateFilters())
                .containsExactly("Odd");
    }

    @Test
    void theTransactionsOfANodeAreListedByTimeAndName() {
        thereAreSome();
        assertThat(listed(1, some -> some.setDurationFilter(HOUR_MILLIS / 2))).containsExactly("long 1 Ongoing");
        assertThat(listed(1, some -> some.setDurationFilter(0))).containsExactly("long 1 Ongoing");
        assertThat(listed(2, some -> some.setTransactionalIdPattern("sh"))).containsExactly("short 2 Ongoing");
        assertThat(listed(2, some -> some.setTransactionalIdPattern(""))).hasSize(3);
        assertThat(list(2, some -> some.setTransactionalIdPattern("(")).errorCode())
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
    }

    @Test
    void aListThatIsNotThereYetIsAskedForAgain() {
        coordinators.isAway = true;
        assertThat(list(2, all -> {}).errorCode()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    }

    private static WritableTxnMarkerTopic topic(String name, Integer... partitions) {
        return new WritableTxnMarkerTopic().setName(name).setPartitionIndexes(List.of(partitions));
    }

    private static WriteTxnMarkersRequestData markers(WritableTxnMarkerTopic... topics) {
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker()
                        .setProducerId(7)
                        .setProducerEpoch((short) 3)
                        .setCoordinatorEpoch(12)
                        .setTransactionResult(false)
                        .setTopics(List.of(topics))));
    }

    private List<Errors> written(int version) {
        return client.answer(ApiKeys.WRITE_TXN_MARKERS, version, new WriteTxnMarkersResponseData()).markers().stream()
                .flatMap(marker -> marker.topics().stream())
                .flatMap(each -> each.partitions().stream())
                .map(WritableTxnMarkerPartitionResult::errorCode)
                .map(Errors::forCode)
                .toList();
    }

    /** It is answered when every partition has answered. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aHangingTransactionIsEndedByForce(int version) {
        FaultyPartition other = node.partitions.get(1);
        other.role = Role.FOLLOWER;
        WriteTxnMarkersRequestData request = markers(topic(FaultyNode.TOPIC, 0, 1, 9), topic("unknown", 0));
        client.receive(EmbeddedConnection.request(ApiKeys.WRITE_TXN_MARKERS, version, 1, request));
        assertThat(client.hasAnswer()).isFalse();
        EndTransaction end = (EndTransaction) node.partitions.get(0).inbox.receiveMessage();
        assertThat(end.marker()).isEqualTo(new TransactionMarker(7, (short) 3, TransactionNumber.NONE, false));
        end.replyTo().send(new TransactionEnded(null));
        client.runTasks();
        assertThat(written(version))
                .containsExactly(
                        Errors.NONE,
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @ParameterizedTest
    @CsvSource({"PRODUCER_FENCED, INVALID_PRODUCER_EPOCH", "REQUEST_TIMED_OUT, REQUEST_TIMED_OUT"})
    void whoCannotEndItIsToldWhy(ErrorCode said, Errors told) {
        client.receive(
                EmbeddedConnection.request(ApiKeys.WRITE_TXN_MARKERS, 1, 1, markers(topic(FaultyNode.TOPIC, 0))));
        EndTransaction end = (EndTransaction) node.partitions.get(0).inbox.receiveMessage();
        end.replyTo().send(new TransactionEnded(new Refusal(said, "because")));
        client.runTasks();
        assertThat(written(1)).containsExactly(told);
    }
}
