package akkord.protocol.door.grpc.port;

import akka.util.ByteString;

/** Follows the frames that one HTTP/2 client sends, since Akka HTTP collects a header block of any size. */
final class HeaderBlockBound {

    private static final int END_HEADERS = 4;

    private final int bytesMax;
    private final FrameHeads frames = new FrameHeads(FrameHeads.PREFACE_BYTES, this::frameBegins);
    private long blockBytes;
    private boolean insideBlock;

    /** @param bytesMax of a header block with all its continuations, and of any other frame that is not data */
    HeaderBlockBound(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** False once a frame header has announced more than the limit. */
    boolean admits(ByteString chunk) {
        frames.scan(chunk);
        return blockBytes <= bytesMax;
    }

    private void frameBegins(int type, int flags, int streamId, int payloadBytes) {
        if (blockBytes > bytesMax) return;
        // Frames of unknown types are dropped unseen, so only the flag END_HEADERS may end the count.
        boolean continues = insideBlock;
        if (type == FrameHeads.HEADERS || type == FrameHeads.CONTINUATION) insideBlock = (flags & END_HEADERS) == 0;
        if (type != FrameHeads.DATA) blockBytes = (continues ? blockBytes : 0) + FrameHeads.HEAD_BYTES + payloadBytes;
    }
}
