package akkord.protocol.door.http.follow;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.ServerEvent;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.grpc.v1.FetchedRecord;

/**
 * What a client that follows a topic is told.
 *
 * @param position where to go on behind this event
 * @param fields writes the rest of it
 */
record StreamEvent(String type, String position, Json.Writer fields) {

    private static final String RECORD = "record";

    /** Comes first, so that a client that began at the end and saw no record yet has a position, too. */
    static StreamEvent start(StreamPosition position) {
        return new StreamEvent("start", position.toString(), out -> {});
    }

    static StreamEvent record(
            StreamPosition behind, RecordFormat format, TopicPartition partition, FetchedRecord record) {
        return new StreamEvent(RECORD, behind.toString(), out -> {
            format.writeFields(out, partition, record);
            RecordFormat.writeDetails(out, record);
        });
    }

    /** The offsets from {@code from} to below {@code to} were deleted before they were read. */
    static StreamEvent gap(StreamPosition behind, int partition, long from, long to) {
        return new StreamEvent("gap", behind.toString(), out -> {
            out.writeNumberField("partition", partition);
            out.writeNumberField("from", from);
            out.writeNumberField("to", to);
        });
    }

    ServerEvent toServerEvent() {
        byte[] json = Json.write(out -> {
            out.writeStartObject();
            fields.write(out);
            out.writeEndObject();
        });
        return new ServerEvent(type.equals(RECORD) ? "" : type, position, akka.util.ByteString.fromArrayUnsafe(json));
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
