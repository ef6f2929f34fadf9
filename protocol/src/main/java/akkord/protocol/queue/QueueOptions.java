package akkord.protocol.queue;

import akkord.protocol.order.OrderBy;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of a queue, which {@link QueueOption} lists as a table. Start from {@link #DURABLE} or {@link #builder}. Times are in milliseconds.
 *
 * @param autoDelete whether the queue is deleted when its last consumer has gone
 * @param unusedMillis deletes the queue after this time without consumers, declarations or pulls; {@link #NONE} for never
 * @param lengthMax the most ready messages; {@link #NONE} for no limit
 * @param bytesMax the most bytes in the bodies of ready messages; {@link #NONE} for no limit
 * @param ttlMillis how long a message may wait once it is due; {@link #NONE} for no limit
 * @param priorityMax the highest priority, at most 255; 0 for a queue that ignores priorities
 * @param deliveryLimit the most deliveries of a message; {@link #NONE} for no limit
 * @param orderBy messages with the same such key are delivered one at a time, oldest first
 * @param holdsKeys whether an ordered message at the delivery limit blocks its key, instead of becoming a dead letter
 * @param retryMillis the pause after a message's first failed delivery, doubled after each further one; 0 for no pause
 * @param retryMillisMax the longest pause
 * @param singleActiveConsumer whether only the oldest consumer gets messages
 * @param consumerTimeoutMillis ends a consumer that holds a message for longer; {@link #NONE} for the node's setting
 * @param deadLetterQueue the durable queue that gets rejected, expired and dropped messages; empty to discard them
 * @param deadLetterExchange the exchange of the queue's virtual host that routes them instead; null for none, empty for the default
 *     exchange
 * @param deadLetterKey replaces their routing key; null to keep it
 * @param arguments stored for the doors. Only {@value #TYPE_ARGUMENT} changes what the queue does
 */
public record QueueOptions(
        Kind kind,
        boolean autoDelete,
        long unusedMillis,
        long lengthMax,
        long bytesMax,
        Overflow overflow,
        long ttlMillis,
        int priorityMax,
        int deliveryLimit,
        OrderBy orderBy,
        boolean holdsKeys,
        long retryMillis,
        long retryMillisMax,
        boolean singleActiveConsumer,
        long consumerTimeoutMillis,
        String deadLetterQueue,
        @Nullable String deadLetterExchange,
        @Nullable String deadLetterKey,
        Map<String, String> arguments) {

    public static final int NONE = -1;

    /** The argument that is {@value #QUORUM} for a queue with the defaults of RabbitMQ 4's quorum queues. */
    public static final String TYPE_ARGUMENT = "queue-type";

    public static final String QUORUM = "quorum";

    /** The argument of a queue that has the defaults of {@link DefaultDeadLetters}. Declarations are not compared by it. */
    public static final String DEFAULT_DEAD_LETTERS_ARGUMENT = "default-dead-letters";

    /** The argument with the declaration's arguments that have changed no option, as JSON. Declarations are not compared by it. */
    public static final String INERT_ARGUMENT = "other-arguments";

    /** The delivery limit that turns off a quorum queue's default. */
    public static final int UNLIMITED_DELIVERIES = Integer.MAX_VALUE;

    private static final int QUORUM_DELIVERIES = 21;
    private static final int QUORUM_NORMAL_PRIORITY_MAX = 4;

    public static final QueueOptions DURABLE = builder().build();

    public enum Kind {
        /** A replicated topic. */
        DURABLE,
        /** In one node's memory. */
        TEMPORARY,
        /** Temporary, consumed only by the connection that declared it, and deleted when that connection closes. */
        EXCLUSIVE
    }

    /** The behaviour at {@link #lengthMax} and {@link #bytesMax}. */
    public enum Overflow {
        /** The oldest ready message becomes a dead letter. */
        DROP_HEAD,
        REJECT_PUBLISH,
        /** Rejects the publish, and makes the message a dead letter. */
        REJECT_PUBLISH_DLX;

        static Overflow of(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
        }

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public QueueOptions {
        arguments = Map.copyOf(arguments);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** @param value null to remove the argument */
    public QueueOptions withArgument(String name, @Nullable String value) {
        if (Objects.equals(arguments.get(name), value)) return this;
        Map<String, String> changed = new HashMap<>(arguments);
        changed.compute(name, (same, before) -> value);
        return toBuilder().arguments(changed).build();
    }

    public Builder toBuilder() {
        Builder copy = builder().kind(kind).autoDelete(autoDelete).arguments(arguments);
        for (QueueOption option : QueueOption.ALL)
            option.valueIn(this).ifPresent(value -> option.setter().accept(copy, value));
        return copy;
    }

    /** Why a declaration with the options {@code wanted} does not mean a queue that has these; empty if it does. */
    public Optional<String> conflictWith(QueueOptions wanted) {
        QueueOptions has = comparable();
        QueueOptions asks = wanted.comparable();
        if (has.equals(asks) || QueueChange.asFirstDeclared(this).comparable().equals(asks)) return Optional.empty();
        if (has.kind != asks.kind) return conflict("its kind", has.kind, asks.kind);
        if (has.autoDelete != asks.autoDelete) return conflict("auto-delete", has.autoDelete, asks.autoDelete);
        for (QueueOption option : QueueOption.ALL)
            if (!option.valueIn(has).equals(option.valueIn(asks)))
                return conflict(
                        option.name() + (option.argument().isEmpty() ? "" : " (" + option.argument() + ")"),
                        option.valueIn(has).orElse("not set"),
                        option.valueIn(asks).orElse("not set"));
        return conflict("the set of its other arguments", has.arguments, asks.arguments);
    }

    private static Optional<String> conflict(String subject, Object has, Object asks) {
        return Optional.of(subject + " is " + has + ", and in the declaration " + asks);
    }

    /**
     * Gives one form to options that one declaration may have created. 0.3.0 did not store the queue's type, and its STOMP door stored
     * the default exchange with a key as a dead-letter queue.
     */
    private QueueOptions comparable() {
        Builder same = withArgument(TYPE_ARGUMENT, null)
                .withArgument(DEFAULT_DEAD_LETTERS_ARGUMENT, null)
                .withArgument(INERT_ARGUMENT, null)
                .withArgument(QueueChange.REVISION, null)
                .withArgument(QueueChange.FIRST_DECLARED, null)
                .toBuilder();
        if (deliveryLimit == UNLIMITED_DELIVERIES) same.deliveryLimit(NONE);
        if (!deadLetterQueue.isEmpty())
            same.deadLetterQueue("").deadLetterExchange("").deadLetterKey(deadLetterQueue);
        // 0.3.0 ignored this argument.
        same.consumerTimeoutMillis(NONE);
        return same.build();
    }

    public boolean isQuorum() {
        return QUORUM.equals(arguments.get(TYPE_ARGUMENT));
    }

    /**
     * The delivery limit that applies: the queue's own, or the default of its type. {@link #NONE} for no limit. A quorum queue has its default
     * only if it keeps the messages that reach it.
     */
    public int deliveriesMax() {
        if (deliveryLimit != NONE || !isQuorum()) return deliveryLimit;
        return hasDeadLetters() || holdsKeys ? QUORUM_DELIVERIES : UNLIMITED_DELIVERIES;
    }

    public boolean hasPriorities() {
        return priorityMax > 0 || isQuorum();
    }

    /** The priority with which the queue delivers a message that asks for {@code asked}. A quorum queue has two: normal and high. */
    public int priorityOf(long asked) {
        if (priorityMax == 0 && isQuorum()) return asked > QUORUM_NORMAL_PRIORITY_MAX ? 1 : 0;
        return (int) Math.min(asked, priorityMax);
    }

    /** Whether an option of order by key differs from its default. */
    public boolean hasOrderOptions() {
        return holdsKeys || !orderBy.equals(OrderBy.NONE);
    }

    /** Whether the queue limits the number or the bytes of its ready messages. */
    public boolean hasLimit() {
        return lengthMax != NONE || bytesMax != NONE;
    }

    public boolean rejectsWhenFull() {
        return overflow != Overflow.DROP_HEAD && hasLimit();
    }

    /** Whether a message that does not fit becomes a dead letter that has a destination. */
    public boolean passesOverflowOn() {
        return overflow == Overflow.REJECT_PUBLISH_DLX && hasDeadLetters();
    }

    /** The limits in words, for a refusal. */
    public String capacityText() {
        return (lengthMax == NONE ? "" : lengthMax + " ") + "ready messages"
                + (bytesMax == NONE ? "" : " of " + bytesMax + " bytes in all");
    }

    /** Whether rejected, expired and dropped messages go anywhere. */
    public boolean hasDeadLetters() {
        return !deadLetterQueue.isEmpty() || deadLetterExchange != null;
    }

    /** The pause before the next delivery of a message that has failed {@code failures} times. */
    public long retryPauseMillis(int failures) {
        return RetryPause.millis(retryMillis, retryMillisMax, failures);
    }

    /** Has one method for each component of {@link QueueOptions}. */
    public static final class Builder {

        private Kind kind = Kind.DURABLE;
        private boolean autoDelete;
        private long unusedMillis = NONE;
        private long lengthMax = NONE;
        private long bytesMax = NONE;
        private Overflow overflow = Overflow.DROP_HEAD;
        private long ttlMillis = NONE;
        private int priorityMax;
        private int deliveryLimit = NONE;
        private OrderBy orderBy = OrderBy.NONE;
        private boolean holdsKeys;
        private long retryMillis;
        private long retryMillisMax = RetryPause.DEFAULT_MILLIS_MAX;
        private boolean singleActiveConsumer;
        private long consumerTimeoutMillis = NONE;
        private String deadLetterQueue = "";
        private @Nullable String deadLetterExchange;
        private @Nullable String deadLetterKey;
        private Map<String, String> arguments = Map.of();

        private Builder() {}

        public Builder kind(Kind value) {
            kind = value;
            return this;
        }

        public Builder autoDelete(boolean value) {
            autoDelete = value;
            return this;
        }

        public Builder unusedMillis(long value) {
            unusedMillis = value;
            return this;
        }

        public Builder lengthMax(long value) {
            lengthMax = value;
            return this;
        }

        public Builder bytesMax(long value) {
            bytesMax = value;
            return this;
        }

        public Builder overflow(Overflow value) {
            overflow = value;
            return this;
        }

        public Builder ttlMillis(long value) {
            ttlMillis = value;
            return this;
        }

        public Builder priorityMax(int value) {
            priorityMax = value;
            return this;
        }

        public Builder deliveryLimit(int value) {
            deliveryLimit = value;
            return this;
        }

        public Builder orderBy(OrderBy value) {
            orderBy = value;
            return this;
        }

        public Builder holdsKeys(boolean value) {
            holdsKeys = value;
            return this;
        }

        public Builder retryMillis(long value) {
            retryMillis = value;
            return this;
        }

        public Builder retryMillisMax(long value) {
            retryMillisMax = value;
            return this;
        }

        public Builder singleActiveConsumer(boolean value) {
            singleActiveConsumer = value;
            return this;
        }

        public Builder consumerTimeoutMillis(long value) {
            consumerTimeoutMillis = value;
            return this;
        }

        public Builder deadLetterQueue(String value) {
            deadLetterQueue = value;
            return this;
        }

        public Builder deadLetterExchange(@Nullable String value) {
            deadLetterExchange = value;
            return this;
        }

        public Builder deadLetterKey(@Nullable String value) {
            deadLetterKey = value;
            return this;
        }

        public Builder arguments(Map<String, String> value) {
            arguments = value;
            return this;
        }

        public QueueOptions build() {
            return new QueueOptions(
                    kind,
                    autoDelete,
                    unusedMillis,
                    lengthMax,
                    bytesMax,
                    overflow,
                    ttlMillis,
                    priorityMax,
                    deliveryLimit,
                    orderBy,
                    holdsKeys,
                    retryMillis,
                    retryMillisMax,
                    singleActiveConsumer,
                    consumerTimeoutMillis,
                    deadLetterQueue,
                    deadLetterExchange,
                    deadLetterKey,
                    arguments);
        }
    }
}
