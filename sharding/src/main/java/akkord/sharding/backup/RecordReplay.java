package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ProduceStream;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the committed records of a backup into empty partitions. It uses one produce stream, which avoids duplicates
 * across leader changes.
 */
final class RecordReplay implements AutoCloseable {

    interface Visitor {
        void visit(long offset, NewRecord record, int codec) throws IOException, InterruptedException;
    }

    private static final int NO_COMPRESSION = 0;

    /** The request size limit, well below the smallest segment size. A larger record is sent alone. */
    private static final int REQUEST_BYTES = 256 << 10;

    /** The most bytes that a record needs in a batch beyond its size in a request. */
    private static final int RECORD_OVERHEAD_BYTES = 24;

    private static final int DECOMPRESSED_BYTES_MAX = 1 << 30;
    private static final Duration ANSWERS_WITHIN = Duration.ofMinutes(2);

    private final BackupFolder folder;
    private final BackupListener listener;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private final ProduceStream stream;
    private final ProduceRequest.Builder request = ProduceRequest.newBuilder();
    private long requestBytes;

    RecordReplay(AkkordClient node, BackupFolder folder, BackupListener listener) {
        this.folder = folder;
        this.listener = listener;
        this.stream = node.produceStream(this::answered);
    }

    void write(BackupTopic topic, BackupPartition partition, OffsetTranslation offsets)
            throws IOException, InterruptedException {
        request.setTopic(topic.getName()).setPartition(partition.getPartition());
        read(topic, partition, (offset, record, codec) -> add(record, codec, offsets.next(offset)));
        send();
    }

    /** Writes these records instead of those of the backup. */
    void write(String topic, int partition, List<NewRecord> records) throws IOException, InterruptedException {
        request.setTopic(topic).setPartition(partition);
        for (int offset = 0; offset < records.size(); offset++) add(records.get(offset), NO_COMPRESSION, offset);
        send();
    }

    /** Visits the records to restore, with their former offsets. */
    void read(BackupTopic topic, BackupPartition partition, Visitor visitor) throws IOException, InterruptedException {
        if (partition.getBytes() == 0) return;
        Path path = folder.file(topic, partition);
        UncommittedBatches uncommitted = new UncommittedBatches();
        try (BatchFile file = new BatchFile(path, partition.getBytes())) {
            while (file.hasNext()) uncommitted.add(file.next());
        }
        LongPredicate unsettled = BackedUpQueues.unsettled(topic);
        try (BatchFile file = new BatchFile(path, partition.getBytes())) {
            while (file.hasNext()) {
                ByteBuffer batch = file.next();
                BatchReader records = new BatchReader(batch, DECOMPRESSED_BYTES_MAX, uncommitted);
                while (records.next())
                    if (records.offset() >= partition.getStartOffset() && unsettled.test(records.offset()))
                        visitor.visit(records.offset(), record(records), RecordBatch.compressionCodec(batch, 0));
            }
        }
    }

    private static NewRecord record(BatchReader records) throws IOException {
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

    private void add(NewRecord record, int codec, long newOffset) throws BackupException, InterruptedException {
        int bytes = record.getSerializedSize() + RECORD_OVERHEAD_BYTES;
        if (codec != request.getCompressionValue() || requestBytes + bytes > REQUEST_BYTES) send();
        // the answer is compared with this offset
        if (request.getRecordsCount() == 0) request.setCorrelationId(newOffset).setCompressionValue(codec);
        request.addRecords(record);
        requestBytes += bytes;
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
