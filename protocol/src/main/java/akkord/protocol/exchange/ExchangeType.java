package akkord.protocol.exchange;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** How an exchange compares a message with its bindings. */
public enum ExchangeType {
    /** The routing key equals the binding's key. */
    DIRECT,
    /** Every binding matches. */
    FANOUT,
    /** The binding's key is a pattern of words between dots: {@code *} is one word, {@code #} any number. */
    TOPIC,
    /** The binding's arguments are among the message's headers: all of them, or with {@code x-match=any} one. */
    HEADERS,
    /** Holds a message for the milliseconds in its header {@code x-delay}, and then routes it as {@link Exchange#routingType} says. */
    X_DELAYED_MESSAGE,
    /** One binding matches, chosen by a hash of the message. A binding's key is its weight. */
    X_CONSISTENT_HASH;

    public static final String NAMES = "direct, fanout, topic, headers, x-delayed-message or x-consistent-hash";

    /** @param text as in AMQP's exchange.declare */
    public static Optional<ExchangeType> parse(String text) {
        return Arrays.stream(values()).filter(type -> type.text().equals(text)).findFirst();
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
