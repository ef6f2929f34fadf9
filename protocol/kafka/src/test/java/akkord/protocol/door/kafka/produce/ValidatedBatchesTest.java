package akkord.protocol.door.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.KafkaDoorContext;
import akkord.protocol.door.kafka.RequestTable;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.AppendResult.RecordFault;
import akkord.protocol.partition.BatchValidator;
import akkord.protocol.partition.PartitionCommand.Append;
import io.netty.buffer.ByteBuf;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test ends the checks, in the order that it chooses. Batches are told apart by their timestamps. */
class ValidatedBatchesTest {

    private static final int VERSION = 9;
    private static final Map<String, String> VALIDATED = Map.of("akkord.value.schema.validation", "content");

    private final FaultyNode node = new FaultyNode(3);
    private final MemoryBudget memory = MemoryBudget.unlimited();
    private final List<CompletableFuture<Optional<NotAppended>>> checks = new ArrayList<>();
    private Map<String, String> settings = VALIDATED;
    private final EmbeddedConnection client =
            new EmbeddedConnection(new RequestTable(context(), Duration.ofSeconds(1)));

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void aPartitionGetsItsBatchesInOrderWhicheverCheckEndsFirst() {
        produce(0, 1);
        produce(0, 2);
        produce(1, 3);
        settings = Map.of();
        produce(0, 4);

        end(1, Optional.empty());
        end(2, Optional.empty());
        assertThat(appended(0)).isEmpty();
        assertThat(appended(1)).containsExactly(3L);

        end(0, Optional.empty());
        assertThat(appended(0)).containsExactly(1L, 2L, 4L);
    }

    @Test
    void aRefusedBatchIsAnsweredWithItsRecordAndKeepsNoMemory() {
        ByteBuf request = produce(0, 1);
        assertThat(memory.held(Pool.KAFKA_IN_FLIGHT)).isPositive();

        end(
                0,
                Optional.of(new NotAppended(
                        new Refusal(ErrorCode.INVALID_RECORD, "bad"), List.of(new RecordFault(7, "why")))));

        PartitionProduceResponse slot = client.answer(ApiKeys.PRODUCE, VERSION, new ProduceResponseData())
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
        assertThat(slot.errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
        assertThat(slot.recordErrors()).singleElement().matches(error -> error.batchIndex() == 7);
        assertThat(appended(0)).isEmpty();
        assertThat(request.refCnt()).isZero();
        assertThat(memory.held(Pool.KAFKA_IN_FLIGHT)).isZero();
    }

    @Test
    void thePartitionLearnsOfARetriableRefusalBeforeItGetsTheNextBatch() {
        produce(0, 1);
        produce(0, 2);
        Refusal away = new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "the registry does not answer");

        end(1, Optional.empty());
        end(0, Optional.of(new NotAppended(away)));

        List<Append> appends = node.partitions.get(0).inbox.getAllReceived().stream()
                .map(Append.class::cast)
                .toList();
        appends.forEach(append -> append.batches().release().run());
        assertThat(appends).map(Append::refusal).containsExactly(away, null);
    }

    @Test
    void aTopicWithoutTheSettingIsNotChecked() {
        settings = Map.of("akkord.value.schema.validation", "none", "retention.ms", "1");
        produce(0, 1);

        assertThat(checks).isEmpty();
        assertThat(appended(0)).containsExactly(1L);
    }

    private ByteBuf produce(int partition, long timestamp) {
        TopicProduceData topic = new TopicProduceData().setName(FaultyNode.TOPIC);
        topic.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(
                                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(timestamp, new byte[1]))));
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(10_000);
        request.topicData().add(topic);
        ByteBuf bytes = EmbeddedConnection.request(ApiKeys.PRODUCE, VERSION, 1, request);
        client.receive(bytes);
        return bytes;
    }

    private void end(int check, Optional<NotAppended> refusal) {
        checks.get(check).complete(refusal);
        client.runTasks();
    }

    private List<Long> appended(int partition) {
        return node.partitions.get(partition).inbox.getAllReceived().stream()
                .map(command -> {
                    Append append = (Append) command;
                    ByteBuffer batch = append.batches().buffer();
                    long timestamp = RecordBatch.maxTimestamp(batch, batch.position());
                    append.batches().release().run();
                    return timestamp;
                })
                .toList();
    }

    private KafkaDoorContext context() {
        KafkaDoorContext usual = node.context();
        BatchValidator validator = (topic, validation, batch) -> {
            checks.add(new CompletableFuture<>());
            return checks.get(checks.size() - 1);
        };
        MetadataCache metadata = (MetadataCache) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MetadataCache.class},
                (self, method, arguments) -> image());
        return FaultyNode.as(
                KafkaDoorContext.class,
                Map.of(
                        "nodeId",
                        usual.nodeId(),
                        "partitions",
                        usual.partitions(),
                        "settings",
                        usual.settings(),
                        "metadata",
                        metadata,
                        "memory",
                        memory,
                        "validator",
                        validator));
    }

    private MetadataImage image() {
        return MetadataImage.of(
                1,
                "cluster",
                FaultyNode.SELF,
                node.image.nodes(),
                Map.of(
                        FaultyNode.TOPIC,
                        node.image.topics().get(FaultyNode.TOPIC).withConfig(settings, node.image.version() + 1)),
                Map.of());
    }
}
