package akkord.protocol.services.queue;

import akkord.protocol.codec.RecordHeader;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message of a queue. In a durable queue it is one record.
 *
 * @param key the routing key, MQTT topic or STOMP destination under which it was published, if the door has one
 * @param headers see {@link akkord.protocol.queue.MessageHeaders}
 */
public record QueueMessage(@Nullable ByteString key, ByteString body, List<RecordHeader> headers) {

    public QueueMessage {
        headers = List.copyOf(headers);
    }

    public static QueueMessage of(ByteString body, RecordHeader... headers) {
        return new QueueMessage(null, body, List.of(headers));
    }

    public static long bodyBytes(List<QueueMessage> messages) {
        return messages.stream().mapToLong(message -> message.body().size()).sum();
    }

    /** The bytes of key, body and headers. */
    public long sizeInBytes() {
        long bytes = body.size() + (key == null ? 0L : key.size());
        for (RecordHeader header : headers) {
            ByteString value = header.value();
            bytes += header.name().size() + (value == null ? 0L : value.size());
        }
        return bytes;
    }
}
