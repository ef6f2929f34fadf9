package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.settings.HostPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What a client without leader epochs gets from a leader that does not serve yet, or has been replaced without knowing it. */
@Tag("faults")
final class LeadersAcrossNodesTest {

    private static final String TOPIC = "paused";
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final Duration FAILOVER_GRACE = Duration.ofMillis(1_500);
    private static final int TOPICS = 60;
    private static final int PARTITIONS = 4;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static RunningCluster cluster;

    @BeforeAll
    static void start() {
        // the paused node stays a member, and opening the logs may take long, however slow the machine
        cluster = RunningCluster.start(
                folder, 3, "-Dakka.cluster.split-brain-resolver.stable-after=10m", "-Dakkord.kafka.topic-wait-max=90s");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void createTopicsAnswersWhenTheLeadersOnOtherNodesServe() throws IOException {
        List<String> names =
                IntStream.range(0, TOPICS).mapToObj(number -> "new-" + number).toList();
        try (Wire creating = new Wire(cluster.node(1));
                Wire leader = new Wire(cluster.node(2))) {
            create(creating, names, PARTITIONS, List.of(2));

            assertThat(errors((ListOffsetsResponseData)
                            leader.send(latestOffsets(names, PARTITIONS)).receive()))
                    .hasSize(TOPICS * PARTITIONS)
                    .containsOnly(Errors.NONE);
        }
    }

    @Test
    void aLeaderThatWakesFromAPauseGivesOnlyRetriableErrors() throws IOException {
        RunningNode paused = cluster.node(3);
        RunningNode other = cluster.node(1);
        try (Wire listing = new Wire(paused);
                Wire fetching = new Wire(paused);
                Wire writing = new Wire(paused);
                Wire successor = new Wire(other)) {
            create(listing, List.of(TOPIC), 1, List.of(3, 1, 2));
            RunningCluster.await("a first write", () -> write(writing) == Errors.NONE, paused);
            RunningCluster.signal(paused, "STOP");
            try {
                // A successor can serve sooner, but only a pause this long stops writes with acks=1.
                long graceEndNanos =
                        System.nanoTime() + FAILOVER_GRACE.plusMillis(1).toNanos();
                RunningCluster.await("the end of the grace period", () -> System.nanoTime() - graceEndNanos > 0);
                RunningCluster.await("a write at the next leader", () -> write(successor) == Errors.NONE, other);
                RunningCluster.await("another one", () -> write(successor) == Errors.NONE, other);
                listing.send(latestOffsets(List.of(TOPIC), 1));
                fetching.send(fetch(3));
                writing.send(produce(1));
            } finally {
                RunningCluster.signal(paused, "CONT");
            }

            List<Errors> errors = new ArrayList<>(errors((ListOffsetsResponseData) listing.receive()));
            errors.add(Errors.forCode(((FetchResponseData) fetching.receive())
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0)
                    .errorCode()));
            errors.add(error((ProduceResponseData) writing.receive()));
            assertThat(errors).as("ListOffsets, Fetch and Produce").containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        RunningCluster.await("all three", () -> RunningCluster.upAt(other) == 3, other);
    }

    private static void create(Wire wire, List<String> names, int partitions, List<Integer> replicas) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MILLIS);
        for (String name : names) {
            var topic = new CreateTopicsRequestData.CreatableTopic()
                    .setName(name)
                    .setNumPartitions(-1)
                    .setReplicationFactor((short) -1);
            for (int number = 0; number < partitions; number++)
                topic.assignments()
                        .add(new CreateTopicsRequestData.CreatableReplicaAssignment()
                                .setPartitionIndex(number)
                                .setBrokerIds(replicas));
            request.topics().add(topic);
        }
        assertThat(((CreateTopicsResponseData) wire.send(request).receive()).topics())
                .allMatch(topic -> topic.errorCode() == 0);
    }

    private static ListOffsetsRequestData latestOffsets(List<String> names, int partitions) {
        ListOffsetsRequestData request = new ListOffsetsRequestData().setReplicaId(-1);
        for (String name : names) {
            var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(name);
            for (int number = 0; number < partitions; number++)
                topic.partitions()
                        .add(new ListOffsetsRequestData.ListOffsetsPartition()
                                .setPartitionIndex(number)
                                .setTimestamp(-1));
            request.topics().add(topic);
        }
        return request;
    }

    private static List<Errors> errors(ListOffsetsResponseData response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .toList();
    }

    private static FetchRequestData fetch(long offset) {
        var partition =
                new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1024);
        return new FetchRequestData()
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(TOPIC).setPartitions(List.of(partition))));
    }

    private static Errors write(Wire wire) {
        return error((ProduceResponseData) wire.send(produce(-1)).receive());
    }

    private static ProduceRequestData produce(int acks) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) acks).setTimeoutMs(TIMEOUT_MILLIS);
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    private static Errors error(ProduceResponseData response) {
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .errorCode());
    }

    /** One request at a time, in version 4. Sending does not wait, so a request can lie in the socket of a paused node. */
    private static final class Wire implements AutoCloseable {
        private static final short VERSION = 4;

        private final Socket socket;
        private ApiKeys sent = ApiKeys.API_VERSIONS;

        Wire(RunningNode node) throws IOException {
            HostPort at = HostPort.parse(node.kafkaServer());
            socket = new Socket(at.host(), at.port());
            socket.setSoTimeout(TIMEOUT_MILLIS);
        }

        Wire send(ApiMessage request) {
            sent = ApiKeys.forId(request.apiKey());
            ByteBuffer body = MessageUtil.toByteBufferAccessor(request, VERSION).buffer();
            ByteBuffer frame = ByteBuffer.allocate(14 + body.remaining());
            frame.putInt(frame.capacity() - 4)
                    .putShort(sent.id)
                    .putShort(VERSION)
                    .putInt(0)
                    .putShort((short) -1)
                    .put(body);
            try {
                socket.getOutputStream().write(frame.array());
                return this;
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }

        ApiMessage receive() {
            try {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                ApiMessage response = sent.messageType.newResponse();
                response.read(
                        new ByteBufferAccessor(
                                ByteBuffer.wrap(in.readNBytes(in.readInt())).position(4)),
                        VERSION);
                return response;
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
