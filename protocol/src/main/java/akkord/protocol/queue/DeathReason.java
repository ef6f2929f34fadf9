package akkord.protocol.queue;

import java.util.Locale;

/** Why a message became a dead letter. */
public enum DeathReason {
    REJECTED,
    EXPIRED,
    MAXLEN,
    DELIVERY_LIMIT;

    /** The reason as RabbitMQ's {@code x-death} header spells it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
