package akkord.protocol.door.grpc.port;

import akka.util.ByteString;

/**
 * Opens stream 1 of an upgraded connection by a frame, as if the client had sent it. Akka HTTP's own mode for upgrades opens that stream
 * only with its answer: it drops the answer if another request has begun before, and a stopping node does not wait for it.
 */
final class FirstStream {
    static final int ID = 1;

    /**
     * A frame HEADERS that ends its stream, with {@code GET http /} out of the static table (RFC 7541, appendix A), which leaves the
     * client's own table as it is. The request that made the offer takes the place of this one.
     */
    private static final ByteString OPENING = ByteString.fromInts(0, 0, 3, 1, 5, 0, 0, 0, ID, 0x82, 0x86, 0x84);

    private int prefaceBytesLeft = FrameHeads.PREFACE_BYTES;

    /** Takes all that the client sends. Not before the preface: curl gives up if much arrives together with the status 101. */
    ByteString openedBehindPreface(ByteString chunk) {
        if (prefaceBytesLeft == 0) return chunk;
        int ofPreface = Math.min(prefaceBytesLeft, chunk.size());
        prefaceBytesLeft -= ofPreface;
        return prefaceBytesLeft > 0
                ? chunk
                : chunk.take(ofPreface).concat(OPENING).concat(chunk.drop(ofPreface));
    }
}
