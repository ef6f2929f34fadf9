package akkord.protocol.door.mqtt.packet;

import static com.google.protobuf.ByteString.copyFromUtf8;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.door.mqtt.packet.Message.UserProperty;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.UserIds;
import akkord.protocol.services.space.SpaceRecords;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts between messages and records. The topic is the key, the payload is the value, and everything else is in headers. */
public final class MessageRecords {

    /** The header that orders a message after those in other partitions. */
    public static final String AFTER = "mqtt-after";

    /** In the topic of retained messages, the header that names the message's record in its routed topic. */
    public static final String ORIGIN = "mqtt-origin";

    private static final String OWN_PREFIX = "mqtt-";
    private static final String QOS = "mqtt-qos";
    private static final String RETAIN = "mqtt-retain";
    private static final String CLIENT_ID = "mqtt-client-id";
    private static final String PAYLOAD_FORMAT = "mqtt-payload-format";

    /** Precedes the name of a user property that would otherwise be read as one of the message's own fields. */
    private static final String ESCAPE = "mqtt-user-";

    private static final String AMQP_ESCAPE = "amqp-header-";
    private static final String AMQP_BODY = "amqp-body";

    private static final Set<String> COMMON = Set.of(
            MessageHeaders.EXPIRES_AT,
            MessageHeaders.CONTENT_TYPE,
            MessageHeaders.REPLY_TO,
            MessageHeaders.CORRELATION_ID);

    private static final ByteString ONE = copyFromUtf8("1");
    private static final ByteString RETAIN_NAME = copyFromUtf8(RETAIN);
    private static final ByteString QOS_NAME = copyFromUtf8(QOS);
    private static final ByteString CLIENT_ID_NAME = copyFromUtf8(CLIENT_ID);
    private static final List<RecordHeader> QOS_HEADERS =
            List.of(header(QOS, copyFromUtf8("0")), header(QOS, ONE), header(QOS, copyFromUtf8("2")));

    private MessageRecords() {}

    public static LogRecord record(Message message) {
        List<RecordHeader> headers = new ArrayList<>(3);
        headers.add(QOS_HEADERS.get(message.qos()));
        headers.add(new RecordHeader(CLIENT_ID_NAME, copyFromUtf8(message.publisher())));
        if (message.retain()) headers.add(header(RETAIN, ONE));
        Message.Properties own = message.properties();
        if (own.isText()) headers.add(header(PAYLOAD_FORMAT, ONE));
        if (own.expiresAtMillis() != 0)
            headers.add(header(MessageHeaders.EXPIRES_AT, copyFromUtf8(Long.toString(own.expiresAtMillis()))));
        if (own.contentType() != null)
            headers.add(header(MessageHeaders.CONTENT_TYPE, copyFromUtf8(own.contentType())));
        if (own.responseTopic() != null)
            headers.add(header(MessageHeaders.REPLY_TO, copyFromUtf8(own.responseTopic())));
        if (own.correlationData() != null) headers.add(header(MessageHeaders.CORRELATION_ID, own.correlationData()));
        for (UserProperty each : own.user()) {
            boolean isReserved = each.name().startsWith(OWN_PREFIX) || COMMON.contains(each.name());
            headers.add(header(isReserved ? ESCAPE + each.name() : each.name(), copyFromUtf8(each.value())));
        }
        return new LogRecord(copyFromUtf8(message.topic()), message.payload(), headers);
    }

    /** A record's MQTT topic: its key or, if that is no valid topic name, the name of the topic that stores it. */
    public static String topic(String storedIn, ByteString recordKey) {
        String key = text(recordKey);
        return key != null && TopicFilters.isName(key) ? key : storedIn;
    }

    public static boolean isFromMqtt(LogRecord record) {
        return record.headers().size() > 0 && record.headers().get(0).name().equals(QOS_NAME);
    }

    /** Whether the record was published to the space, and not written to its topic directly. */
    public static boolean isPublished(LogRecord record) {
        return isFromMqtt(record) || SpaceRecords.isFromExchange(record.headers());
    }

    /** Whether an MQTT client has published the record with the retain flag. */
    public static boolean isRetained(LogRecord record) {
        return isFromMqtt(record)
                && record.headers().size() > 2
                && record.headers().get(2).name().equals(RETAIN_NAME)
                && record.headers().get(2).valueOrEmpty().equals(ONE);
    }

    public static LogRecord withHeader(LogRecord record, String name, String value) {
        return record.withHeader(MessageHeaders.of(name, value));
    }

    /** The parts of a header's value, which has colons between them. Empty if the record lacks the header. */
    public static List<String> headerParts(LogRecord record, String name) {
        for (RecordHeader header : record.headers())
            if (header.nameText().equals(name))
                return Splitter.on(':')
                        .limit(4)
                        .splitToList(header.valueOrEmpty().toStringUtf8());
        return List.of();
    }

    /** A record from another door has QoS 2, so the subscription decides. Headers that MQTT cannot carry are left out. */
    public static Message message(String topic, ByteString payload, List<RecordHeader> headers) {
        int qos = 2;
        boolean retain = false;
        boolean isText = false;
        long expiresAtMillis = 0;
        String publisher = "";
        String contentType = null;
        String responseTopic = null;
        ByteString correlationData = null;
        List<UserProperty> user = new ArrayList<>(0);
        for (RecordHeader header : SpaceRecords.isFromExchange(headers) ? fromExchange(headers) : headers) {
            String name = header.nameText();
            if (name.equals(AFTER)) continue;
            if (name.equals(MessageHeaders.CORRELATION_ID)
                    && header.valueOrEmpty().size() <= TopicFilters.BYTES_MAX) correlationData = header.valueOrEmpty();
            String value = text(header.valueOrEmpty());
            if (value == null) continue;
            switch (name) {
                case QOS -> qos = value.equals("0") ? 0 : value.equals("1") ? 1 : 2;
                case RETAIN -> retain = value.equals("1");
                case CLIENT_ID -> publisher = value;
                case PAYLOAD_FORMAT -> isText = value.equals("1");
                case MessageHeaders.EXPIRES_AT ->
                    expiresAtMillis = Math.max(
                            0,
                            Math.min(MessageHeaders.NUMBER_MAX, Objects.requireNonNullElse(Longs.tryParse(value), 0L)));
                case MessageHeaders.CONTENT_TYPE -> contentType = value;
                case MessageHeaders.REPLY_TO -> responseTopic = TopicFilters.isName(value) ? value : null;
                case MessageHeaders.CORRELATION_ID, ORIGIN -> {}
                default -> {
                    String own = text(copyFromUtf8(name.startsWith(ESCAPE) ? name.substring(ESCAPE.length()) : name));
                    if (own != null) user.add(new UserProperty(own, value));
                }
            }
        }
        Message.Properties properties = new Message.Properties(
                isText, expiresAtMillis, contentType, responseTopic, correlationData, List.copyOf(user));
        if (properties.equals(Message.Properties.NONE)) properties = Message.Properties.NONE;
        return new Message(topic, payload, qos, retain, properties, publisher);
    }

    /** Keeps the application's headers and the properties that MQTT has too. */
    private static List<RecordHeader> fromExchange(List<RecordHeader> stored) {
        List<RecordHeader> headers = new ArrayList<>();
        for (RecordHeader header : stored) {
            String name = header.nameText();
            if (name.equals(AMQP_BODY) && header.valueOrEmpty().toStringUtf8().equals("string"))
                headers.add(header(PAYLOAD_FORMAT, ONE));
            else if (name.startsWith(AMQP_ESCAPE))
                headers.add(header(ESCAPE + name.substring(AMQP_ESCAPE.length()), header.valueOrEmpty()));
            else if (COMMON.contains(name)
                    || !(name.startsWith("akkord-") || name.startsWith("amqp-") || name.equals("persistent")))
                headers.add(header);
        }
        return headers;
    }

    /** Null unless the bytes are a valid MQTT string. */
    private static @Nullable String text(ByteString bytes) {
        if (bytes.size() > TopicFilters.BYTES_MAX || !bytes.isValidUtf8()) return null;
        String text = bytes.toStringUtf8();
        return text.indexOf('\0') < 0 ? text : null;
    }

    private static RecordHeader header(String name, ByteString value) {
        return new RecordHeader(copyFromUtf8(name), value);
    }

    /** Escapes {@code user-id}, which a queue's consumers take for a checked sender. MQTT's subscribers get the property unchanged. */
    public static LogRecord forQueue(LogRecord record) {
        List<RecordHeader> headers = new ArrayList<>(record.headers());
        headers.replaceAll(each ->
                each.nameText().equals(UserIds.HEADER) ? header(ESCAPE + UserIds.HEADER, each.valueOrEmpty()) : each);
        return new LogRecord(record.key(), record.value(), headers);
    }
}
