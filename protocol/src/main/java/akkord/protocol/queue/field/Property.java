package akkord.protocol.queue.field;

import akkord.protocol.queue.MessageHeaders;

/**
 * The standard properties of a message in AMQP 0-9-1, AMQP 1.0 and JMS, with the record header and the class of each. A stored value
 * that does not fit the class, as a Kafka producer may have written it, is shown as an application's header instead.
 */
public enum Property {
    /** String. */
    CONTENT_TYPE(MessageHeaders.CONTENT_TYPE, FieldType.STRING),
    /** String. */
    CONTENT_ENCODING(MessageHeaders.CONTENT_ENCODING, FieldType.STRING),
    /** Boolean: 0-9-1's delivery mode 2 or 1, 1.0's {@code durable}. It does not change how the message is stored. */
    PERSISTENT("persistent", FieldType.BOOLEAN),
    /** Integer, 0 to 255. */
    PRIORITY(MessageHeaders.PRIORITY, FieldType.INT),
    /** String; from 1.0 also {@link Unsigned}, UUID or ByteString. */
    CORRELATION_ID(MessageHeaders.CORRELATION_ID, FieldType.STRING),
    /** String: the name of a queue as 0-9-1 writes it, without a prefix such as {@code /queues/}; or any other address. */
    REPLY_TO(MessageHeaders.REPLY_TO, FieldType.STRING),
    /** Long, in milliseconds: 0-9-1's {@code expiration}, 1.0's {@code ttl}. */
    TTL(MessageHeaders.TTL, FieldType.LONG),
    /** Instant: 1.0's {@code absolute-expiry-time}. */
    EXPIRES_AT(MessageHeaders.EXPIRES_AT, FieldType.TIMESTAMP),
    /** Instant: JMS's delivery time. */
    DELIVER_AT(MessageHeaders.DELIVER_AT, FieldType.TIMESTAMP),
    /** Long, in milliseconds: the delay of the delivery. */
    DELAY(MessageHeaders.DELAY, FieldType.LONG),
    /** String; from 1.0 also {@link Unsigned}, UUID or ByteString. */
    MESSAGE_ID(MessageHeaders.MESSAGE_ID, FieldType.STRING),
    /** Instant: 0-9-1's {@code timestamp}, 1.0's {@code creation-time}. */
    TIMESTAMP("amqp-timestamp", FieldType.TIMESTAMP),
    /** String: 0-9-1's {@code type}, 1.0's {@code subject}, JMSType. */
    TYPE("type", FieldType.STRING),
    /** String. */
    USER_ID("user-id", FieldType.STRING),
    /** String. */
    APP_ID("app-id", FieldType.STRING),
    /** String. */
    CLUSTER_ID("amqp-cluster-id", FieldType.STRING),
    /** String: 1.0's {@code to}. */
    TO("amqp-to", FieldType.STRING),
    /** String. */
    GROUP_ID("amqp-group-id", FieldType.STRING),
    /** Long. */
    GROUP_SEQUENCE("amqp-group-sequence", FieldType.LONG),
    /** String. */
    REPLY_TO_GROUP_ID("amqp-reply-to-group-id", FieldType.STRING),
    /** String, chosen by the 1.0 door: the kind of section that the body came from. Absent for plain bytes. */
    BODY_FORMAT("amqp-body", FieldType.STRING),
    /** String: the exchange to which the message was published. The node sets it. Absent for the default exchange. */
    EXCHANGE(MessageHeaders.EXCHANGE, FieldType.STRING),
    /** String: identifies the publisher's connection or client, for JMS's {@code no-local}. Doors do not show it. */
    ORIGIN("akkord-origin", FieldType.STRING);

    private final String header;
    private final FieldType type;

    Property(String header, FieldType type) {
        this.header = header;
        this.type = type;
    }

    /** The name of the record header. */
    public String header() {
        return header;
    }

    FieldType type() {
        return type;
    }

    boolean isOfAnyType() {
        return this == MESSAGE_ID || this == CORRELATION_ID;
    }
}
