package akkord.protocol.door.amqp.v091.frame;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The properties in a content header. Null stands for an absent one. @param timestampSeconds since 1970 */
public record Properties(
        @Nullable String contentType,
        @Nullable String contentEncoding,
        @Nullable Map<String, @Nullable Object> headers,
        @Nullable Integer deliveryMode,
        @Nullable Integer priority,
        @Nullable String correlationId,
        @Nullable String replyTo,
        @Nullable String expiration,
        @Nullable String messageId,
        @Nullable Long timestampSeconds,
        @Nullable String type,
        @Nullable String userId,
        @Nullable String appId,
        @Nullable String clusterId) {

    public static final Properties NONE =
            new Properties(null, null, null, null, null, null, null, null, null, null, null, null, null, null);

    static Properties read(FieldReader in) {
        int flags = in.shortInt();
        if (flags == 0) return NONE;
        if ((flags & 0b11) != 0) throw ReplyCode.SYNTAX_ERROR.because("a content header has an unknown property");
        return new Properties(
                has(flags, 0) ? in.shortString() : null,
                has(flags, 1) ? in.shortString() : null,
                has(flags, 2) ? in.table() : null,
                has(flags, 3) ? in.octet() : null,
                has(flags, 4) ? in.octet() : null,
                has(flags, 5) ? in.shortString() : null,
                has(flags, 6) ? in.shortString() : null,
                has(flags, 7) ? in.shortString() : null,
                has(flags, 8) ? in.shortString() : null,
                has(flags, 9) ? in.longLong() : null,
                has(flags, 10) ? in.shortString() : null,
                has(flags, 11) ? in.shortString() : null,
                has(flags, 12) ? in.shortString() : null,
                has(flags, 13) ? in.shortString() : null);
    }

    void write(FieldWriter out) {
        @Nullable
        Object[] all = {
            contentType, contentEncoding, headers, deliveryMode, priority, correlationId, replyTo,
            expiration, messageId, timestampSeconds, type, userId, appId, clusterId
        };
        int flags = 0;
        for (int index = 0; index < all.length; index++) if (all[index] != null) flags |= flag(index);
        out.shortInt(flags);
        for (Object value : all) {
            if (value instanceof String text) out.shortString(text);
            else if (value instanceof Map<?, ?> table) out.table(table);
            else if (value instanceof Integer octet) out.octet(octet);
            else if (value instanceof Long time) out.longLong(time);
        }
    }

    private static boolean has(int flags, int index) {
        return (flags & flag(index)) != 0;
    }

    private static int flag(int index) {
        return 0x8000 >> index;
    }
}
