package akkord.protocol.services.space;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.queue.CopyId;
import akkord.protocol.services.fanout.core.FilterSyntax;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/** Converts between the space's records, whose keys are MQTT topics, and the messages of {@code amq.topic}. */
public final class SpaceRecords {
    /**
     * The first header of a record that the exchange has routed already. Its value depends on topic and key, so that a record still
     * reaches the bindings if a stream processor has copied the header into it.
     */
    private static final ByteString ROUTED = ByteString.copyFromUtf8("akkord-routed");

    private static final ByteString MQTT_PREFIX = ByteString.copyFromUtf8("mqtt-");
    private static final ByteString MQTT_AFTER = ByteString.copyFromUtf8("mqtt-after");

    private SpaceRecords() {}

    /** Turns a routing key into an MQTT topic, or back. */
    public static String swapSeparators(String name) {
        if (name.indexOf('/') < 0) return name.replace('.', '/');
        if (name.indexOf('.') < 0) return name.replace('/', '.');
        char[] swapped = name.toCharArray();
        for (int at = 0; at < swapped.length; at++) {
            if (swapped[at] == '.') swapped[at] = '/';
            else if (swapped[at] == '/') swapped[at] = '.';
        }
        return new String(swapped);
    }

    /** The name that rules and routes see. MQTT's wildcards are ordinary characters in a key. */
    public static String nameOf(String key) {
        return swapSeparators(key).replace('+', '\uFFFD').replace('#', '\uFFFD');
    }

    /** The narrowest MQTT filter that matches all keys of a binding's pattern. */
    public static String filterOf(String pattern) {
        List<String> levels = new ArrayList<>();
        for (String word : FilterSyntax.AMQP.levels(pattern)) {
            levels.add(
                    switch (word) {
                        case "*" -> "+";
                        case "#" -> "#";
                        default -> nameOf(word);
                    });
            if (word.equals("#")) break;
        }
        return String.join("/", levels);
    }

    /** Leaves out MQTT's own headers, which a client may have copied from a message that it received. */
    public static LogRecord routed(String topic, LogRecord message) {
        ByteString key = ByteString.copyFromUtf8(swapSeparators(message.keyText()));
        List<RecordHeader> headers = new ArrayList<>(message.headers().size() + 1);
        headers.add(new RecordHeader(ROUTED, mark(topic, key)));
        for (RecordHeader header : message.headers())
            if (!header.name().startsWith(MQTT_PREFIX) && !header.name().equals(ROUTED)) headers.add(header);
        return new LogRecord(key, message.value(), headers);
    }

    /** Whether the headers are those of a {@link #routed} record, or a copy of them. */
    public static boolean isFromExchange(List<RecordHeader> headers) {
        return !headers.isEmpty() && headers.get(0).name().equals(ROUTED);
    }

    public static boolean wasRouted(String topic, LogRecord record) {
        return isFromExchange(record.headers())
                && record.headers().get(0).valueOrEmpty().equals(mark(topic, record.keyOrEmpty()));
    }

    /** The record with its routing key, and without the headers that only order the log. */
    public static LogRecord asMessage(String key, LogRecord record) {
        List<RecordHeader> headers = new ArrayList<>(record.headers().size());
        for (RecordHeader header : record.headers()) {
            ByteString name = header.name();
            if (!name.equals(ROUTED) && !name.equals(MQTT_AFTER) && !name.equals(CopyId.HEADER_NAME))
                headers.add(header);
        }
        return new LogRecord(
                record.offset(), record.timestampMillis(), ByteString.copyFromUtf8(key), record.value(), headers);
    }

    private static ByteString mark(String topic, ByteString key) {
        return ByteString.copyFromUtf8(Hashing.murmur3_32_fixed(topic.hashCode())
                .hashBytes(key.toByteArray())
                .toString());
    }
}
