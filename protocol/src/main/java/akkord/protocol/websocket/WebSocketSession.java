package akkord.protocol.websocket;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The door's end of one WebSocket. The HTTP port has at most one call of each method in progress. Any thread. */
public interface WebSocketSession {

    /** Passes on a message of the client, or a part of one. Completes when the door wants more. */
    CompletionStage<?> receive(byte[] bytes);

    /** The next messages for the client; none once the door has closed the session. Those of the previous call count as sent. */
    CompletionStage<Outgoing> nextMessages();

    /** The client takes no more messages, but its last ones may still be on their way to {@link #receive}. */
    void endOutput();

    /** The client has closed the WebSocket, or its connection has ended. Bytes that were received are still processed. */
    void close();

    /**
     * Whole messages, or pieces of the {@link LongMessage} in progress, and never both.
     *
     * @param begins set if these are the first pieces of that message
     */
    record Outgoing(List<byte[]> parts, @Nullable LongMessage begins) {
        public static final Outgoing CLOSED = new Outgoing(List.of(), null);
    }
}
