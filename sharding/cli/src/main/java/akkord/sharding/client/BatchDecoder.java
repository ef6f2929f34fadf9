package akkord.sharding.client;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.codec.RecordParser;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.PartitionRecords;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Decodes the uncompressed batches of fetch responses into records. Used by one thread at a time. */
final class BatchDecoder {

    /** A record with more headers is left to the node, which has its own limit. */
    private static final int HEADERS_MAX = 10_000;

    /** Holds the current batch. The records get copies, so that keeping one does not keep its whole response. */
    private byte[] scratch = new byte[0];

    /**
     * Returns the response that {@code FetchStream} would have given.
     *
     * @throws IOException if a producer wrote a malformed record
     */
    FetchResponse decoded(FetchResponse response) throws IOException {
        FetchResponse.Builder decoded = FetchResponse.newBuilder();
        for (PartitionRecords part : response.getPartitionsList())
            decoded.addPartitions(part.hasBatches() ? decoded(part) : part);
        return decoded.build();
    }

    private PartitionRecords decoded(PartitionRecords part) throws IOException {
        PartitionRecords.Builder decoded = part.toBuilder().clearBatches();
        ByteBuffer batches = part.getBatches().getBytes().asReadOnlyByteBuffer();
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            RecordParser parser = parser(batches, at);
            for (int left = RecordBatch.recordCount(batches, at); left > 0; left--) {
                parser.next();
                long offset = RecordBatch.baseOffset(batches, at) + parser.offsetDelta();
                if (offset < part.getBatches().getFirstOffset() || offset >= part.getNextOffset()) continue;
                long timestampMillis = RecordBatch.isLogAppendTime(batches, at)
                        ? RecordBatch.maxTimestamp(batches, at)
                        : RecordBatch.baseTimestamp(batches, at) + parser.timestampDelta();
                decoded.addRecords(content(parser).setOffset(offset).setTimestampMs(timestampMillis));
            }
        }
        return decoded.build();
    }

    private RecordParser parser(ByteBuffer batches, int at) {
        int size = RecordBatch.sizeInBytes(batches, at);
        if (scratch.length < size) scratch = new byte[size];
        batches.get(at, scratch, 0, size);
        return new RecordParser(scratch, RecordBatch.HEADER_BYTES, size);
    }

    private static FetchedRecord.Builder content(RecordParser parser) throws IOException {
        FetchedRecord.Builder record = FetchedRecord.newBuilder();
        ByteString key = parser.part();
        if (key != null) record.setKey(copy(key));
        ByteString value = parser.part();
        if (value != null) record.setValue(copy(value));
        for (RecordHeader header : parser.headers(HEADERS_MAX)) {
            Header.Builder copy = Header.newBuilder().setName(header.name().toStringUtf8());
            if (header.value() != null) copy.setValue(copy(header.value()));
            record.addHeaders(copy);
        }
        return record;
    }

    private static ByteString copy(ByteString part) {
        return UnsafeByteOperations.unsafeWrap(part.toByteArray());
    }
}
