package akkord.protocol.door.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.PartitionView.Role;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever comes to a node that does not lead any more is told who does, and where that is (KIP-951). */
class LedElsewhereTest {

    private static final int LEADER = 2;
    private static final int LEADER_EPOCH = FaultyNode.EPOCH + 1;
    private static final String HOST = "second.example";
    private static final int PORT = 9092;
    private static final String RACK = "b";
    private static final String OWN_RACK = "a";

    private final FaultyNode node = new FaultyNode(2);
    private EmbeddedConnection client;

    @BeforeEach
    void anotherLeadsBothPartitions() {
        node.image = ledByAnother();
        node.settings = BrokerSettings.of(
                Map.of("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"));
        node.partitions.forEach(replica -> replica.role = Role.OFFLINE);
        client = new EmbeddedConnection(node.table());
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static MetadataImage ledByAnother() {
        NodeImage leader = new NodeImage(LEADER, "second", HOST, PORT, 8080, 25520, RACK, "test", NodeStatus.UP);
        NodeImage self = new NodeImage(
                FaultyNode.SELF, "first", "first.example", PORT, 8080, 25520, OWN_RACK, "test", NodeStatus.UP);
        List<Integer> replicas = List.of(FaultyNode.SELF, LEADER);
        PartitionImage led = new PartitionImage(LEADER, LEADER_EPOCH, 1, replicas, replicas);
        TopicImage topic = new TopicImage(FaultyNode.TOPIC, FaultyNode.ID, false, Map.of(), List.of(led, led));
        return MetadataImage.of(
                1,
                "cluster",
                LEADER,
                Map.of(LEADER, leader, FaultyNode.SELF, self),
                Map.of(FaultyNode.TOPIC, topic),
                Map.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 13})
    void aProducerIsToldTheLeaderAndItsAddress(int version) {
        ProduceResponseData response = produce(version);
        assertThat(response.responses().iterator().next().partitionResponses())
                .hasSize(2)
                .allSatisfy(LedElsewhereTest::assertNamesTheLeader);
        assertThat(response.nodeEndpoints()).singleElement().satisfies(address -> {
            assertThat(address.nodeId()).isEqualTo(LEADER);
            assertThat(address.host()).isEqualTo(HOST);
            assertThat(address.port()).isEqualTo(PORT);
            assertThat(address.rack()).isEqualTo(RACK);
        });
    }

    private static void assertNamesTheLeader(PartitionProduceResponse slot) {
        assertThat(Errors.forCode(slot.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(slot.currentLeader().leaderId()).isEqualTo(LEADER);
        assertThat(slot.currentLeader().leaderEpoch()).isEqualTo(LEADER_EPOCH);
    }

    private ProduceResponseData produce(int version) {
        TopicProduceData topic =
                new TopicProduceData().setName(FaultyNode.TOPIC).setTopicId(Ids.wire(FaultyNode.ID));
        for (int partition = 0; partition < 2; partition++)
            topic.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1]))));
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(10_000);
        request.topicData().add(topic);
        client.receive(EmbeddedConnection.request(ApiKeys.PRODUCE, version, 1, request));
        return client.answer(ApiKeys.PRODUCE, version, new ProduceResponseData());
    }

    @ParameterizedTest
    @CsvSource({
        "16, 3, NOT_LEADER_OR_FOLLOWER",
        "18, 3, NOT_LEADER_OR_FOLLOWER",
        "16, 2, FENCED_LEADER_EPOCH",
        "18, 2, FENCED_LEADER_EPOCH"
    })
    void aConsumerIsToldTheLeaderAndItsAddress(int version, int knownEpoch, Errors why) {
        FetchResponseData response = fetch(version, knownEpoch);
        assertThat(response.responses().get(0).partitions())
                .hasSize(2)
                .allSatisfy(data -> assertNamesTheLeader(data, why));
        assertThat(response.nodeEndpoints()).singleElement().satisfies(address -> {
            assertThat(address.nodeId()).isEqualTo(LEADER);
            assertThat(address.host()).isEqualTo(HOST);
            assertThat(address.port()).isEqualTo(PORT);
            assertThat(address.rack()).isEqualTo(RACK);
        });
    }

    @Test
    void aConsumerOfBeforeThereWereAddressesIsToldTheLeaderAlone() {
        assertThat(fetch(12, FaultyNode.EPOCH).responses().get(0).partitions())
                .hasSize(2)
                .allSatisfy(data -> assertNamesTheLeader(data, Errors.NOT_LEADER_OR_FOLLOWER));
    }

    /** librdkafka stays with a follower that only refuses, for five minutes. */
    @ParameterizedTest
    @CsvSource({"a, 2", "b, -1"})
    void aFollowerThatCannotServeNamesTheLeaderAsPreferredToConsumersOfItsRack(String rack, int preferred) {
        assertThat(fetch(11, -1, rack).responses().get(0).partitions())
                .hasSize(2)
                .allSatisfy(data -> {
                    assertThat(Errors.forCode(data.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
                    assertThat(data.preferredReadReplica()).isEqualTo(preferred);
                });
    }

    private static void assertNamesTheLeader(PartitionData data, Errors why) {
        assertThat(Errors.forCode(data.errorCode())).isEqualTo(why);
        assertThat(data.currentLeader().leaderId()).isEqualTo(LEADER);
        assertThat(data.currentLeader().leaderEpoch()).isEqualTo(LEADER_EPOCH);
    }

    private FetchResponseData fetch(int version, int knownEpoch) {
        return fetch(version, knownEpoch, "");
    }

    private FetchResponseData fetch(int version, int knownEpoch, String rack) {
        FetchTopic topic = new FetchTopic().setTopic(FaultyNode.TOPIC).setTopicId(Ids.wire(FaultyNode.ID));
        for (int partition = 0; partition < 2; partition++)
            topic.partitions()
                    .add(new FetchPartition()
                            .setPartition(partition)
                            .setCurrentLeaderEpoch(knownEpoch)
                            .setPartitionMaxBytes(1000));
        FetchRequestData request = new FetchRequestData()
                .setRackId(rack)
                .setSessionEpoch(-1)
                .setMinBytes(1)
                .setMaxBytes(1000)
                .setTopics(List.of(topic));
        client.receive(EmbeddedConnection.request(ApiKeys.FETCH, version, 1, request));
        return client.answer(ApiKeys.FETCH, version, new FetchResponseData());
    }
}
