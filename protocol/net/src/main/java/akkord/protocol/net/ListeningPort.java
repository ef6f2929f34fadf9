package akkord.protocol.net;

import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.security.authentication.AuthenticationBounds;
import org.jspecify.annotations.Nullable;

/** One port of a {@link DoorListener}, with the state that its connections share. */
record ListeningPort(
        DoorPort.Binding binding,
        @Nullable ChannelTls tls,
        AuthenticationBounds loginBounds,
        PendingLogins pendingLogins) {

    /** An estimate; BoringSSL keeps most of a connection's state outside the heap. */
    private static final long TLS_BYTES = 14 << 10;

    static ListeningPort of(DoorPort.Binding binding, AuthenticationBounds bounds) {
        SecurityProtocol protocol = binding.security().protocol();
        // Without TLS and passwords a login costs nothing, so a burst of clients is limited only by the deadline.
        int pendingMax = protocol == SecurityProtocol.PLAINTEXT ? Integer.MAX_VALUE : bounds.connectionsMax();
        return new ListeningPort(
                binding,
                protocol.isEncrypted() ? new ChannelTls(binding.security()) : null,
                new AuthenticationBounds(
                        bounds.timeout(),
                        pendingMax,
                        bounds.requestBytesMax(),
                        bounds.waitingMax(),
                        bounds.jwksTimeout()),
                new PendingLogins());
    }

    /** The heap that TLS and WebSocket add to a connection. */
    long transportBytes() {
        return (tls == null ? 0 : TLS_BYTES) + (binding.url().isWebSocket() ? WebSocketHandshake.REQUEST_BYTES_MAX : 0);
    }
}
