package akkord.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A record to write. Immutable: arrays are copied, and each {@code with} gives another record. Text is UTF-8. */
public final class ProducerRecord {

    /** The topic and partition of one request. If the partition is null, the node chooses it. */
    record Destination(String topic, @Nullable Integer partition) {}

    private final Destination destination;
    private final NewRecord content;

    private ProducerRecord(Destination destination, NewRecord.Builder content) {
        this.destination = destination;
        this.content = content.build();
    }

    private static ProducerRecord to(String topic, NewRecord.Builder content) {
        return new ProducerRecord(new Destination(Objects.requireNonNull(topic, "topic"), null), content);
    }

    public static ProducerRecord of(String topic, byte[] value) {
        return to(topic, NewRecord.newBuilder().setValue(ByteString.copyFrom(value)));
    }

    public static ProducerRecord of(String topic, String value) {
        return of(topic, value.getBytes(UTF_8));
    }

    /** A record without a value, which deletes its key from a compacted topic. */
    public static ProducerRecord tombstone(String topic, byte[] key) {
        return to(topic, NewRecord.newBuilder()).withKey(key);
    }

    public static ProducerRecord tombstone(String topic, String key) {
        return tombstone(topic, key.getBytes(UTF_8));
    }

    /** The key chooses the partition, the same one as with Kafka's Java client. */
    public ProducerRecord withKey(byte[] key) {
        return new ProducerRecord(destination, content.toBuilder().setKey(ByteString.copyFrom(key)));
    }

    public ProducerRecord withKey(String key) {
        return withKey(key.getBytes(UTF_8));
    }

    /** Adds a header; names may repeat. */
    public ProducerRecord withHeader(String name, byte[] value) {
        Header.Builder header = Header.newBuilder().setName(name).setValue(ByteString.copyFrom(value));
        return new ProducerRecord(destination, content.toBuilder().addHeaders(header));
    }

    public ProducerRecord withHeader(String name, String value) {
        return withHeader(name, value.getBytes(UTF_8));
    }

    /** Sets the timestamp. The default is the time at which the record is sent, by the node's clock. */
    public ProducerRecord withTimestamp(Instant timestamp) {
        return new ProducerRecord(destination, content.toBuilder().setTimestampMs(timestamp.toEpochMilli()));
    }

    /** Sets the partition, regardless of the key. */
    public ProducerRecord withPartition(int partition) {
        return new ProducerRecord(new Destination(destination.topic(), partition), content.toBuilder());
    }

    Destination destination() {
        return destination;
    }

    NewRecord content() {
        return content;
    }
}
