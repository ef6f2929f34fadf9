package akkord.protocol.door.stomp.destination;

import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.QueueOptions.Kind;
import akkord.protocol.queue.QueueOptions.Overflow;

/** Reads a queue's options from RabbitMQ's headers of SEND and SUBSCRIBE. */
final class QueueHeaders {

    private static final long MAX = MessageHeaders.NUMBER_MAX;

    private QueueHeaders() {}

    /** {@code base} with the options that the frame sets. */
    static QueueOptions applyTo(QueueOptions base, Frame frame) {
        if (frame.header("x-max-length-bytes") != null)
            throw StompException.invalid("queues have no limit in bytes: use x-max-length");
        if (!frame.headers().getOrDefault("x-dead-letter-exchange", "").isEmpty())
            throw frame.wrong("x-dead-letter-exchange", "empty, with the queue's name in x-dead-letter-routing-key");
        boolean autoDelete = frame.flag("auto-delete", base.autoDelete());
        return new QueueOptions(
                kind(base.kind(), autoDelete, frame),
                autoDelete,
                frame.number("x-expires", MAX, base.unusedMillis()),
                frame.number("x-max-length", MAX, base.lengthMax()),
                base.bytesMax(),
                overflow(base.overflow(), frame),
                frame.number("x-message-ttl", MAX, base.ttlMillis()),
                (int) frame.number("x-max-priority", 255, base.priorityMax()),
                (int) frame.number("x-delivery-limit", Integer.MAX_VALUE, base.deliveryLimit()),
                frame.number("akkord-retry-ms", MAX, base.retryMillis()),
                frame.number("akkord-retry-max-ms", MAX, base.retryMillisMax()),
                frame.flag("x-single-active-consumer", base.singleActiveConsumer()),
                frame.headers().getOrDefault("x-dead-letter-routing-key", base.deadLetterQueue()),
                base.deadLetterExchange(),
                base.deadLetterKey(),
                base.arguments());
    }

    private static Kind kind(Kind base, boolean autoDelete, Frame frame) {
        if (frame.flag("exclusive", base == Kind.EXCLUSIVE)) return Kind.EXCLUSIVE;
        return frame.flag("durable", base == Kind.DURABLE) && !autoDelete ? Kind.DURABLE : Kind.TEMPORARY;
    }

    private static Overflow overflow(Overflow base, Frame frame) {
        String value = frame.header("x-overflow");
        if (value == null) return base;
        return switch (value) {
            case "drop-head" -> Overflow.DROP_HEAD;
            case "reject-publish" -> Overflow.REJECT_PUBLISH;
            default -> throw frame.wrong("x-overflow", "drop-head or reject-publish");
        };
    }
}
