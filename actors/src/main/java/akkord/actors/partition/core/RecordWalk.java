package akkord.actors.partition.core;

import java.nio.ByteBuffer;

/** Iterates over the uncompressed records of a batch, parsing each up to its key, without allocating. */
final class RecordWalk {

    private static final int VARINT_BITS_MAX = 35;
    private static final int VARLONG_BITS_MAX = 70;

    private final ByteBuffer bytes;
    private final int end;
    private int at;
    private int sizeInBytes;
    private long timestampDelta;
    private long offsetDelta;
    private boolean hasKey;
    private int valueAt;

    /** @param from where the first record begins @param end behind the last one */
    RecordWalk(ByteBuffer bytes, int from, int end) {
        this.bytes = bytes;
        this.at = from;
        this.end = end;
    }

    /** Goes to the next record. */
    void next() throws MalformedRecord {
        int from = at;
        long length = varint(VARINT_BITS_MAX);
        if (length <= 0 || length > end - at) throw MalformedRecord.INSTANCE;
        int next = at + (int) length;
        at++; // the record's attributes
        timestampDelta = varint(VARLONG_BITS_MAX);
        offsetDelta = varint(VARINT_BITS_MAX);
        long keyLength = varint(VARINT_BITS_MAX);
        if (keyLength < -1 || keyLength > next - at) throw MalformedRecord.INSTANCE;
        hasKey = keyLength >= 0;
        valueAt = at + (int) Math.max(0, keyLength);
        at = next;
        sizeInBytes = next - from;
    }

    /** Parses the rest of the current record, and returns the number of its headers. */
    long countHeaders() throws MalformedRecord {
        int recordEnd = at;
        at = valueAt;
        skipPart(recordEnd, true);
        long count = varint(VARINT_BITS_MAX);
        for (long header = 0; header < count; header++) {
            skipPart(recordEnd, false);
            skipPart(recordEnd, true);
        }
        if (count < 0 || at != recordEnd) throw MalformedRecord.INSTANCE;
        return count;
    }

    private void skipPart(int recordEnd, boolean isOptional) throws MalformedRecord {
        long length = varint(VARINT_BITS_MAX);
        if (length < (isOptional ? -1 : 0) || Math.max(0, length) > recordEnd - at) throw MalformedRecord.INSTANCE;
        at += (int) Math.max(0, length);
    }

    boolean isAtEnd() {
        return at == end;
    }

    /** The size of the current record. The other accessors refer to that record too. */
    int sizeInBytes() {
        return sizeInBytes;
    }

    long timestampDelta() {
        return timestampDelta;
    }

    long offsetDelta() {
        return offsetDelta;
    }

    boolean hasKey() {
        return hasKey;
    }

    /** A zigzag-encoded number of variable length. */
    private long varint(int bitsMax) throws MalformedRecord {
        long value = 0;
        for (int shift = 0; shift < bitsMax; shift += 7) {
            if (at >= end) throw MalformedRecord.INSTANCE;
            byte next = bytes.get(at++);
            value |= (next & 0x7FL) << shift;
            if (next >= 0) return (value >>> 1) ^ -(value & 1);
        }
        throw MalformedRecord.INSTANCE;
    }

    /** A record cannot be parsed. Has no stack trace, because it is an expected result of bad input. */
    static final class MalformedRecord extends Exception {

        private static final long serialVersionUID = 1L;

        static final MalformedRecord INSTANCE = new MalformedRecord();

        private MalformedRecord() {
            super("malformed record", null, false, false);
        }
    }
}
