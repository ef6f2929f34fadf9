package akkord.protocol.services.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.ProduceRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * One request's records, sorted by partition and made into batches.
 *
 * @param partitionOf by the record's place in the request
 * @param timestampMillis by the record's place in the request
 * @param batches by partition: one or more whole batches
 */
record ProducePlan(int[] partitionOf, long[] timestampMillis, Map<Integer, ByteBuffer> batches) {

    /**
     * @param router chooses the partition of each record, unless the request names one
     * @throws RefusedException if a record is too large for the topic
     */
    static ProducePlan of(
            ProduceRequest request,
            List<LogRecord> records,
            ToIntFunction<LogRecord> router,
            TopicSettings settings,
            long nowMillis) {
        int[] partitionOf = new int[records.size()];
        long[] timestamps = new long[partitionOf.length];
        BatchCompression codec = codec(request.getCompression(), request.getCompressionValue(), settings);
        Map<Integer, Batches> byPartition = new LinkedHashMap<>();
        for (int i = 0; i < partitionOf.length; i++) {
            LogRecord record = records.get(i);
            partitionOf[i] = request.hasPartition() ? request.getPartition() : router.applyAsInt(record);
            timestamps[i] = record.timestampMillis() == LogRecord.UNSET ? nowMillis : record.timestampMillis();
            byPartition
                    .computeIfAbsent(partitionOf[i], number -> new Batches(codec, settings.maxMessageBytes()))
                    .add(record.at(LogRecord.UNSET, timestamps[i]), i);
        }
        Map<Integer, ByteBuffer> built = new LinkedHashMap<>();
        byPartition.forEach((number, batches) -> built.put(number, batches.build()));
        return new ProducePlan(partitionOf, timestamps, built);
    }

    /** The topic's codec if it prescribes one, otherwise the request's. */
    static BatchCompression codec(Compression requested, int value, TopicSettings settings) {
        return switch (settings.compressionType()) {
            case PRODUCER ->
                switch (requested) {
                    case COMPRESSION_NONE -> BatchCompression.NONE;
                    case COMPRESSION_GZIP -> BatchCompression.GZIP;
                    case COMPRESSION_SNAPPY -> BatchCompression.SNAPPY;
                    case COMPRESSION_LZ4 -> BatchCompression.LZ4;
                    case COMPRESSION_ZSTD -> BatchCompression.ZSTD;
                    case UNRECOGNIZED ->
                        throw new RefusedException(
                                ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                                "there is no compression " + value + ": 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd");
                };
            case UNCOMPRESSED -> BatchCompression.NONE;
            case GZIP -> BatchCompression.GZIP;
            case SNAPPY -> BatchCompression.SNAPPY;
            case LZ4 -> BatchCompression.LZ4;
            case ZSTD -> BatchCompression.ZSTD;
        };
    }

    /**
     * One partition's records, split into as many batches as the size limit requires. The buffers are sized by the records, because a
     * request may reach thousands of partitions.
     */
    private static final class Batches {
        private final BatchCompression codec;
        private final int bytesMax;
        private final List<LogRecord> records = new ArrayList<>();
        private long recordBytes;

        Batches(BatchCompression codec, int bytesMax) {
            this.codec = codec;
            this.bytesMax = bytesMax;
        }

        void add(LogRecord record, int place) {
            long size = record.storedBytes();
            if (RecordBatch.HEADER_BYTES + size > bytesMax) throw tooLarge(place, RecordBatch.HEADER_BYTES + size);
            records.add(record);
            recordBytes += size;
        }

        ByteBuffer build() {
            List<ByteBuffer> full = new ArrayList<>();
            long bytesLeft = recordBytes;
            BatchBuilder open = builderFor(bytesLeft);
            for (LogRecord record : records) {
                long size = record.storedBytes();
                if (open.sizeInBytes() + size > bytesMax) {
                    full.add(open.build());
                    open = builderFor(bytesLeft);
                }
                open.add(record.timestampMillis(), record.key(), record.value(), record.headers());
                bytesLeft -= size;
            }

            ByteBuffer last = open.build();
            if (full.isEmpty()) return last;
            full.add(last);
            ByteBuffer all = ByteBuffer.allocate(
                    full.stream().mapToInt(ByteBuffer::remaining).sum());
            full.forEach(all::put);
            return all.flip();
        }

        private BatchBuilder builderFor(long bytesLeft) {
            return new BatchBuilder(codec, (int) Math.min(bytesMax, RecordBatch.HEADER_BYTES + bytesLeft));
        }

        private RefusedException tooLarge(int place, long size) {
            return new RefusedException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "record " + place + " of the request makes a batch of " + size + " bytes, the topic takes at most "
                            + bytesMax + " (max.message.bytes)");
        }
    }
}
