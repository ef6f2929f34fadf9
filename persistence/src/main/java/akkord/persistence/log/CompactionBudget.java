package akkord.persistence.log;

import akkord.persistence.log.file.DiskRate;

/**
 * What one pass of compaction may use.
 *
 * @param keyBytesMax of memory for the keys it has seen
 * @param keyLoad how full that may become, 0 to 1
 * @param bufferBytes of memory to read into and write from; more, where a batch is larger
 * @param decompressedBytesMax of one batch; one that holds more is left as it is
 * @param rate of all that is read and written
 */
public record CompactionBudget(
        long keyBytesMax, double keyLoad, int bufferBytes, int decompressedBytesMax, DiskRate rate) {

    private static final int BUFFER_BYTES_MIN = 4096;
    private static final int BUFFER_BYTES_MAX = 4 << 20;

    /** One buffer is read into, another one written from. */
    int halfBuffer() {
        return Math.min(Math.max(bufferBytes / 2, BUFFER_BYTES_MIN), BUFFER_BYTES_MAX);
    }
}
