package akkord.protocol.door.grpc.port;

import akka.util.ByteIterator;
import akka.util.ByteString;
import com.google.common.primitives.Ints;

/** Finds the frames in one direction of an HTTP/2 connection (RFC 9113, section 4.1). Reads only the nine bytes before each. */
final class FrameHeads {

    static final int PREFACE_BYTES = 24;
    static final int HEAD_BYTES = 9;
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int CONTINUATION = 9;

    /** Called when a frame begins, before its payload has come. */
    @FunctionalInterface
    interface Listener {
        void frame(int type, int flags, int streamId, int payloadBytes);
    }

    private final Listener listener;
    private final byte[] head = new byte[HEAD_BYTES];
    private int headBytes;
    private int bytesToSkip;

    /** @param prefaceBytes that come before the first frame */
    FrameHeads(int prefaceBytes, Listener listener) {
        this.bytesToSkip = prefaceBytes;
        this.listener = listener;
    }

    void scan(ByteString chunk) {
        ByteIterator bytes = chunk.iterator();
        int left = chunk.size();
        while (left > bytesToSkip) {
            bytes = bytes.drop(bytesToSkip);
            left -= bytesToSkip + 1;
            bytesToSkip = 0;
            head[headBytes++] = bytes.getByte();
            if (headBytes == head.length) frameBegins();
        }
        bytesToSkip -= left;
    }

    private void frameBegins() {
        headBytes = 0;
        bytesToSkip = Ints.fromBytes((byte) 0, head[0], head[1], head[2]);
        int streamId = Ints.fromBytes(head[5], head[6], head[7], head[8]) & Integer.MAX_VALUE;
        listener.frame(head[3], head[4], streamId, bytesToSkip);
    }
}
