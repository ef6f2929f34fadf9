package akkord.protocol.services.produce;

import java.time.Duration;

/** The bounds of writing, from the block {@code akkord.grpc}, where each is explained. */
public record ProduceSettings(
        int inFlightMax,
        long inFlightBytesMax,
        int waitingMax,
        int messageBytesMax,
        int batchDecompressedBytesMax,
        Duration answerSlack) {

    /** A pending write takes about 2 KiB of heap. It counts as more, so that the admitted ones also fit a {@link PeerLink}. */
    private static final long PARTITION_BYTES = 8 << 10;

    /** How much of {@link #inFlightBytesMax} a request takes. Its partitions take at most half, so that others can still write. */
    int weightBytes(int requestBytes, int partitions) {
        long ofPartitions = Math.min(PARTITION_BYTES * Math.max(0, partitions - 1), inFlightBytesMax / 2);
        return (int) Math.min(Integer.MAX_VALUE, requestBytes + ofPartitions);
    }
}
