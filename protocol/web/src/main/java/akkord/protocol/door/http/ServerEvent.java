package akkord.protocol.door.http;

import akka.util.ByteString;

/**
 * One Server-Sent Event.
 *
 * <p>
 *
 * @param name if empty, the event's type is "message"
 * @param id the client sends it as Last-Event-ID when it reconnects; if empty, the previous id stays
 * @param json must be a single line
 */
public record ServerEvent(String name, String id, ByteString json) {

    public static final String TYPE = "text/event-stream";

    private static final ByteString END = ByteString.fromString("\n\n");

    /** @param value a tree, or records, lists and maps */
    public static ServerEvent of(String name, Object value) {
        return new ServerEvent(name, "", ByteString.fromArrayUnsafe(Json.bytes(value)));
    }

    /** The id comes last: some clients record it at once, even if the connection then breaks within the data. */
    ByteString bytes() {
        return ByteString.fromString(name.isEmpty() ? "data: " : "event: " + name + "\ndata: ")
                .concat(json)
                .concat(id.isEmpty() ? END : ByteString.fromString("\nid: " + id + "\n\n"));
    }
}
