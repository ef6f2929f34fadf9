package akkord.protocol.door.stomp.subscription;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.door.stomp.destination.HeaderMapping;
import akkord.protocol.grpc.v1.FetchedRecord;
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

    static Message of(
            Destination.InTopic from, int partition, FetchedRecord record, boolean redelivered, int failures) {
        ByteString key = record.hasKey() ? record.getKey() : null;
        String destination = from instanceof Destination.Routed routed ? routed.prefix() : "/log/" + from.topic();
        if (from instanceof Destination.Routed && key != null && HeaderMapping.isText(key)) {
            destination += key.toStringUtf8();
            key = null;
        }
        return new Message(
                destination,
                new Position(partition, record.getOffset()),
                record.getTimestampMs(),
                redelivered,
                failures,
                key,
                record.getHeadersList().stream()
                        .map(header -> new RecordHeader(header.getNameBytes(), header.getValue()))
                        .toList(),
                record.getValue());
    }
}
