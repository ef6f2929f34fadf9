package akkord.protocol.queue.field;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.QueueOptions.Kind;
import akkord.protocol.queue.QueueOptions.Overflow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns a queue's declaration in RabbitMQ's terms into {@link QueueOptions}. Equivalent declarations give equal options. */
public final class QueueArguments {

    /** The arguments that {@link #options} reads. */
    public static final Set<String> KNOWN = Set.of(
            "x-queue-type",
            "x-dead-letter-strategy",
            "x-dead-letter-exchange",
            "x-dead-letter-routing-key",
            "x-delivery-limit",
            "x-expires",
            "x-message-ttl",
            "x-max-length",
            "x-max-length-bytes",
            "x-overflow",
            "x-max-priority",
            "x-single-active-consumer",
            "akkord-retry-ms");

    /** In {@link QueueOptions#arguments}: the declaration said "durable", but the queue is exclusive or auto-delete. */
    private static final String DECLARED_DURABLE = "durable";

    private static final long MAX = MessageHeaders.NUMBER_MAX;

    private QueueArguments() {}

    /**
     * A queue that is durable, and neither exclusive nor auto-delete, is replicated; any other lives in one node's memory. Unknown
     * arguments are ignored, as in RabbitMQ.
     *
     * @param arguments with the values of {@link FieldTable}
     * @throws RefusedException INVALID_CONFIG, for an argument of a wrong type or value
     */
    public static QueueOptions options(
            boolean durable, boolean exclusive, boolean autoDelete, Map<String, ? extends @Nullable Object> arguments) {
        Kind kind = exclusive ? Kind.EXCLUSIVE : durable && !autoDelete ? Kind.DURABLE : Kind.TEMPORARY;
        Map<String, String> kept = new HashMap<>();
        if (durable && kind == Kind.TEMPORARY) kept.put(DECLARED_DURABLE, "true");
        oneOf(arguments, "x-queue-type", List.of("classic", "quorum"));
        oneOf(arguments, "x-dead-letter-strategy", List.of("at-most-once", "at-least-once"));
        String exchange = text(arguments, "x-dead-letter-exchange");
        String key = text(arguments, "x-dead-letter-routing-key");
        if (key != null && exchange == null) throw invalid("x-dead-letter-routing-key", "needs x-dead-letter-exchange");
        long redeliveries = number(arguments, "x-delivery-limit", -1, Integer.MAX_VALUE - 1);
        return QueueOptions.builder()
                .kind(kind)
                .autoDelete(autoDelete)
                .unusedMillis(number(arguments, "x-expires", 1, MAX))
                .ttlMillis(number(arguments, "x-message-ttl", 0, MAX))
                .lengthMax(number(arguments, "x-max-length", 0, MAX))
                .bytesMax(number(arguments, "x-max-length-bytes", 0, MAX))
                .overflow(overflow(arguments))
                .priorityMax((int) Math.max(0, number(arguments, "x-max-priority", 0, 255)))
                .deliveryLimit(redeliveries < 0 ? QueueOptions.NONE : (int) redeliveries + 1)
                .retryMillis(Math.max(0, number(arguments, "akkord-retry-ms", 0, MAX)))
                .singleActiveConsumer(flag(arguments, "x-single-active-consumer"))
                .deadLetterExchange(exchange)
                .deadLetterKey(key)
                .arguments(kept)
                .build();
    }

    private static Overflow overflow(Map<String, ? extends @Nullable Object> arguments) {
        int index = oneOf(arguments, "x-overflow", List.of("drop-head", "reject-publish", "reject-publish-dlx"));
        return Overflow.values()[Math.max(0, index)];
    }

    private static int oneOf(Map<String, ? extends @Nullable Object> arguments, String name, List<String> choices) {
        String value = text(arguments, name);
        if (value == null) return -1;
        if (!choices.contains(value)) throw invalid(name, "must be one of " + String.join(", ", choices));
        return choices.indexOf(value);
    }

    private static @Nullable String text(Map<String, ? extends @Nullable Object> arguments, String name) {
        Object value = arguments.get(name);
        if (value == null) return null;
        if (value instanceof String || value instanceof Symbol) return value.toString();
        throw invalid(name, "must be a string");
    }

    private static boolean flag(Map<String, ? extends @Nullable Object> arguments, String name) {
        Object value = arguments.get(name);
        if (value == null || value instanceof Boolean) return Boolean.TRUE.equals(value);
        throw invalid(name, "must be a boolean");
    }

    private static long number(Map<String, ? extends @Nullable Object> arguments, String name, long least, long most) {
        Object value = arguments.get(name);
        if (value == null) return QueueOptions.NONE;
        long number = Long.MIN_VALUE;
        if (value instanceof Unsigned unsigned) number = unsigned.value();
        else if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte)
            number = ((Number) value).longValue();
        if (number < least || number > most)
            throw invalid(name, "must be a whole number from " + least + " to " + most);
        return number;
    }

    private static RefusedException invalid(String name, String problem) {
        return new RefusedException(ErrorCode.INVALID_CONFIG, "invalid arg '" + name + "': it " + problem);
    }
}
