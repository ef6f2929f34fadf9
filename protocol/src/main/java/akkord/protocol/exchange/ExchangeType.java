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
    HEADERS;

    /** @param text as in AMQP's exchange.declare */
    public static Optional<ExchangeType> parse(String text) {
        return Arrays.stream(values()).filter(type -> type.text().equals(text)).findFirst();
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
