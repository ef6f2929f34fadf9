package akkord.protocol.websocket;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;

/**
 * The HTTP connection that carries a WebSocket.
 *
 * @param onLoggedIn lifts the HTTP port's limits on unauthenticated connections
 * @param abort closes the socket without a closing handshake, and logs the given reason; does nothing if it is closed
 */
public record WebSocketPeer(
        InetSocketAddress address, Optional<SSLSession> tls, Runnable onLoggedIn, Consumer<String> abort) {}
