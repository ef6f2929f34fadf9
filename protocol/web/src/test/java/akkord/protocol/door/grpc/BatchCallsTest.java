package akkord.protocol.door.grpc;

import static akkord.protocol.door.grpc.BatchRequests.batch;
import static akkord.protocol.door.grpc.BatchRequests.numbered;
import static akkord.protocol.door.grpc.BatchRequests.request;
import static akkord.protocol.door.grpc.BatchRequests.storedValues;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.grpc.v1.Acks;
import akkord.protocol.grpc.v1.BatchesResult;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionResponse;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.PartitionBatches;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.protocol.grpc.v1.TopicLayout;
import akkord.protocol.grpc.v1.Transaction;
import io.grpc.Status;
import io.grpc.Status.Code;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The service {@code Batches}, on one door and through another. */
class BatchCallsTest extends DoorCalls {

    private static final ProduceBatchesResponse PRODUCED = ProduceBatchesResponse.getDefaultInstance();

    @BeforeAll
    static void giveProducerIds() {
        door.node.givesProducerIds = true;
        // The node waits only a second for its first block of ids.
        await(() -> locate(topic("first").setNewProducerId(true)).hasProducerId());
    }

    private static TopicLayout locate(LocateTopicRequest.Builder request) {
        return door.call(BatchRequests.LOCATE, request.build(), TopicLayout.getDefaultInstance());
    }

    private static LocateTopicRequest.Builder topic(String name) {
        return LocateTopicRequest.newBuilder().setTopic(name);
    }

    private static ProduceBatchesResponse write(ProduceBatchesRequest.Builder request) {
        return door.call(BatchRequests.PRODUCE, request.build(), PRODUCED);
    }

    private static PartitionRecords first(RunningDoor at, FetchRequest request) throws InterruptedException {
        var stream = at.stream(BatchRequests.FETCH, request, FetchResponse.getDefaultInstance())
                .send(request)
                .halfClose();
        PartitionRecords part = stream.next().getPartitions(0);
        stream.cancel();
        return part;
    }

    private static List<String> values(PartitionRecords part) {
        return part.getRecordsList().stream()
                .map(record -> record.getValue().toStringUtf8())
                .toList();
    }

    @Test
    void locatingCreatesTheTopicAndRoutesRecordsByItsRule() {
        TopicLayout created = locate(topic("located").setNewProducerId(true));
        assertThat(created.getLeadersList()).containsExactly(1);
        assertThat(created.getAddresses(0).getHost()).isEqualTo("host1");
        assertThat(created.hasProducerId()).isTrue();
        assertThat(created.getHasRoutingRule()).isFalse();
        assertRefused(
                door.refusal(
                        BatchRequests.LOCATE,
                        topic("absent").setExistingTopic(true).build(),
                        created),
                Code.NOT_FOUND,
                "absent");

        create("ruled", 4, "akkord.routing.values", "eu:3");
        TopicLayout ruled = locate(topic("ruled").addRecords(record("eu", "v")));
        assertThat(ruled.getHasRoutingRule()).isTrue();
        assertThat(ruled.getRecordPartitionsList()).containsExactly(3);
    }

    @Test
    void aRepeatedBatchIsStoredOnceAndReadAsItWasStored() throws Exception {
        long id = locate(topic("repeated").setNewProducerId(true)).getProducerId();
        var second = request("repeated", 0, numbered(id, 2, "c"));
        write(request("repeated", 0, numbered(id, 0, "a", "b")));
        assertThat(write(second).getResults(0).getBaseOffset()).isEqualTo(2);
        assertThat(write(second).getResults(0).getBaseOffset()).isEqualTo(2);

        PartitionRecords part = first(door, from("repeated", 0, offset(1)));
        assertThat(storedValues(part)).containsExactly("a", "b", "c");
        assertThat(part.getBatches().getFirstOffset()).isOne();
        assertThat(part.getNextOffset()).isEqualTo(3);
        assertThat(part.getRecordsList()).isEmpty();
    }

    @Test
    void theNodeNumbersAndRetriesBatchesWithoutAProducerId() throws Exception {
        create("unnumbered", 1);
        door.node.partition("unnumbered", 0).keepsOneBatch = true;
        assertThat(write(request("unnumbered", 0, batch("a"), batch("b")))
                        .getResults(0)
                        .hasError())
                .isFalse();
        assertThat(storedValues(first(door, from("unnumbered", 0, earliest())))).containsExactly("a", "b");
    }

    @Test
    void aFaultyRequestWritesNothingAndEndsNoStream() throws Exception {
        create("faulty", 2);
        ByteBuffer flipped = batch("value");
        flipped.put(flipped.limit() - 2, (byte) 'x');
        ByteBuffer transactional = batch("v");
        RecordBatch.setTransactionalProducer(transactional, 0, 7, (short) 0, 0);
        ByteBuffer miscounted = batch("a", "b");
        miscounted.put(miscounted.limit() - 5, (byte) 0);
        RecordBatch.setProducer(miscounted, 0, -1, (short) -1, -1);
        Map<String, ProduceBatchesRequest.Builder> faults = new LinkedHashMap<>();
        faults.put("no record batch", request("faulty", 0));
        faults.put("cut short", request("faulty", 0, batch("value").limit(64)));
        faults.put("checksum", request("faulty", 0, flipped));
        faults.put("transaction", request("faulty", 0, transactional));
        faults.put("several producer ids", request("faulty", 0, batch("a"), numbered(7, 0, "b")));
        faults.put("offset delta 1", request("faulty", 0, miscounted));
        faults.put("need ACKS_ALL", request("faulty", 0, numbered(7, 0, "a")).setAcks(Acks.ACKS_LEADER));
        faults.put("no compression 9", request("faulty", 0, batch("a")).setCompressionValue(9));
        faults.put("locate it again", request("faulty", 0, batch("a")).setLayoutVersion(2));
        PartitionBatches good = request("faulty", 1, batch("good")).getPartitions(0);

        var stream = door.stream(BatchRequests.PRODUCE, ProduceBatchesRequest.getDefaultInstance(), PRODUCED);
        for (var fault : faults.entrySet())
            assertThat(stream.send(fault.getValue().addPartitions(0, good).build())
                            .next()
                            .getError()
                            .getMessage())
                    .contains(fault.getKey());

        long version = locate(topic("faulty")).getVersion();
        ProduceBatchesResponse partly = stream.send(request("faulty", 5, batch("a"))
                        .addPartitions(good)
                        .setLayoutVersion(version)
                        .build())
                .next();
        assertThat(partly.getResults(0).getError().getMessage()).contains("has no partition 5");
        assertThat(partly.getResults(1).getBaseOffset())
                .as("the first record of its partition")
                .isZero();
        stream.halfClose();
    }

    @Test
    void batchesThatWereSizedBeforeTheNodesLimitChangedAreRefusedForTheirLayout() {
        long version = locate(topic("limited")).getVersion();
        door.node.configureNodes(Map.of("message.max.bytes", "1000"));
        assertThat(write(request("limited", 0, batch("a")).setLayoutVersion(version))
                        .getError()
                        .getReason())
                .isEqualTo("INVALID_UPDATE_VERSION");
    }

    @Test
    void theNodeCompressesBatchesAndDecodesThoseThatTheReaderCannot() throws Exception {
        String value = "compressible ".repeat(100);
        write(request("packed", 0, batch(value)).setCompression(Compression.COMPRESSION_LZ4));
        assertThat(door.node.partition("packed", 0).codecOf(0)).isEqualTo(Compression.COMPRESSION_LZ4_VALUE);

        FetchRequest plain = from("packed", 0, earliest());
        FetchRequest withLz4 =
                plain.toBuilder().addBatchCodecs(Compression.COMPRESSION_LZ4).build();
        assertThat(values(first(door, plain))).containsExactly(value);
        assertThat(storedValues(first(door, withLz4))).containsExactly(value);
        assertThat(values(fetch(withLz4).getPartitions(0)))
                .as("Fetch always decodes")
                .containsExactly(value);
    }

    @Test
    void openAndAbortedTransactionsAndMarkersAreLeftOut() throws Exception {
        write(request("isolated", 0, batch("a")));
        MemoryPartition log = door.node.partition("isolated", 0);
        Transaction transaction = door.call(
                        "akkord.v1.Transactions/Begin",
                        BeginTransactionRequest.newBuilder()
                                .setTransactionalId("isolating")
                                .build(),
                        BeginTransactionResponse.getDefaultInstance())
                .getTransaction();
        log.openFrom(1);
        produce(one("isolated", "b").toBuilder().setTransaction(transaction).build());
        write(request("isolated", 0, batch("c")));
        FetchRequest all = from("isolated", 0, earliest());
        assertThat(storedValues(first(door, all))).containsExactly("a");

        log.end(door.node.transactions.known.get("isolating").producerId(), false);
        await(() -> log.view().logEndOffset() == 4);
        PartitionRecords committed = first(door, all);
        assertThat(storedValues(committed)).containsExactly("a", "c");
        assertThat(committed.getBatches().getBytes().size())
                .as("no marker")
                .isEqualTo(2 * batch("a").limit());
        assertThat(committed.getNextOffset()).isEqualTo(4);
        assertThat(storedValues(first(door, all.toBuilder().setUncommitted(true).build())))
                .containsExactly("a", "b", "c");
    }

    @Test
    void aDamagedBatchIsReportedAndNotSent() throws Exception {
        write(request("rotten", 0, batch("value")));
        MemoryPartition log = door.node.partition("rotten", 0);
        log.flipBit(0, RecordBatch.HEADER_BYTES + 7);
        FetchRequest request = from("rotten", 0, earliest());
        Status ended = door.stream(BatchRequests.FETCH, request, FetchResponse.getDefaultInstance())
                .send(request)
                .halfClose()
                .end();
        assertThat(ended.getCode()).isEqualTo(Code.DATA_LOSS);
        await(() -> !log.damage.isEmpty());
    }

    @Test
    void aResponseOfTinyRecordsEndsEarly() throws Exception {
        String[] tiny = Collections.nCopies(10_000, "").toArray(String[]::new);
        write(request("tiny", 0, batch(tiny), batch(tiny), batch(tiny)));
        assertThat(first(door, from("tiny", 0, earliest())).getNextOffset()).isEqualTo(20_000);
    }

    @Test
    void anotherNodeForwardsBatchesWithTheirNumbersAndRelaysThemBack() throws Exception {
        create("far", 2);
        try (RunningDoor other = new RunningDoor("")) {
            other.node.createSplit("far", door.door.port());
            var request = request("far", 1, numbered(7, 0, "a", "b"));
            assertThat(write(request).getResults(0).getForwarded()).isFalse();

            BatchesResult repeated =
                    other.call(BatchRequests.PRODUCE, request.build(), PRODUCED).getResults(0);
            assertThat(repeated.getForwarded()).isTrue();
            assertThat(repeated.getBaseOffset()).isZero();
            BatchesResult refused = other.call(
                            BatchRequests.PRODUCE, request.setOnlyHere(true).build(), PRODUCED)
                    .getResults(0);
            assertThat(refused.getError().getReason()).isEqualTo("NOT_LEADER_OR_FOLLOWER");
            assertThat(storedValues(first(other, from("far", 1, earliest())))).containsExactly("a", "b");
        }
    }
}
