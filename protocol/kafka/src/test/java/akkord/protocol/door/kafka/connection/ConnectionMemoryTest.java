package akkord.protocol.door.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka connections that share a budget of 1 MiB. The test is their clock. */
@Tag("slow")
class ConnectionMemoryTest {

    private static final int BUDGET_BYTES = 1 << 20;
    private static final int STALLED_AFTER_NANOS = 1000;
    private static final int VERSION = 1;

    private long nowNanos;
    private final MemoryBudget budget = new MemoryBudget(
            new MemoryLimits(BUDGET_BYTES, BUDGET_BYTES, STALLED_AFTER_NANOS, 1), Runnable::run, () -> nowNanos);
    private final Deque<Call> calls = new ArrayDeque<>();
    private final RequestRow kind =
            new RequestRow(ApiKeys.METADATA, 0, 13, RequestRow.Where.EVENT_LOOP, (call, request) -> calls.add(call));

    @AfterEach
    void closedConnectionsHoldNothing() {
        assertThat(budget.usage()).allMatch(pool -> pool.heldBytes() == 0 && pool.waiting() == 0);
    }

    @Test
    void aLargeRequestWaitsUntilTheClientWhoseUnreadResponseFillsTheBudgetIsEvicted() {
        try (EmbeddedConnection stalled = connect();
                EmbeddedConnection client = connect()) {
            fillBudget(stalled);

            ByteBuf rest = beginLargeRequest(client);
            budget.evictStalled();
            assertThat(client.isReadFrom()).isFalse();
            assertThat(stalled.isOpen()).isTrue();

            nowNanos += STALLED_AFTER_NANOS;
            budget.evictStalled();
            client.runTasks();
            assertThat(stalled.isOpen()).isFalse();
            assertThat(client.isReadFrom()).isTrue();
            client.receive(rest);
            assertThat(calls).hasSize(1);
        }
    }

    @Test
    void smallRequestsAndThoseOfNodesDoNotWait() {
        try (EmbeddedConnection stalled = connect();
                EmbeddedConnection client = connect();
                EmbeddedConnection node = connect()) {
            fillBudget(stalled);
            node.servesNode();

            client.receive(request(1, 10));
            ByteBuf rest = beginLargeRequest(node);
            assertThat(node.isReadFrom()).isTrue();
            node.receive(rest);

            assertThat(calls).hasSize(2);
        }
    }

    @Test
    void aRequestWithManyElementsWaitsWhileOthersFillTheHeap() {
        try (EmbeddedConnection first = connect();
                EmbeddedConnection second = connect()) {
            first.receive(request(3000, 1));
            second.receive(request(3000, 1));

            assertThat(calls).hasSize(1);

            calls.remove().answerNothing();
            first.runTasks();
            second.runTasks();
            assertThat(calls).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("try") // the client closes early
    void aProduceRequestWaitsForTheMemoryOfItsPartitionsAndKeepsItsPlace(boolean clientCloses) {
        int version = 9;
        RequestRow produce =
                new RequestRow(ApiKeys.PRODUCE, 3, 13, RequestRow.Where.EVENT_LOOP, (call, request) -> calls.add(call));
        var topic = new ProduceRequestData.TopicProduceData().setName("t");
        for (int i = 0; i < 200; i++)
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(i)
                            .setRecords(MemoryRecords.EMPTY));
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 0);
        request.topicData().add(topic);
        try (EmbeddedConnection first = connect(produce);
                EmbeddedConnection second = connect(produce)) {
            first.receive(EmbeddedConnection.request(ApiKeys.PRODUCE, version, 0, request));
            second.receive(Unpooled.buffer()
                    .writeBytes(EmbeddedConnection.request(ApiKeys.PRODUCE, version, 0, "large", request))
                    .writeBytes(EmbeddedConnection.request(
                            ApiKeys.PRODUCE, version, 1, "small", new ProduceRequestData())));

            assertThat(calls).hasSize(1);
            assertThat(second.isOpen()).isTrue();
            assertThat(second.isReadFrom()).isFalse();

            if (clientCloses) {
                first.close();
                second.close();
                second.runTasks();
                assertThat(calls)
                        .as("the first request's appends still hold their memory")
                        .hasSize(1);
            }
            calls.remove().answerNothing();
            first.runTasks();
            List<String> handled = new ArrayList<>();
            for (second.runTasks(); !calls.isEmpty(); second.runTasks()) {
                handled.add(calls.element().clientId());
                calls.remove().answerNothing();
            }
            assertThat(handled).containsExactly("large", "small");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("try") // the client closes early
    void aMediumRequestIsNotReadWhileWaitingRequestsFillTheBudget(boolean clientCloses) {
        List<EmbeddedConnection> others =
                Stream.generate(this::connect).limit(30).toList();
        try (EmbeddedConnection client = connect()) {
            others.forEach(other -> other.receive(request(3000, 15)));
            ByteBuf request = request(2, 20_000);
            client.receive(request.readBytes(1000));
            assertThat(client.isReadFrom()).isFalse();

            client.receive(request);
            if (clientCloses) client.close();
            int handled = 0;
            for (; !calls.isEmpty(); handled++) {
                calls.remove().answerNothing();
                others.forEach(EmbeddedConnection::runTasks);
                client.runTasks();
            }
            assertThat(handled).isEqualTo(others.size() + 1);
        } finally {
            others.forEach(EmbeddedConnection::close);
        }
    }

    private EmbeddedConnection connect() {
        return connect(kind);
    }

    private EmbeddedConnection connect(RequestRow row) {
        return new EmbeddedConnection(key -> row, EmbeddedConnection.sharedMemory(), budget, 10_000);
    }

    private void fillBudget(EmbeddedConnection stalled) {
        stalled.stall();
        stalled.receive(request(1, 10));
        MetadataResponseData response = new MetadataResponseData();
        for (int i = 0; i < 40; i++)
            response.brokers().add(new MetadataResponseBroker().setNodeId(i).setHost("h".repeat(30_000)));
        calls.remove().answer(response);
        stalled.runTasks();
        assertThat(budget.held(Pool.KAFKA_IN_FLIGHT)).isGreaterThan(BUDGET_BYTES);
    }

    /** Sends half of it, and returns the rest. */
    private static ByteBuf beginLargeRequest(EmbeddedConnection client) {
        ByteBuf request = request(5, 20_000);
        client.receive(request.readBytes(50_000));
        return request;
    }

    private static ByteBuf request(int topics, int nameBytes) {
        MetadataRequestData request = new MetadataRequestData();
        for (int i = 0; i < topics; i++)
            request.topics().add(new MetadataRequestTopic().setName(("%0" + nameBytes + "d").formatted(i)));
        return EmbeddedConnection.request(ApiKeys.METADATA, VERSION, 0, request);
    }
}
