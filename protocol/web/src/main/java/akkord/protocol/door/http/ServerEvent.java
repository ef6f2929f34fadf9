package akkord.protocol.door.http;

import akka.util.ByteString;

/**
 * One Server-Sent Event.
 *
 * @param name empty: "message"
 * @param id what the client gives back as Last-Event-ID when it comes again; empty: the one before stays
 * @param json of one line
 */
public record ServerEvent(String name, String id, ByteString json) {

    public static final String TYPE = "text/event-stream";

    private static final ByteString END = ByteString.fromString("\n\n");

    /** @param value a tree, or records, lists and maps */
    public static ServerEvent of(String name, Object value) {
        return new ServerEvent(name, "", ByteString.fromArrayUnsafe(Json.bytes(value)));
    }

    public ServerEvent withId(String newId) {
        return new ServerEvent(name, newId, json);
    }

    /** The id comes last: some clients take it for seen at once, also when the connection breaks within the data. */
    ByteString bytes() {
        return ByteString.fromString(name.isEmpty() ? "data: " : "event: " + name + "\ndata: ")
                .concat(json)
                .concat(id.isEmpty() ? END : ByteString.fromString("\nid: " + id + "\n\n"));
    }
}
