package akkord.protocol.door.stomp.destination;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.queue.MessageHeaders;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts between the headers of frames and those of records. */
public final class HeaderMapping {

    public static final String KEY = "akkord-key";
    public static final String PARTITION = "akkord-partition";
    public static final String OFFSET = "akkord-offset";
    public static final String TIMESTAMP = "akkord-timestamp";
    public static final String DELIVERY_COUNT = "x-delivery-count";

    /** The number of a record's headers, counting its key, that did not fit into the frame. */
    private static final String OMITTED = "akkord-omitted-headers";

    /** Of the names and values in a MESSAGE frame, before encoding. Encoding takes about ten times their size. */
    private static final int FRAME_HEADER_BYTES_MAX = 256 << 10;

    /** These describe a frame, not its message. They are not stored, and a stored header cannot replace them. */
    private static final Set<String> OF_FRAME = Set.of(
            "destination",
            "receipt",
            "transaction",
            "content-length",
            "message-id",
            "subscription",
            "ack",
            "redelivered",
            DELIVERY_COUNT,
            OMITTED,
            KEY,
            PARTITION,
            OFFSET,
            TIMESTAMP);

    /** RabbitMQ's headers, each with the one that queues interpret. */
    private static final List<Map.Entry<String, String>> ALIASES = List.of(
            Map.entry("expiration", MessageHeaders.TTL),
            Map.entry("priority", MessageHeaders.PRIORITY),
            Map.entry("x-delay", MessageHeaders.DELAY));

    private HeaderMapping() {}

    /**
     * The headers to store for a SEND frame.
     *
     * @param replyTo replaces the frame's {@code reply-to}; null to keep that
     */
    static List<RecordHeader> toRecord(Frame send, Destination destination, @Nullable String replyTo) {
        List<RecordHeader> headers = new ArrayList<>(send.headers().size());
        send.headers().forEach((name, value) -> {
            if (replyTo != null && name.equals(MessageHeaders.REPLY_TO)) headers.add(MessageHeaders.of(name, replyTo));
            else if (!OF_FRAME.contains(name)) headers.add(MessageHeaders.of(name, value));
        });
        if (!(destination instanceof Destination.Log))
            for (Map.Entry<String, String> alias : ALIASES) {
                if (isPastDelay(send, alias.getKey())) continue;
                long number = send.number(alias.getKey(), MessageHeaders.NUMBER_MAX, -1);
                if (number >= 0 && send.header(alias.getValue()) == null)
                    headers.add(MessageHeaders.of(alias.getValue(), Long.toString(number)));
            }
        if (destination instanceof Destination.Routed)
            for (String delay : List.of("x-delay", MessageHeaders.DELAY, MessageHeaders.DELIVER_AT))
                if (send.header(delay) != null && !isPastDelay(send, delay))
                    throw StompException.invalid(
                            "only a queue delays messages: leave out " + delay + ", or use /queue/");
        MessageHeaders.problem(headers).ifPresent(problem -> {
            throw StompException.invalid(problem);
        });
        return headers;
    }

    /** A delayed exchange negates {@code x-delay}, and a consumer may send the message on with that header. */
    private static boolean isPastDelay(Frame send, String header) {
        String value = header.equals("x-delay") ? send.header(header) : null;
        return value != null && value.startsWith("-") && Longs.tryParse(value) != null;
    }

    /**
     * The headers of a MESSAGE frame that come from its record. Of a repeated header the last counts, as in all records.
     *
     * @param key null if the record has none, or the destination shows it
     */
    public static Map<String, String> toFrame(@Nullable ByteString key, List<RecordHeader> stored) {
        Map<String, String> headers = new LinkedHashMap<>();
        int room = FRAME_HEADER_BYTES_MAX;
        int omitted = 0;
        for (RecordHeader header : stored) {
            ByteString value = Objects.requireNonNullElse(header.value(), ByteString.EMPTY);
            int bytes = header.name().size() + value.size();
            if (bytes > room) {
                omitted++;
                continue;
            }
            room -= bytes;
            String name = header.name().toStringUtf8();
            if (!name.isEmpty() && name.indexOf(0) < 0 && !OF_FRAME.contains(name)) put(headers, name, value);
        }
        showAmqpProperties(headers);
        if (key != null && key.size() > room) omitted++;
        else if (key != null) put(headers, KEY, key);
        if (omitted > 0) headers.put(OMITTED, Integer.toString(omitted));
        return headers;
    }

    /** Gives the properties of a message from AMQP the names and forms of RabbitMQ's dialect. */
    private static void showAmqpProperties(Map<String, String> headers) {
        if (headers.containsKey(MessageHeaders.PRIORITY))
            headers.putIfAbsent("priority", headers.get(MessageHeaders.PRIORITY));
        if (headers.containsKey(MessageHeaders.TTL)) headers.putIfAbsent("expiration", headers.get(MessageHeaders.TTL));
        headers.computeIfPresent(
                MessageHeaders.REPLY_TO, (name, to) -> to.startsWith("amq.gen-") ? Destination.REPLY_QUEUE + to : to);
    }

    /** Whether a header can carry these bytes. Many clients take any NUL for the frame's end. */
    public static boolean isText(ByteString bytes) {
        for (int index = 0; index < bytes.size(); index++) if (bytes.byteAt(index) == 0) return false;
        return bytes.isValidUtf8();
    }

    private static void put(Map<String, String> headers, String name, ByteString value) {
        String text = value.toStringUtf8();
        // Decoding replaces malformed bytes, so only a text with the replacement character needs the check.
        if (text.indexOf(0) < 0 && (text.indexOf('\uFFFD') < 0 || value.isValidUtf8())) headers.put(name, text);
        else headers.put(name + "-base64", Base64.getEncoder().encodeToString(value.toByteArray()));
    }
}
