package akkord.protocol.services.queue;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.MessageFields;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Makes the dead letters of durable and temporary queues. */
public final class DeadLetter {

    /** RabbitMQ's header for further routing keys. */
    private static final String COPY_KEYS = "CC";

    private DeadLetter() {}

    /**
     * A letter for an exchange has that exchange in its header, and the routing key as its key.
     *
     * @return empty if the letter would circle forever through the dead-letter queue, or reach a private queue unchecked, and must be discarded
     */
    public static Optional<QueueMessage> of(QueueInfo from, QueueMessage message, DeathReason reason, long nowMillis) {
        QueueOptions options = from.options();
        String queue = QueueName.local(from.name());
        List<String> keys = new ArrayList<>(copyKeys(message));
        if (message.key() != null) keys.add(0, message.key().toStringUtf8());
        List<RecordHeader> headers = Deaths.letter(message.headers(), keys, queue, reason, nowMillis);
        String exchange = options.deadLetterExchange();
        if (exchange == null)
            return Deaths.isCycle(headers, QueueName.local(options.deadLetterQueue()))
                    ? Optional.empty()
                    : Optional.of(new QueueMessage(message.key(), message.body(), headers));
        headers.add(MessageHeaders.of(MessageHeaders.EXCHANGE, exchange));
        String newKey = options.deadLetterKey();
        // The publisher has chosen these keys, and nobody has checked its right to the queues that they name.
        if (exchange.isEmpty()
                && newKey == null
                && keys.stream().anyMatch(key -> !key.equals(queue) && QueueName.isPrivate(key)))
            return Optional.empty();
        if (newKey != null)
            headers.removeIf(header -> header.name().toStringUtf8().equals(COPY_KEYS));
        ByteString key = newKey != null
                ? ByteString.copyFromUtf8(newKey)
                : Objects.requireNonNullElseGet(message.key(), () -> ByteString.copyFromUtf8(queue));
        return Optional.of(new QueueMessage(key, message.body(), headers));
    }

    /** Returns the letter with the exchange and routing key that it had before this death. It keeps its history. */
    public static QueueMessage revived(QueueMessage letter, Deaths.Death death) {
        List<RecordHeader> headers = new ArrayList<>(letter.headers());
        headers.removeIf(header -> header.name().toStringUtf8().equals(MessageHeaders.EXCHANGE));
        if (!death.exchange().isEmpty()) headers.add(MessageHeaders.of(MessageHeaders.EXCHANGE, death.exchange()));
        if (death.routingKeys().isEmpty()) return new QueueMessage(null, letter.body(), headers);
        String recorded = death.routingKeys().get(0);
        // The history has the key as shortened text, so a key that was not replaced is the more exact one.
        boolean isUnchanged = letter.key() != null
                && Deaths.shortened(letter.key().toStringUtf8()).equals(recorded);
        return new QueueMessage(isUnchanged ? letter.key() : ByteString.copyFromUtf8(recorded), letter.body(), headers);
    }

    /** The routing keys in a message's header {@code CC}. */
    public static List<String> copyKeys(QueueMessage message) {
        if (MessageHeaders.text(message.headers(), COPY_KEYS).isEmpty()) return List.of();
        return MessageFields.of(message.headers()).headers().get(COPY_KEYS) instanceof List<?> keys
                ? keys.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** The one queue that gets all dead letters, if there is one. No letter could then pass another that waits, so they keep their order. */
    public static Optional<String> onlyDestination(QueueOptions options) {
        String exchange = options.deadLetterExchange();
        if (exchange == null) return Optional.of(options.deadLetterQueue());
        return exchange.isEmpty() ? Optional.ofNullable(options.deadLetterKey()) : Optional.empty();
    }
}
