package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.RestoreBatchesRequest;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.BatchUpload;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ProduceStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the committed records of a backup into empty partitions, numbered from 0: those of queues and of MQTT's state. It uses one
 * produce stream, which avoids duplicates across leader changes.
 */
final class RecordReplay implements AutoCloseable {

    interface Visitor {
        void visit(long offset, NewRecord record, int codec) throws IOException, InterruptedException;
    }

    private static final int NO_COMPRESSION = 0;

    /** The request size limit, well below the smallest segment size. A larger record is sent alone. */
    private static final int REQUEST_BYTES = 256 << 10;

    private static final int LARGE_RECORD_BYTES = 1 << 20;

    /** The most bytes that a record needs in a batch beyond its size in a request. */
    private static final int RECORD_OVERHEAD_BYTES = 24;

    private static final int DECOMPRESSED_BYTES_MAX =
            (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 2);
    private static final Duration ANSWERS_WITHIN = Duration.ofMinutes(2);

    private final BackupFiles folder;
    private final BackupListener listener;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private final AkkordClient node;
    /** For records that may not fit a gRPC message. */
    private final BatchUpload upload;

    private final Map<String, TopicId> newIds;
    private ProduceStream stream;
    private final ProduceRequest.Builder request = ProduceRequest.newBuilder();
    private long requestBytes;

    RecordReplay(AkkordClient node, Map<String, TopicId> newIds, BackupFiles folder, BackupListener listener) {
        this.node = node;
        this.upload = new BatchUpload(node);
        this.newIds = newIds;
        this.folder = folder;
        this.listener = listener;
        this.stream = node.produceStream(this::answered);
    }

    /** @param written the end up to which an earlier attempt has written */
    void write(BackupTopic topic, BackupPartition partition, OffsetTranslation offsets, RestoredEnd written)
            throws IOException, InterruptedException {
        request.setTopic(topic.getName()).setPartition(partition.getPartition());
        read(topic, partition, (offset, record, codec) -> {
            long newOffset = offsets.next(offset);
            if (newOffset >= written.offset()) add(record, codec, newOffset);
            else if (newOffset + 1 == written.offset() && !endsWith(written.lastBatch(), record))
                throw RestoredEnd.foreignRecords(topic, partition);
        });
        if (written.needsCheck() && offsets.records() < written.offset())
            throw RestoredEnd.foreignRecords(topic, partition);
        send();
    }

    private static boolean endsWith(ByteBuffer batch, NewRecord record) throws IOException {
        BatchReader records = new BatchReader(batch, DECOMPRESSED_BYTES_MAX, BatchReader.Filter.NONE);
        NewRecord last = null;
        while (records.next()) if (records.offset() == RecordBatch.lastOffset(batch, 0)) last = record(records);
        return record.equals(last);
    }

    /** Writes these records instead of those of the backup. */
    void write(String topic, int partition, List<NewRecord> records) throws IOException, InterruptedException {
        request.setTopic(topic).setPartition(partition);
        for (int offset = 0; offset < records.size(); offset++) add(records.get(offset), NO_COMPRESSION, offset);
        send();
    }

    /** Visits the records to restore, with their former offsets. */
    void read(BackupTopic topic, BackupPartition partition, Visitor visitor) throws IOException, InterruptedException {
        read(folder, topic, partition, visitor);
    }

    static void read(BackupFiles folder, BackupTopic topic, BackupPartition partition, Visitor visitor)
            throws IOException, InterruptedException {
        UncommittedBatches uncommitted = UncommittedBatches.of(folder, topic, partition);
        LongPredicate unsettled = BackedUpQueues.unsettled(topic);
        try (BatchFile file = folder.batches(topic, partition)) {
            while (file.hasNext()) {
                ByteBuffer batch = file.next();
                BatchReader records = new BatchReader(batch, DECOMPRESSED_BYTES_MAX, uncommitted);
                try {
                    while (records.next())
                        if (records.offset() >= partition.getStartOffset() && unsettled.test(records.offset()))
                            visitor.visit(records.offset(), record(records), RecordBatch.compressionCodec(batch, 0));
                } catch (DamagedBatchException | BatchTooLargeException unreadable) {
                    throw new BackupException("The batch at offset " + RecordBatch.baseOffset(batch, 0) + " of "
                            + topic.getName() + "-" + partition.getPartition() + " cannot be read: "
                            + unreadable.getMessage() + ".");
                }
            }
        }
    }

    static NewRecord record(BatchReader records) throws IOException {
        NewRecord.Builder record = NewRecord.newBuilder().setTimestampMs(records.timestampMillis());
        ByteString key = records.key();
        if (key != null) record.setKey(key);
        ByteString value = records.value();
        if (value != null) record.setValue(value);
        for (RecordHeader header : records.headers()) {
            var copy = record.addHeadersBuilder().setName(header.name().toStringUtf8());
            if (header.value() != null) copy.setValue(header.value());
        }
        return record.build();
    }

    private void add(NewRecord record, int codec, long newOffset) throws IOException, InterruptedException {
        int bytes = record.getSerializedSize() + RECORD_OVERHEAD_BYTES;
        if (bytes > LARGE_RECORD_BYTES) {
            addLarge(record, codec, newOffset);
            return;
        }
        if (codec != request.getCompressionValue() || requestBytes + bytes > REQUEST_BYTES) send();
        // the answer is compared with this offset
        if (request.getRecordsCount() == 0) request.setCorrelationId(newOffset).setCompressionValue(codec);
        request.addRecords(record);
        requestBytes += bytes;
    }

    private void addLarge(NewRecord record, int codec, long newOffset) throws IOException, InterruptedException {
        send();
        finish();
        stream.close();
        stream = node.produceStream(this::answered);
        BatchBuilder builder =
                new BatchBuilder(BatchCompression.values()[codec], record.getSerializedSize() + REQUEST_BYTES);
        builder.add(
                record.getTimestampMs(),
                record.hasKey() ? record.getKey() : null,
                record.hasValue() ? record.getValue() : null,
                record.getHeadersList().stream()
                        .map(header ->
                                new RecordHeader(header.getNameBytes(), header.hasValue() ? header.getValue() : null))
                        .toList());
        ByteBuffer batch = builder.build();
        RecordBatch.setBaseOffset(batch, 0, newOffset);
        upload.send(RestoreBatchesRequest.newBuilder()
                .setTopicId(
                        Objects.requireNonNull(newIds.get(request.getTopic())).toString())
                .setPartition(request.getPartition())
                .setLogEndOffset(newOffset)
                .setEndOffset(newOffset + 1)
                .setBatches(UnsafeByteOperations.unsafeWrap(batch))
                .build());
        listener.copied(1, record.getSerializedSize());
    }

    private void send() throws BackupException, InterruptedException {
        check();
        if (request.getRecordsCount() == 0) return;
        ProduceRequest full = request.build();
        stream.send(full);
        listener.copied(full.getRecordsCount(), full.getSerializedSize());
        request.clearRecords();
        requestBytes = 0;
    }

    private void answered(ProduceRequest sent, ProduceResponse response) {
        String partition = sent.getTopic() + "-" + sent.getPartition();
        if (response.hasError()) {
            failure.compareAndSet(
                    null,
                    "Records of " + partition + " were refused: "
                            + response.getError().getMessage() + ".");
            return;
        }
        long offset = response.getPositions(0).getOffset();
        if (offset >= 0 && offset != sent.getCorrelationId())
            failure.compareAndSet(null, "Another client writes to " + partition + ": stop its producers.");
    }

    /** Waits until all in-sync replicas have all records. */
    void finish() throws BackupException, InterruptedException {
        stream.finish(ANSWERS_WITHIN);
        check();
    }

    private void check() throws BackupException {
        String sentence = failure.get();
        if (sentence != null) throw new BackupException(sentence);
    }

    @Override
    public void close() {
        stream.close();
    }
}
