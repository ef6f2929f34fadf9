package akkord.protocol.door.stomp.subscription;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.door.stomp.destination.HeaderMapping;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a MESSAGE frame.
 *
 * @param key null if the message has none, or its destination shows it
 * @param failures the number of earlier deliveries that were not acknowledged, as far as they were counted
 */
record Message(
        String destination,
        Position position,
        long timestampMillis,
        boolean redelivered,
        int failures,
        @Nullable ByteString key,
        List<RecordHeader> headers,
        ByteString body) {

    static Message of(Destination.InTopic from, int partition, LogRecord record, boolean redelivered, int failures) {
        ByteString key = record.key();
        String destination = from instanceof Destination.Routed routed ? routed.prefix() : "/log/" + from.topic();
        if (from instanceof Destination.Routed && key != null && HeaderMapping.isText(key)) {
            destination += key.toStringUtf8();
            key = null;
        }
        return new Message(
                destination,
                new Position(partition, record.offset()),
                record.timestampMillis(),
                redelivered,
                failures,
                key,
                record.headers(),
                record.valueOrEmpty());
    }
}
