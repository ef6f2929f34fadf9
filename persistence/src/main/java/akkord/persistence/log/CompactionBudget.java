package akkord.persistence.log;

import akkord.persistence.log.file.DiskRate;

/**
 * The resources of one compaction pass.
 *
 * @param keyBytesMax the memory for the key map
 * @param keyLoad the key map's maximum load factor, 0 to 1
 * @param bufferBytes the memory for the read and write buffers; they grow for a larger batch
 * @param decompressedBytesMax a batch that decompresses to more is kept unchanged
 * @param rate limits reads and writes together
 */
public record CompactionBudget(
        long keyBytesMax, double keyLoad, int bufferBytes, int decompressedBytesMax, DiskRate rate) {

    private static final int BUFFER_BYTES_MIN = 4096;
    private static final int BUFFER_BYTES_MAX = 4 << 20;

    /** The size of the read buffer, and of the write buffer. */
    int halfBuffer() {
        return Math.min(Math.max(bufferBytes / 2, BUFFER_BYTES_MIN), BUFFER_BYTES_MAX);
    }
}
