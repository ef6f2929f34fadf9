package akkord.protocol.door.grpc.port;

import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.grpc.connections}, where each bound is explained. */
record PortSettings(
        int headerBlockBytesMax,
        long unauthenticatedBytesMax,
        int unauthenticatedConnectionsMax,
        long encryptedConnectionsMax,
        Duration handshakeTimeout) {
    /** Akka's buffers for TLS, the engine, and the stages of HTTP/2. */
    static final long ENCRYPTED_CONNECTION_BYTES = 100 * 1024;

    /** The stages of HTTP/2, measured at 45 to 65 KB. */
    static final long PLAIN_CONNECTION_BYTES = 64 * 1024;

    /**
     * The body limit of an upgrade request: the size of a header block, and within the limit for unauthenticated
     * connections.
     */
    long upgradeBodyBytesMax() {
        return Math.min(headerBlockBytesMax, unauthenticatedBytesMax / 2);
    }

    static PortSettings from(Config root) {
        Config port = root.getConfig("akkord.grpc.connections");
        int encryptedMax = port.getInt("encrypted-max");
        return new PortSettings(
                Math.toIntExact(port.getBytes("header-block-size-max")),
                port.getBytes("unauthenticated-size-max"),
                port.getInt("unauthenticated-max"),
                encryptedMax > 0 ? encryptedMax : Long.MAX_VALUE,
                port.getDuration("handshake-timeout"));
    }
}
