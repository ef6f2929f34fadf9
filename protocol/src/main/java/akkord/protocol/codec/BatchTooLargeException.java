package akkord.protocol.codec;

import java.io.IOException;

/** A compressed batch, or the headers of one record, hold more than its reader is willing to keep in memory. */
public final class BatchTooLargeException extends IOException {

    private static final long serialVersionUID = 1L;

    BatchTooLargeException(int bytesMax) {
        super("a compressed batch holds more than the " + bytesMax + " bytes that are decompressed at once");
    }

    BatchTooLargeException(int headers, long headersMax) {
        super("a record has " + headers + " headers, and this node's heap (AKKORD_HEAP) has room to decode "
                + headersMax);
    }

    private BatchTooLargeException(String sentence) {
        super(sentence);
    }

    static BatchTooLargeException ofRecord(int bytesMax) {
        return new BatchTooLargeException("a compressed record has more than the " + bytesMax
                + " bytes that this node's heap (AKKORD_HEAP) has room for");
    }
}
