package akkord.protocol.engine.live;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;

/** Collects the records for one topic into requests, which the node writes. */
final class RecordBuffer {
    static final int ANY_PARTITION = -1;
    static final int REQUEST_BYTES = 256 << 10;
    /** What a batch and a record take besides keys, values and headers, at most. */
    static final int BATCH_OVERHEAD = 128;

    private static final int RECORD_OVERHEAD = 24;

    private final SessionLink link;
    private final ProduceRequest.Builder request;
    private final int bytesMax;
    private int bytes;

    RecordBuffer(SessionLink link, String topic, int batchBytesMax) {
        this.link = link;
        request = ProduceRequest.newBuilder().setTopic(topic);
        bytesMax = Math.min(REQUEST_BYTES, batchBytesMax - BATCH_OVERHEAD);
    }

    void add(int partition, NewRecord.Builder builder) {
        NewRecord record = builder.build();
        int size = record.getSerializedSize() + RECORD_OVERHEAD;
        if (bytes + size > bytesMax || partition != (request.hasPartition() ? request.getPartition() : ANY_PARTITION))
            flush();
        if (partition == ANY_PARTITION) request.clearPartition();
        else request.setPartition(partition);
        request.addRecords(record);
        bytes += size;
    }

    void flush() {
        if (bytes > 0) link.send(FromEngine.newBuilder().setWrite(request));
        request.clearRecords();
        bytes = 0;
    }
}
