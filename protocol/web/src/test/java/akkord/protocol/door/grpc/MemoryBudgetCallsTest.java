package akkord.protocol.door.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.grpc.RunningDoor.Stream;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CreateTopicResponse;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The gRPC door with a budget of 16 MiB. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("slow")
class MemoryBudgetCallsTest {

    private static final long BUDGET_BYTES = 16 << 20;
    private static final String PRODUCE = "akkord.v1.Producer/Produce";
    private static final String FETCH = "akkord.v1.Fetch/Fetch";
    private static final ProduceResponse PRODUCED = ProduceResponse.getDefaultInstance();
    private static final FetchResponse FETCHED = FetchResponse.getDefaultInstance();

    /** No client counts as stalled, however busy the machine is. */
    private final RunningDoor door =
            new RunningDoor("akkord.memory { heap-size-max = " + BUDGET_BYTES + ", stalled-after = 1 h }");

    private final MemoryBudget budget = NodeMemory.of(door.system);
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void onlyConnectionsAreLeft() {
        channels.forEach(ManagedChannel::shutdownNow);
        DoorCalls.await(() ->
                budget.usage().stream().allMatch(use -> use.pool() == Pool.HTTP_CONNECTIONS || use.heldBytes() == 0));
    }

    @AfterAll
    void stop() throws Exception {
        door.close();
    }

    @Test
    void aSmallMessageWhoseRecordsExceedTheBudgetIsRefusedBeforeItIsDecoded() {
        DoorCalls.assertRefused(
                door.refusal(PRODUCE, empty("many", 100_000), PRODUCED),
                Status.Code.RESOURCE_EXHAUSTED,
                "send it in parts");
    }

    @Test
    void aFetchOfTinyRecordsEndsEarlyAndTheNextContinuesThere() {
        door.call(PRODUCE, empty("tiny", 40_000), PRODUCED);

        List<Integer> counts = new ArrayList<>();
        for (long next = 0; next < 40_000; ) {
            var records = door.call(FETCH, DoorCalls.from("tiny", 0, DoorCalls.offset(next)), FETCHED)
                    .getPartitions(0);
            counts.add(records.getRecordsCount());
            next = records.getNextOffset();
        }

        assertThat(counts).containsExactly(16_384, 16_384, 7_232);
    }

    @Test
    void streamsWaitWhileTheBudgetIsUsedUpAndThenWriteEverything() throws Exception {
        door.call(PRODUCE, DoorCalls.one("waiting", "first"), PRODUCED);
        ProduceRequest request = DoorCalls.one("waiting", "v".repeat(300_000));
        List<Stream<ProduceRequest, ProduceResponse>> streams = new ArrayList<>();
        try (MemoryAccount others = budget.open(Pool.IN_FLIGHT)) {
            others.add(BUDGET_BYTES / 8 * 7);
            for (int i = 0; i < 6; i++) {
                streams.add(start(
                        channel(1 << 20),
                        "akkord.v1.Producer/ProduceStream",
                        request,
                        PRODUCED,
                        CallOptions.DEFAULT.withCompression(i == 0 ? "gzip" : "identity")));
                for (int sent = 0; sent < 9; sent++) streams.get(i).send(request);
            }
            DoorCalls.await(() -> budget.usage().stream().anyMatch(use -> use.waiting() > 1));

            assertThat(door.node.partition("waiting", 0).batchCount()).isEqualTo(1);
        }

        for (var stream : streams)
            for (int i = 0; i < 10; i++) assertThat(stream.next().hasError()).isFalse();
    }

    @Test
    void batchesWaitWhileTheBudgetIsUsedUp() throws Exception {
        door.call(PRODUCE, DoorCalls.one("batched", "first"), PRODUCED);
        ProduceBatchesRequest request = BatchRequests.request("batched", 0, BatchRequests.batch("v".repeat(300_000)))
                .build();
        Stream<ProduceBatchesRequest, ProduceBatchesResponse> stream;
        try (MemoryAccount others = budget.open(Pool.IN_FLIGHT)) {
            others.add(BUDGET_BYTES / 8 * 7);
            stream = start(
                    channel(1 << 20),
                    BatchRequests.PRODUCE,
                    request,
                    ProduceBatchesResponse.getDefaultInstance(),
                    CallOptions.DEFAULT);
            DoorCalls.await(() -> budget.usage().stream().anyMatch(use -> use.waiting() > 0));

            assertThat(door.node.partition("batched", 0).batchCount()).isEqualTo(1);
        }

        assertThat(stream.next().getResults(0).getBaseOffset()).isOne();
    }

    @Test
    void aConnectionThatIsPausedForItsBuffersStillHearsTheWindowUpdatesThatItsResponsesNeed() throws Exception {
        ProduceRequest request = empty("paused", 2000);
        door.call(PRODUCE, request, PRODUCED);
        try (MemoryAccount others = budget.open(Pool.HTTP2_BUFFERS)) {
            others.add(budget.limits().max(Pool.HTTP2_BUFFERS) / 2);
            var stream = start(
                    channel(64 << 10), "akkord.v1.Producer/ProduceStream", request, PRODUCED, CallOptions.DEFAULT);
            for (int sent = 1; sent < 100; sent++) stream.send(request);
            DoorCalls.await(
                    () -> budget.held(Pool.HTTP2_BUFFERS) > budget.limits().max(Pool.HTTP2_BUFFERS) / 2);

            for (int i = 0; i < 100; i++)
                assertThat(stream.next().getPositionsCount()).isEqualTo(2000);
        }
    }

    @Test
    void aLargeBatchIsNotDecompressedBeforeTheBudgetHasRoomForIt() throws Exception {
        door.call(
                "akkord.v1.Topics/Create",
                CreateTopicRequest.newBuilder()
                        .setName("inflated")
                        .setPartitions(1)
                        .putConfig("max.message.bytes", "8000000")
                        .build(),
                CreateTopicResponse.getDefaultInstance());
        // The record that is read is small, so only the batch can exceed the room that is left.
        door.call(
                PRODUCE,
                DoorCalls.one("inflated", "0".repeat(5 << 20)).toBuilder()
                        .addRecords(DoorCalls.value("small"))
                        .setPartition(0)
                        .setCompression(Compression.COMPRESSION_ZSTD)
                        .build(),
                PRODUCED);
        Stream<FetchRequest, FetchResponse> call;
        try (MemoryAccount others = budget.open(Pool.IN_FLIGHT)) {
            others.add(BUDGET_BYTES / 8 * 5);
            FetchRequest request = DoorCalls.from("inflated", 0, DoorCalls.offset(1));
            call = start(channel(1 << 20), FETCH, request, FETCHED, CallOptions.DEFAULT)
                    .halfClose();

            DoorCalls.await(() -> budget.usage().stream().anyMatch(use -> use.waiting() > 0));
        }

        assertThat(call.next().getPartitions(0).getRecords(0).getValue().toStringUtf8())
                .isEqualTo("small");
    }

    @Test
    void callsWhoseSmallResponsesAreNotReadCountUntilTheyAreCancelled() {
        door.call(PRODUCE, DoorCalls.one("small", "v".repeat(20_000)), PRODUCED);
        FetchRequest request = DoorCalls.from("small", 0, DoorCalls.earliest());
        ManagedChannel tinyWindow = channel(1024);
        List<Stream<FetchRequest, FetchResponse>> unread = new ArrayList<>();
        MemoryPartition partition = door.node.partition("small", 0);
        while (unread.size() < budget.limits().max(Pool.CALLS) / (32 << 10)) {
            unread.add(start(tinyWindow, FETCH, request, FETCHED, CallOptions.DEFAULT)
                    .halfClose());
            DoorCalls.await(() -> partition.reads.get() >= unread.size());
        }

        DoorCalls.assertRefused(door.refusal(FETCH, request, FETCHED), Status.Code.UNAVAILABLE, "akkord.memory");

        unread.forEach(Stream::cancel);
        DoorCalls.await(() -> budget.held(Pool.CALLS) == 0);
        assertThat(door.call(FETCH, request, FETCHED).getPartitions(0).getRecordsCount())
                .isEqualTo(1);
    }

    private static ProduceRequest empty(String topic, int records) {
        return ProduceRequest.newBuilder()
                .setTopic(topic)
                .addAllRecords(Collections.nCopies(records, NewRecord.getDefaultInstance()))
                .build();
    }

    private ManagedChannel channel(int windowBytes) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", door.door.port())
                .usePlaintext()
                .flowControlWindow(windowBytes)
                .build();
        channels.add(channel);
        return channel;
    }

    private static <Q extends Message, R extends Message> Stream<Q, R> start(
            ManagedChannel channel, String method, Q request, R response, CallOptions options) {
        return new Stream<>(channel, RunningDoor.method(MethodType.BIDI_STREAMING, method, request, response), options)
                .send(request);
    }
}
