package akkord.protocol.door.grpc.port;

import akka.util.ByteString;

/**
 * Opens stream 1 of an upgraded connection by injecting a frame, as if the client had sent it. Akka HTTP's own upgrade
 * mode opens that stream only with its response: it drops the response if another request has begun earlier, and a
 * stopping node does not wait for it.
 */
final class FirstStream {
    static final int ID = 1;

    /**
     * A HEADERS frame that ends its stream, with {@code GET http /} from the static table (RFC 7541, appendix A), which
     * leaves the client's dynamic table unchanged. The upgrade request replaces this placeholder.
     */
    private static final ByteString OPENING = ByteString.fromInts(0, 0, 3, 1, 5, 0, 0, 0, ID, 0x82, 0x86, 0x84);

    private int prefaceBytesLeft = FrameHeads.PREFACE_BYTES;

    /**
     * Passes on the client's bytes and injects the frame after the preface. Not earlier: curl gives up if much data
     * arrives together with the status 101.
     */
    ByteString openedBehindPreface(ByteString chunk) {
        if (prefaceBytesLeft == 0) return chunk;
        int ofPreface = Math.min(prefaceBytesLeft, chunk.size());
        prefaceBytesLeft -= ofPreface;
        return prefaceBytesLeft > 0
                ? chunk
                : chunk.take(ofPreface).concat(OPENING).concat(chunk.drop(ofPreface));
    }
}
