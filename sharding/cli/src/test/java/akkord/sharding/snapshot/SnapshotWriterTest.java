package akkord.sharding.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.backup.cluster.BatchSource;
import akkord.sharding.client.ServerAddress;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Snapshots of one partition whose log is a map in memory, with one record in each batch. */
class SnapshotWriterTest {

    private final Map<String, ByteString> files = new HashMap<>();
    private final NavigableMap<Long, ByteBuffer> log = new TreeMap<>();
    private long endOffset;
    private int leaderEpoch;
    private int batchesRead;
    private boolean isCompacted;

    private final SnapshotStorage storage = new SnapshotStorage() {
        @Override
        public Optional<ByteString> read(String name, long position, int length) {
            return Optional.ofNullable(files.get(name));
        }

        @Override
        public void write(String name, ByteString bytes) {
            files.put(name, bytes);
        }

        @Override
        public void delete(String name) {
            files.remove(name);
        }

        @Override
        public Set<String> names() {
            return Set.copyOf(files.keySet());
        }
    };

    @Test
    void eachBatchIsReadOnceAndTheFilesStayFew() throws Exception {
        for (int round = 0; round < 200; round++) {
            append(1);
            assertSnapshotEqualsLog();
        }

        assertThat(batchesRead).isEqualTo(200);
        assertThat(files).hasSizeLessThan(12);
    }

    @Test
    void aNewLeaderWithTheSameLogCostsOneReadAndOneWithAnotherLogReplacesTheRecords() throws Exception {
        append(10);
        assertSnapshotEqualsLog();
        leaderEpoch++;
        assertSnapshotEqualsLog();
        assertThat(batchesRead).isEqualTo(11);

        leaderEpoch++;
        endOffset = 8;
        append(4);
        assertSnapshotEqualsLog();
    }

    @Test
    void aRecordDoesNotOutliveATombstoneThatNoSnapshotHasSeen() throws Exception {
        isCompacted = true;
        append(10);
        assertSnapshotEqualsLog();
        append(3);
        log.remove(2L);
        log.remove(11L);

        assertSnapshotEqualsLog();
    }

    @Test
    void damagedAndMissingFilesAreWrittenAnew() throws Exception {
        append(10);
        assertSnapshotEqualsLog();
        files.replaceAll((name, bytes) -> name.equals("manifest-copy") ? bytes : bytes.substring(1));
        assertSnapshotEqualsLog();
        files.keySet().removeIf(name -> name.startsWith("records"));
        assertSnapshotEqualsLog();
    }

    private void append(int batches) throws IOException {
        for (int count = 0; count < batches; count++) {
            BatchBuilder builder = new BatchBuilder(BatchCompression.NONE, 200);
            builder.add(1, null, ByteString.copyFromUtf8("of epoch " + leaderEpoch), List.of());
            ByteBuffer batch = builder.build();
            RecordBatch.setBaseOffset(batch, 0, endOffset);
            log.put(endOffset++, batch);
        }
    }

    /** Each snapshot has a new writer, as after a change of the controller. */
    private void assertSnapshotEqualsLog() throws Exception {
        SnapshotWriter writer = new SnapshotWriter(
                storage, new SnapshotWriter.Rules("", topic -> false, Long.MAX_VALUE, Duration.ZERO));
        BackupContents.Builder cut = BackupContents.newBuilder();
        BackupTopic.Builder topic = cut.addTopicsBuilder().setId("id").setCompacted(isCompacted);
        topic.addPartitionsBuilder().setEndOffset(endOffset).setLeaderEpoch(leaderEpoch);
        BatchSource source = (same, partition, offset) -> {
            batchesRead++;
            return new BatchSource.Batches(
                    new ServerAddress("node", 1),
                    0,
                    log.ceilingEntry(offset).getValue().duplicate());
        };
        writer.begin(cut.build());
        topic.setPartitions(0, writer.copy(source, topic.build(), topic.getPartitions(0)));
        writer.finish(cut.build());

        List<ByteString> stored = writer.stored().orElseThrow().getTopics(0).getPartitions(0).getEarlierList().stream()
                .map(piece -> files.get(piece.getFile()))
                .toList();
        assertThat(ByteString.copyFrom(stored).toByteArray())
                .isEqualTo(ByteString.copyFrom(log.values().stream()
                                .map(batch -> ByteString.copyFrom(batch.duplicate()))
                                .toList())
                        .toByteArray());
    }
}
