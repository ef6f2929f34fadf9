package akkord.persistence.log.filter;

import java.nio.ByteBuffer;

/**
 * A few megabytes of a segment with their own filter, so that a key can be found without reading the whole segment.
 *
 * @param below the offset after the section's last record; it begins where the previous section ends
 * @param earliestMillis the smallest timestamp of its records
 * @param latestMillis the largest timestamp of its records
 * @param position the position of its filter in the file
 * @param length the filter's size in bytes; 0 if no record has a key
 * @param crc the filter's checksum
 * @param isKnown whether all records could be read; if not, the section may hold anything
 */
record FilterSection(
        long below, long earliestMillis, long latestMillis, int position, int length, int crc, boolean isKnown) {

    static final int BYTES = 3 * Long.BYTES + 3 * Integer.BYTES + 1;

    static FilterSection from(ByteBuffer bytes) {
        return new FilterSection(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getInt(),
                bytes.getInt(),
                bytes.getInt(),
                bytes.get() != 0);
    }

    void putTo(ByteBuffer bytes) {
        bytes.putLong(below)
                .putLong(earliestMillis)
                .putLong(latestMillis)
                .putInt(position)
                .putInt(length)
                .putInt(crc)
                .put((byte) (isKnown ? 1 : 0));
    }

    /** Whether timestamps of that range may be here. */
    boolean mayHold(long sinceMillis, long untilMillis) {
        return !isKnown || (latestMillis >= sinceMillis && earliestMillis < untilMillis);
    }
}
