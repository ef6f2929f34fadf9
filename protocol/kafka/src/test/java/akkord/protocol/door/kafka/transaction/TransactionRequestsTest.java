package akkord.protocol.door.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import akka.pattern.StatusReply;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import akkord.protocol.transaction.TransactionRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What producers ask the coordinators of their transactional ids comes there, and its answer back in their version's words. */
class TransactionRequestsTest {

    private static final String ID = "payments";
    private static final long PRODUCER = 7;
    private static final short EPOCH = 3;

    private final ScriptedCoordinators coordinators = new ScriptedCoordinators();
    private final FaultyNode node = new FaultyNode(3);
    private final EmbeddedConnection client;

    TransactionRequestsTest() {
        node.transactions = coordinators;
        client = new EmbeddedConnection(node.table());
    }

    @AfterEach
    void close() {
        client.close();
    }

    private <R extends ApiMessage> R ask(ApiKeys key, int version, ApiMessage request, R response) {
        client.receive(EmbeddedConnection.request(key, version, 1, request));
        return client.answer(key, version, response);
    }

    private static Refusal refusal(ErrorCode code) {
        return new Refusal(code, "because");
    }

    private void assertAskedNobody() {
        assertThat(coordinators.asked).isEmpty();
    }

    private InitProducerIdResponseData init(int version, String transactionalId, long producer, int epoch) {
        InitProducerIdRequestData request = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(5000);
        if (version >= 3) request.setProducerId(producer).setProducerEpoch((short) epoch);
        return ask(ApiKeys.INIT_PRODUCER_ID, version, request, new InitProducerIdResponseData());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void aProducerIsGivenTheIdAndEpochThatItsCoordinatorSays(int version) {
        coordinators.answer = command -> new TransactionReply.ProducerGiven(null, PRODUCER, EPOCH);
        InitProducerIdResponseData given = init(version, ID, 6, 2);
        assertThat(Errors.forCode(given.errorCode())).isEqualTo(Errors.NONE);
        assertThat(given.producerId()).isEqualTo(PRODUCER);
        assertThat(given.producerEpoch()).isEqualTo(EPOCH);
        TransactionRequest.InitProducer expected = version < 3
                ? new TransactionRequest.InitProducer(5000, TransactionRequest.InitProducer.UNKNOWN, (short) -1)
                : new TransactionRequest.InitProducer(5000, 6, (short) 2);
        assertThat(coordinators.asked).singleElement().satisfies(asked -> {
            assertThat(asked.transactionalId()).isEqualTo(ID);
            assertThat(((TransactionCommand.InitProducer) asked.command()).request())
                    .isEqualTo(expected);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "3, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
        "4, PRODUCER_FENCED, PRODUCER_FENCED",
        "0, INVALID_TRANSACTION_TIMEOUT, INVALID_TRANSACTION_TIMEOUT",
        "5, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS",
        "4, TRANSACTION_ABORTABLE, INVALID_TXN_STATE",
        "5, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE"
    })
    void aProducerThatGetsNoIdIsToldWhy(int version, ErrorCode said, Errors told) {
        coordinators.answer = command -> TransactionReply.ProducerGiven.refused(refusal(said));
        InitProducerIdResponseData refused = init(version, ID, -1, -1);
        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(told);
        assertThat(refused.producerId()).isEqualTo(-1);
        assertThat(refused.producerEpoch()).isEqualTo((short) -1);
    }

    @ParameterizedTest
    @CsvSource({"'', -1, -1", "payments, 5, -1", "payments, -1, 5", ", 5, -1"})
    void whatMakesNoSenseIsRefusedAtTheDoor(String transactionalId, long producer, int epoch) {
        assertThat(init(5, transactionalId, producer, epoch).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertAskedNobody();
    }

    /** Clients look for it anew, and ask again. */
    @Test
    void aCoordinatorThatDoesNotAnswerIsNoCoordinator() {
        coordinators.isAway = true;
        short gone = Errors.NOT_COORDINATOR.code();
        assertThat(init(5, ID, -1, -1).errorCode()).isEqualTo(gone);
        assertThat(end(5, true).errorCode()).isEqualTo(gone);
        assertThat(addGroup(4, ID).errorCode()).isEqualTo(gone);
        assertThat(errors(add(3, ID, 0).resultsByTopicV3AndBelow())).containsValue(Errors.NOT_COORDINATOR);
    }

    /** Older Java producers, 2.8 for one, end by any other error here, though they write outside of transactions. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 4, 5})
    void aProducerWithoutTransactionsAsksAgainWhenTheControllerIsLost(int version) {
        for (Throwable lost : List.of(
                new RefusedException(ErrorCode.NOT_CONTROLLER, "the controller was lost"),
                new TimeoutException("no controller"),
                new StatusReply.ErrorMessage("the node is not registered"))) {
            node.controllerAnswers = CompletableFuture.failedFuture(lost);
            try (EmbeddedConnection connection = new EmbeddedConnection(node.table())) {
                InitProducerIdRequestData request = new InitProducerIdRequestData().setTransactionalId(null);
                connection.receive(EmbeddedConnection.request(ApiKeys.INIT_PRODUCER_ID, version, 1, request));
                short told = connection
                        .answer(ApiKeys.INIT_PRODUCER_ID, version, new InitProducerIdResponseData())
                        .errorCode();
                assertThat(Errors.forCode(told)).as(lost.toString()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            }
        }
    }

    private EndTxnResponseData end(int version, boolean commits) {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(ID)
                .setProducerId(PRODUCER)
                .setProducerEpoch(EPOCH)
                .setCommitted(commits);
        return ask(ApiKeys.END_TXN, version, request, new EndTxnResponseData());
    }

    /** Those of version 5 go on in the epoch they are told; the others do not expect another one. */
    @ParameterizedTest
    @CsvSource({"0, true", "1, false", "2, true", "3, true", "4, false", "5, true", "5, false"})
    void aTransactionEndsAsItsProducerSays(int version, boolean commits) {
        coordinators.answer = command -> new TransactionReply.Ended(null, PRODUCER + 1, (short) 0);
        EndTxnResponseData ended = end(version, commits);
        assertThat(ended.errorCode()).isZero();
        assertThat(ended.producerId()).isEqualTo(version < 5 ? -1 : PRODUCER + 1);
        assertThat(ended.producerEpoch()).isEqualTo((short) (version < 5 ? -1 : 0));
        assertThat(((TransactionCommand.End) coordinators.asked.get(0).command()).request())
                .isEqualTo(new TransactionRequest.End(PRODUCER, EPOCH, commits, version >= 5));
    }

    @ParameterizedTest
    @CsvSource({
        "apache-kafka-java, 5, true, true",
        "apache-kafka-java, 5, false, false",
        "apache-kafka-java, 4, true, false",
        "kgo, 5, true, false"
    })
    void onlyTheJavaClientsCommitMustFindATransaction(
            String library, int version, boolean commits, boolean refusesEmpty) {
        var versions =
                new ApiVersionsRequestData().setClientSoftwareName(library).setClientSoftwareVersion("4.4.0");
        ask(ApiKeys.API_VERSIONS, 3, versions, new ApiVersionsResponseData());
        coordinators.answer = command -> new TransactionReply.Ended(null, PRODUCER, EPOCH);
        end(version, commits);
        assertThat(((TransactionCommand.End) coordinators.asked.get(0).command())
                        .request()
                        .refusesEmpty())
                .isEqualTo(refusesEmpty);
    }

    @ParameterizedTest
    @CsvSource({
        "1, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
        "2, PRODUCER_FENCED, PRODUCER_FENCED",
        "5, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING",
        "0, INVALID_TXN_STATE, INVALID_TXN_STATE",
        "3, TRANSACTION_ABORTABLE, INVALID_TXN_STATE"
    })
    void whoCannotEndATransactionIsToldWhy(int version, ErrorCode said, Errors told) {
        coordinators.answer = command -> command instanceof TransactionCommand.End
                ? TransactionReply.Ended.refused(refusal(said))
                : TransactionReply.Joined.refused(refusal(said));
        EndTxnResponseData refused = end(version, true);
        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(told);
        assertThat(refused.producerId()).isEqualTo(-1);
        assertThat(Errors.forCode(addGroup(Math.min(4, version), ID).errorCode()))
                .isEqualTo(told);
        if (version < 4)
            assertThat(errors(add(version, ID, 0, 1).resultsByTopicV3AndBelow()))
                    .containsExactly(Map.entry("t-0", told), Map.entry("t-1", told));
    }

    private AddOffsetsToTxnResponseData addGroup(int version, String transactionalId) {
        AddOffsetsToTxnRequestData request = new AddOffsetsToTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(PRODUCER)
                .setProducerEpoch(EPOCH)
                .setGroupId("readers");
        return ask(ApiKeys.ADD_OFFSETS_TO_TXN, version, request, new AddOffsetsToTxnResponseData());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aGroupBecomesPartOfTheTransaction(int version) {
        coordinators.answer = command -> new TransactionReply.Joined(null, 1);
        assertThat(addGroup(version, ID).errorCode()).isZero();
        assertThat(((TransactionCommand.AddGroup) coordinators.asked.get(0).command()).request())
                .isEqualTo(new TransactionRequest.AddGroup(PRODUCER, EPOCH, "readers", false));
    }

    private AddPartitionsToTxnResponseData add(int version, String transactionalId, Integer... partitions) {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(transactionalId)
                .setV3AndBelowProducerId(PRODUCER)
                .setV3AndBelowProducerEpoch(EPOCH);
        request.v3AndBelowTopics().add(topic(FaultyNode.TOPIC, partitions));
        return ask(ApiKeys.ADD_PARTITIONS_TO_TXN, version, request, new AddPartitionsToTxnResponseData());
    }

    private static AddPartitionsToTxnTopic topic(String name, Integer... partitions) {
        return new AddPartitionsToTxnTopic().setName(name).setPartitions(List.of(partitions));
    }

    private static Map<String, Errors> errors(AddPartitionsToTxnTopicResultCollection topics) {
        Map<String, Errors> errors = new TreeMap<>();
        topics.forEach(topic -> topic.resultsByPartition()
                .forEach(slot -> errors.put(
                        topic.name() + "-" + slot.partitionIndex(), Errors.forCode(slot.partitionErrorCode()))));
        return errors;
    }

    private static TopicIdPartition partition(int number) {
        return new TopicIdPartition(FaultyNode.ID, number);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void partitionsBecomePartOfTheTransaction(int version) {
        coordinators.answer = command -> new TransactionReply.Joined(null, 1);
        assertThat(errors(add(version, ID, 1, 0).resultsByTopicV3AndBelow()))
                .containsExactly(Map.entry("t-0", Errors.NONE), Map.entry("t-1", Errors.NONE));
        assertThat(((TransactionCommand.AddPartitions) coordinators.asked.get(0).command()).request())
                .isEqualTo(new TransactionRequest.AddPartitions(
                        PRODUCER, EPOCH, List.of(partition(1), partition(0)), false));
    }

    @Test
    void withOnePartitionThatIsNotThereNoneIsAdded() {
        assertThat(errors(add(3, ID, 0, 9).resultsByTopicV3AndBelow()))
                .containsExactly(
                        Map.entry("t-0", Errors.OPERATION_NOT_ATTEMPTED),
                        Map.entry("t-9", Errors.UNKNOWN_TOPIC_OR_PARTITION));
        assertAskedNobody();
    }

    @Test
    void withoutATransactionalIdThereIsNoTransaction() {
        assertThat(errors(add(0, "", 0).resultsByTopicV3AndBelow())).containsValue(Errors.INVALID_REQUEST);
        assertThat(addGroup(0, "").errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertAskedNobody();
    }

    private static AddPartitionsToTxnTransaction of(String transactionalId, boolean onlyCheck, Integer... partitions) {
        AddPartitionsToTxnTransaction transaction = new AddPartitionsToTxnTransaction()
                .setTransactionalId(transactionalId)
                .setProducerId(PRODUCER)
                .setProducerEpoch(EPOCH)
                .setVerifyOnly(onlyCheck);
        transaction.topics().add(topic(FaultyNode.TOPIC, partitions));
        return transaction;
    }

    /** As brokers of Kafka ask each other. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void severalTransactionsAreAnsweredEachForItself(int version) {
        coordinators.answer = command -> {
            if (command instanceof TransactionCommand.Describe)
                return new TransactionReply.Described(
                        TransactionPhase.ONGOING, PRODUCER, EPOCH, 5000, 1, List.of(partition(1)), List.of());
            boolean onlyChecks =
                    ((TransactionCommand.AddPartitions) command).request().onlyCheck();
            return onlyChecks
                    ? TransactionReply.Joined.refused(refusal(ErrorCode.TRANSACTION_ABORTABLE))
                    : new TransactionReply.Joined(null, 1);
        };
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
        request.transactions().add(of("adds", false, 0));
        request.transactions().add(of("asks", true, 0, 1));
        AddPartitionsToTxnResponseData answer =
                ask(ApiKeys.ADD_PARTITIONS_TO_TXN, version, request, new AddPartitionsToTxnResponseData());
        assertThat(errors(answer.resultsByTransaction().find("adds").topicResults()))
                .containsExactly(Map.entry("t-0", Errors.NONE));
        assertThat(errors(answer.resultsByTransaction().find("asks").topicResults()))
                .containsExactly(Map.entry("t-0", Errors.TRANSACTION_ABORTABLE), Map.entry("t-1", Errors.NONE));
    }

    private FindCoordinatorResponseData find(int version) {
        FindCoordinatorRequestData request = new FindCoordinatorRequestData().setKeyType((byte) 1);
        if (version < 4) request.setKey(ID);
        else request.setCoordinatorKeys(List.of(ID));
        return ask(ApiKeys.FIND_COORDINATOR, version, request, new FindCoordinatorResponseData());
    }

    @Test
    void theCoordinatorIsWhereItSays() {
        coordinators.answer = command -> new TransactionReply.Located(FaultyNode.SELF);
        assertThat(find(1).nodeId()).isEqualTo(FaultyNode.SELF);
        assertThat(find(4).coordinators().get(0).host()).isEqualTo("127.0.0.1");
        coordinators.isAway = true;
        assertThat(find(2).errorCode()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE.code());
        assertThat(find(6).coordinators().get(0).errorMessage()).contains(ScriptedCoordinators.AWAY.message());
    }
}
