package akkord.protocol.door.grpc;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.PlainBatchBuilder;
import akkord.protocol.grpc.v1.PartitionBatches;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Builds the requests of the service {@code Batches}, and reads its responses. */
final class BatchRequests {

    static final String LOCATE = "akkord.v1.Batches/Locate";
    static final String PRODUCE = "akkord.v1.Batches/Produce";
    static final String FETCH = "akkord.v1.Batches/Fetch";

    private BatchRequests() {}

    static ByteBuffer batch(String... values) {
        PlainBatchBuilder batch = new PlainBatchBuilder(0);
        for (String value : values)
            batch.add(System.currentTimeMillis(), null, ByteString.copyFromUtf8(value), List.of());
        return batch.build();
    }

    static ByteBuffer numbered(long producerId, int sequence, String... values) {
        ByteBuffer batch = batch(values);
        RecordBatch.setProducer(batch, 0, producerId, (short) 0, sequence);
        return batch;
    }

    static ProduceBatchesRequest.Builder request(String topic, int partition, ByteBuffer... batches) {
        ByteString all = ByteString.EMPTY;
        for (ByteBuffer batch : batches) all = all.concat(ByteString.copyFrom(batch.duplicate()));
        return ProduceBatchesRequest.newBuilder()
                .setTopic(topic)
                .addPartitions(
                        PartitionBatches.newBuilder().setPartition(partition).setBatches(all));
    }

    /** The values of all records in the stored batches, also of those before the first offset. */
    static List<String> storedValues(PartitionRecords part) throws IOException {
        BatchReader reader = new BatchReader(part.getBatches().getBytes().asReadOnlyByteBuffer(), 1 << 20);
        List<String> values = new ArrayList<>();
        while (reader.next()) {
            reader.key();
            values.add(reader.value().toStringUtf8());
        }
        return values;
    }
}
