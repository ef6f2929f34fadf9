package akkord.protocol.security;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The kinds of quota. */
public enum QuotaKind {
    /** Bytes a second at each node. */
    PRODUCER_BYTE_RATE,
    CONSUMER_BYTE_RATE,
    /** Per cent of one thread's time. */
    REQUEST_PERCENTAGE,
    /** Partitions created or deleted a second. */
    CONTROLLER_MUTATION_RATE,
    /** Connections a second; the only kind for addresses, and for nothing else. */
    CONNECTION_CREATION_RATE;

    /** Kafka's name: producer_byte_rate. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<QuotaKind> ofKey(String key) {
        return Arrays.stream(values()).filter(kind -> kind.key().equals(key)).findFirst();
    }
}
