package akkord.protocol.websocket;

import java.util.List;
import java.util.function.Function;

/**
 * A door's protocol at a path of the HTTP port. The port checks the page's origin but no credentials: the client logs in with the
 * door's protocol.
 *
 * @param path such as {@code /stomp}
 * @param summary for the OpenAPI description
 * @param subprotocols the preferred one first; a client that offers none is accepted too
 * @param accept called for each new WebSocket; must not block
 */
public record WebSocketEndpoint(
        String path,
        String summary,
        List<String> subprotocols,
        MessageType messageType,
        Function<WebSocketPeer, WebSocketSession> accept) {

    /** The type of the messages to the client. Both types are accepted from it. */
    public enum MessageType {
        BINARY,
        /** Text, except for messages that are not valid UTF-8. */
        TEXT_IF_VALID
    }
}
