package akkord.protocol.door.http.follow;

import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.ServerEvent;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.services.client.TailEvent;

/**
 * A {@link TailEvent} as JSON.
 *
 * @param position where the client continues after this event
 * @param fields writes the other fields
 */
record StreamEvent(String type, String position, Json.Writer fields) {

    private static final String RECORD = "record";

    static StreamEvent of(TailEvent event, RecordFormat format) {
        if (event instanceof TailEvent.Fetched fetched)
            return new StreamEvent(RECORD, event.position(), out -> {
                format.writeFields(out, fetched.partition(), fetched.record());
                RecordFormat.writeDetails(out, fetched.record());
            });
        if (event instanceof TailEvent.Gap gap)
            return new StreamEvent("gap", event.position(), out -> {
                out.writeNumberField("partition", gap.partition());
                out.writeNumberField("from", gap.from());
                out.writeNumberField("to", gap.to());
            });
        return new StreamEvent("start", event.position(), out -> {});
    }

    ServerEvent toServerEvent() {
        var json = Json.inPieces(out -> {
            out.writeStartObject();
            fields.write(out);
            out.writeEndObject();
        });
        return new ServerEvent(type.equals(RECORD) ? "" : type, position, json);
    }

    byte[] toMessage() {
        return Json.write(out -> {
            out.writeStartObject();
            out.writeStringField("type", type);
            fields.write(out);
            out.writeStringField("position", position);
            out.writeEndObject();
        });
    }
}
