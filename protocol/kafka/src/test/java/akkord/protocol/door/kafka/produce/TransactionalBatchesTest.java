package akkord.protocol.door.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.PartitionView.Role;
import akkord.protocol.transaction.TransactionalProducer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is written in a transaction comes to its partition with the transactional id, and refusals back as its producer knows them. */
class TransactionalBatchesTest {

    private static final String ID = "payments";
    private static final long PRODUCER = 7;
    private static final SimpleRecord RECORD = new SimpleRecord(1, new byte[10]);

    private final FaultyNode node = new FaultyNode(3);
    private final EmbeddedConnection client = new EmbeddedConnection(node.table());

    @AfterEach
    void close() {
        client.close();
    }

    private static MemoryRecords transactional(long producer) {
        return MemoryRecords.withTransactionalRecords(Compression.NONE, producer, (short) 3, 0, RECORD);
    }

    /** @param batches of the partitions, from the first on */
    private void send(int version, @Nullable String transactionalId, int acks, MemoryRecords... batches) {
        TopicProduceData topic = new TopicProduceData();
        if (version < 13) topic.setName(FaultyNode.TOPIC);
        else topic.setTopicId(Ids.wire(FaultyNode.ID));
        for (int i = 0; i < batches.length; i++)
            topic.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(batches[i]));
        ProduceRequestData request = new ProduceRequestData()
                .setAcks((short) acks)
                .setTimeoutMs(10_000)
                .setTransactionalId(transactionalId);
        request.topicData().add(topic);
        client.receive(EmbeddedConnection.request(ApiKeys.PRODUCE, version, 1, request));
    }

    private List<Errors> answered(int version) {
        client.runTasks();
        return client
                .answer(ApiKeys.PRODUCE, version, new ProduceResponseData())
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .stream()
                .map(PartitionProduceResponse::errorCode)
                .map(Errors::forCode)
                .toList();
    }

    private Append appended(int partition) {
        return (Append) node.partitions.get(partition).inbox.receiveMessage();
    }

    /** The partition becomes part of the transaction by that from version 12 on. */
    @ParameterizedTest
    @ValueSource(ints = {3, 8, 11, 12, 13})
    void aBatchComesWithWhoWritesIt(int version) {
        send(version, ID, -1, transactional(PRODUCER));
        assertThat(appended(0).transaction()).isEqualTo(new TransactionalProducer(ID, version >= 12));
    }

    @Test
    void aBatchOutsideOfTransactionsMayComeWithATransactionalId() {
        send(9, ID, 1, MemoryRecords.withRecords(Compression.NONE, RECORD), transactional(PRODUCER));
        assertThat(appended(0).transaction()).isNull();
        assertThat(appended(1).transaction()).isNotNull();
    }

    @Test
    void aBatchThatWaitsForItsLeaderIsStillOfItsTransaction() {
        node.partitions.get(0).role = Role.FOLLOWER;
        send(9, ID, -1, transactional(PRODUCER));
        assertThat(node.partitions.get(0).inbox.hasMessages()).isFalse();
        node.partitions.get(0).role = Role.LEADER;
        client.pass(10);
        assertThat(appended(0).transaction()).isEqualTo(new TransactionalProducer(ID, false));
    }

    @Test
    void aTransactionWithoutATransactionalIdIsRefusedWithAllThatComesWithIt() {
        send(9, null, 2, MemoryRecords.withRecords(Compression.NONE, RECORD), transactional(PRODUCER));
        Errors why = Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        assertThat(answered(9)).containsExactly(why, why);
        send(9, "", -1, transactional(PRODUCER));
        assertThat(answered(9)).containsExactly(Errors.INVALID_REQUEST);
    }

    @Test
    void aTransactionHasOneProducer() {
        send(9, ID, -1, transactional(PRODUCER), transactional(PRODUCER + 1));
        Errors why = Errors.INVALID_PRODUCER_ID_MAPPING;
        assertThat(answered(9)).containsExactly(why, why);
        assertThat(node.partitions.get(0).inbox.hasMessages()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "13, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_EPOCH",
        "10, TRANSACTION_ABORTABLE, INVALID_TXN_STATE",
        "11, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
        "9, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING",
        "9, REQUEST_TIMED_OUT, REQUEST_TIMED_OUT"
    })
    void aProducerIsToldWhatItsVersionKnows(int version, ErrorCode said, Errors told) {
        send(version, ID, -1, transactional(PRODUCER));
        Append append = appended(0);
        append.batches().release().run();
        append.replyTo().send(new AppendResult.NotAppended(new Refusal(said, "because")));
        assertThat(answered(version)).containsExactly(told);
    }
}
