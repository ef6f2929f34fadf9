package akkord.protocol.websocket;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The door's end of one WebSocket. The HTTP port has at most one call of each method in progress. Any thread. */
public interface WebSocketSession {

    /** Passes on a message of the client, or a part of one. Completes when the door wants more. */
    CompletionStage<?> receive(byte[] bytes);

    /** The next messages for the client; none once the door has closed the session. Those of the previous call count as sent. */
    CompletionStage<List<byte[]>> nextMessages();

    /** The client has closed the WebSocket, or its connection has ended. Bytes that were received are still processed. */
    void close();
}
