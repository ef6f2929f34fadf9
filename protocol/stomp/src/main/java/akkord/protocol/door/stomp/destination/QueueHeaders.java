package akkord.protocol.door.stomp.destination;

import akkord.protocol.door.stomp.frame.Frame;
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
        String exchange = frame.header("x-dead-letter-exchange");
        String key = frame.header("x-dead-letter-routing-key");
        // The default exchange with a routing key names one queue, for which letters wait while it is missing.
        boolean isToQueue = base.deadLetterExchange() == null && (exchange == null || exchange.isEmpty());
        boolean autoDelete = frame.flag("auto-delete", base.autoDelete());
        return new QueueOptions(
                kind(base.kind(), autoDelete, frame),
                autoDelete,
                frame.number("x-expires", MAX, base.unusedMillis()),
                frame.number("x-max-length", MAX, base.lengthMax()),
                frame.number("x-max-length-bytes", MAX, base.bytesMax()),
                overflow(base.overflow(), frame),
                frame.number("x-message-ttl", MAX, base.ttlMillis()),
                (int) frame.number("x-max-priority", 255, base.priorityMax()),
                (int) frame.number("x-delivery-limit", Integer.MAX_VALUE, base.deliveryLimit()),
                frame.number("akkord-retry-ms", MAX, base.retryMillis()),
                frame.number("akkord-retry-max-ms", MAX, base.retryMillisMax()),
                frame.flag("x-single-active-consumer", base.singleActiveConsumer()),
                isToQueue && key != null ? key : base.deadLetterQueue(),
                isToQueue || exchange == null ? base.deadLetterExchange() : exchange,
                isToQueue || key == null ? base.deadLetterKey() : key,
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
            case "reject-publish-dlx" -> Overflow.REJECT_PUBLISH_DLX;
            default -> throw frame.wrong("x-overflow", "drop-head, reject-publish or reject-publish-dlx");
        };
    }
}
