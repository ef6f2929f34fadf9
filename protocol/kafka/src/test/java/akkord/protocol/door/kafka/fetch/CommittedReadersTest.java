package akkord.protocol.door.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.FaultyNode.FaultyPartition;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.partition.AbortedTransaction;
import akkord.protocol.partition.PartitionCommand.AwaitCommitted;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who reads what is committed reads up to the last stable offset, and is told which transactions to leave out. */
class CommittedReadersTest {

    private static final byte ALL = 0;
    private static final byte COMMITTED = 1;
    private static final int HIGH_WATERMARK = 100;
    private static final int LAST_STABLE = 60;

    private final FaultyNode node = new FaultyNode(2);
    private final FaultyPartition partition = node.partitions.get(0);
    private final EmbeddedConnection client = new EmbeddedConnection(node.table());

    @BeforeEach
    void aTransactionIsOpenAndAnotherWasAborted() {
        partition.highWatermark = HIGH_WATERMARK;
        partition.unstable = HIGH_WATERMARK - LAST_STABLE;
        partition.recordBytes = 100;
        partition.aborted.add(new AbortedTransaction(7, 20, 30));
    }

    @AfterEach
    void close() {
        client.close();
        assertThat(partition.slicesOpen).isZero();
    }

    private FetchResponseData fetch(int version, byte isolation, int session, int epoch) {
        FetchTopic topic = version < 13
                ? new FetchTopic().setTopic(FaultyNode.TOPIC)
                : new FetchTopic().setTopicId(Ids.wire(FaultyNode.ID));
        topic.partitions().add(new FetchPartition().setFetchOffset(10).setPartitionMaxBytes(1000));
        FetchRequestData request = new FetchRequestData()
                .setMaxBytes(1000)
                .setIsolationLevel(isolation)
                .setSessionId(session)
                .setSessionEpoch(epoch)
                .setTopics(epoch > 0 ? List.of() : List.of(topic));
        client.receive(EmbeddedConnection.request(ApiKeys.FETCH, version, 1, request));
        return client.answer(ApiKeys.FETCH, version, new FetchResponseData());
    }

    private static PartitionData only(FetchResponseData response) {
        return response.responses().get(0).partitions().get(0);
    }

    private static void assertLeavesOneOut(PartitionData data) {
        assertThat(data.lastStableOffset()).isEqualTo(LAST_STABLE);
        assertThat(data.highWatermark()).isEqualTo(HIGH_WATERMARK);
        assertThat(data.abortedTransactions()).singleElement().satisfies(aborted -> {
            assertThat(aborted.producerId()).isEqualTo(7);
            assertThat(aborted.firstOffset()).isEqualTo(20);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 7, 11, 12, 13, 16, 18})
    void itIsToldTheAbortedTransactionsOfWhatItGets(int version) {
        assertLeavesOneOut(only(fetch(version, COMMITTED, 0, -1)));
        assertThat(partition.readBelow).isEqualTo(LAST_STABLE);
    }

    @Test
    void inASessionItIsToldThemEachTime() {
        FetchResponseData first = fetch(12, COMMITTED, 0, 0);
        assertLeavesOneOut(only(first));
        assertLeavesOneOut(only(fetch(12, COMMITTED, first.sessionId(), 1)));
    }

    @Test
    void whoReadsEverythingIsToldOfNone() {
        assertThat(only(fetch(12, ALL, 0, -1)).abortedTransactions()).isNull();
        assertThat(partition.readBelow).isEqualTo(HIGH_WATERMARK);
    }

    @Test
    void withoutThemItGetsNothing() {
        partition.unreadable = () -> partition.slicesOpen > 0 ? new IOException("planted") : null;
        PartitionData data = only(fetch(12, COMMITTED, 0, -1));
        assertThat(Errors.forCode(data.errorCode())).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(data.records().sizeInBytes()).isZero();
    }

    /** What others write in a transaction that is open does not wake it. */
    @Test
    void itWaitsForWhatIsCommitted() {
        partition.recordBytes = 0;
        FetchTopic topic = new FetchTopic().setTopic(FaultyNode.TOPIC);
        topic.partitions().add(new FetchPartition().setFetchOffset(LAST_STABLE).setPartitionMaxBytes(1000));
        client.receive(EmbeddedConnection.request(
                ApiKeys.FETCH,
                12,
                1,
                new FetchRequestData()
                        .setMinBytes(1)
                        .setMaxBytes(1000)
                        .setMaxWaitMs(600_000)
                        .setIsolationLevel(COMMITTED)
                        .setSessionEpoch(-1)
                        .setTopics(List.of(topic))));
        assertThat(partition.inbox.receiveMessage())
                .isInstanceOfSatisfying(AwaitCommitted.class, await -> assertThat(await.seenLastStableOffset())
                        .isEqualTo(LAST_STABLE));
        assertThat(client.hasAnswer()).isFalse();
    }

    @Test
    void theEndIsTheLastStableOffset() {
        ListOffsetsTopic topic = new ListOffsetsTopic()
                .setName(FaultyNode.TOPIC)
                .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)));
        ListOffsetsRequestData request =
                new ListOffsetsRequestData().setIsolationLevel(COMMITTED).setTopics(List.of(topic));
        client.receive(EmbeddedConnection.request(ApiKeys.LIST_OFFSETS, 7, 1, request));
        assertThat(client.answer(ApiKeys.LIST_OFFSETS, 7, new ListOffsetsResponseData())
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .offset())
                .isEqualTo(LAST_STABLE);
    }
}
