package akkord.persistence.log.filter;

import java.nio.ByteBuffer;

/**
 * Identifies the prefix of a segment that a filter covers. Two segments with the same batch, of the same leader epoch,
 * at the same position hold the same records up to there: the logs cannot have diverged earlier, and compaction gives a
 * segment a new name.
 *
 * @param baseOffset the segment's base offset
 * @param endOffset the offset after the last batch
 * @param sizeBytes the size of the prefix
 * @param lastPosition the position of the last batch
 * @param lastEpoch the leader epoch of the last batch
 * @param lastCrc the checksum of the last batch
 */
public record SegmentStamp(
        long baseOffset, long endOffset, int sizeBytes, int lastPosition, int lastEpoch, int lastCrc) {

    static final int BYTES = 2 * Long.BYTES + 4 * Integer.BYTES;

    static SegmentStamp from(ByteBuffer bytes) {
        return new SegmentStamp(
                bytes.getLong(), bytes.getLong(), bytes.getInt(), bytes.getInt(), bytes.getInt(), bytes.getInt());
    }

    void putTo(ByteBuffer bytes) {
        bytes.putLong(baseOffset)
                .putLong(endOffset)
                .putInt(sizeBytes)
                .putInt(lastPosition)
                .putInt(lastEpoch)
                .putInt(lastCrc);
    }
}
