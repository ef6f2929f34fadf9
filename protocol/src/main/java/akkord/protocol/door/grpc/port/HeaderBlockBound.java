package akkord.protocol.door.grpc.port;

import akka.util.ByteIterator;
import akka.util.ByteString;
import com.google.common.primitives.Ints;

/**
 * Follows the frames that one HTTP/2 client sends (RFC 9113, section 4.1), since Akka HTTP collects a header block of any size. Reads
 * only the nine bytes before each frame.
 */
final class HeaderBlockBound {
    static final int PREFACE_BYTES = 24;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int CONTINUATION = 9;
    private static final int END_HEADERS = 4;

    /** Hears of the frames that change what a stream holds. */
    interface Streams {
        default void data(int streamId, int bytes) {}

        default void reset(int streamId) {}
    }

    private final int bytesMax;
    private final Streams streams;
    private final byte[] head = new byte[9];
    private int headBytes;
    private int bytesToSkip = PREFACE_BYTES;
    private long blockBytes;
    private boolean insideBlock;

    /** @param bytesMax of a header block with all its continuations, and of any other frame that is not data */
    HeaderBlockBound(int bytesMax, Streams streams) {
        this.streams = streams;
        this.bytesMax = bytesMax;
    }

    /** False from the moment on that a frame announces too much. */
    boolean admits(ByteString chunk) {
        ByteIterator bytes = chunk.iterator();
        int left = chunk.size();
        while (left > bytesToSkip && blockBytes <= bytesMax) {
            bytes = bytes.drop(bytesToSkip);
            left -= bytesToSkip + 1;
            bytesToSkip = 0;
            head[headBytes++] = bytes.getByte();
            if (headBytes == head.length) frameBegins();
        }
        bytesToSkip -= left;
        return blockBytes <= bytesMax;
    }

    private void frameBegins() {
        headBytes = 0;
        bytesToSkip = (head[0] & 0xff) << 16 | (head[1] & 0xff) << 8 | (head[2] & 0xff);
        // Frames of unknown types are dropped unseen, so only the flag END_HEADERS may end the count.
        boolean continues = insideBlock;
        if (head[3] == HEADERS || head[3] == CONTINUATION) insideBlock = (head[4] & END_HEADERS) == 0;
        if (head[3] != DATA) blockBytes = (continues ? blockBytes : 0) + head.length + bytesToSkip;
        int streamId = Ints.fromBytes(head[5], head[6], head[7], head[8]) & Integer.MAX_VALUE;
        if (head[3] == DATA) streams.data(streamId, bytesToSkip);
        if (head[3] == RST_STREAM) streams.reset(streamId);
    }
}
