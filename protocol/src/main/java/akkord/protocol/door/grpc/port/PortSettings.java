package akkord.protocol.door.grpc.port;

import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.grpc.connections}, where each bound is explained. */
record PortSettings(
        int headerBlockBytesMax,
        long unauthenticatedBytesMax,
        int unauthenticatedConnectionsMax,
        Duration handshakeTimeout) {
    static PortSettings from(Config root) {
        Config port = root.getConfig("akkord.grpc.connections");
        return new PortSettings(
                Math.toIntExact(port.getBytes("header-block-size-max")),
                port.getBytes("unauthenticated-size-max"),
                port.getInt("unauthenticated-max"),
                port.getDuration("handshake-timeout"));
    }
}
