package akkord.protocol.net;

import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.security.authentication.AuthenticationBounds;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import org.jspecify.annotations.Nullable;

/** One port of a {@link DoorListener}, with the state that its connections share. */
record ListeningPort(
        DoorPort.Binding binding,
        @Nullable ChannelTls tls,
        AuthenticationBounds loginBounds,
        PendingLogins pendingLogins) {

    /** An estimate; BoringSSL keeps most of a connection's state outside the heap. */
    private static final long TLS_BYTES = 14 << 10;

    private static final int PLAIN_ACCEPTS_MAX = 1024;
    private static final int SECURED_ACCEPTS_MAX = 64;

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

    /**
     * Clients that are accepted together share their writes to the log, and a client that finds the socket's backlog full waits a second
     * for its retry. A secured port accepts fewer, because it closes the pending logins above its limit.
     */
    RecvByteBufAllocator acceptPace() {
        ServerChannelRecvByteBufAllocator pace = new ServerChannelRecvByteBufAllocator();
        if (binding.security().protocol() != SecurityProtocol.PLAINTEXT)
            return pace.maxMessagesPerRead(SECURED_ACCEPTS_MAX);
        // By default Netty's epoll transport takes an accept for a short read, and stops after the first.
        return pace.respectMaybeMoreData(false).maxMessagesPerRead(PLAIN_ACCEPTS_MAX);
    }

    /** The heap that TLS and WebSocket add to a connection. */
    long transportBytes() {
        return (tls == null ? 0 : TLS_BYTES) + (binding.url().isWebSocket() ? WebSocketHandshake.REQUEST_BYTES_MAX : 0);
    }
}
