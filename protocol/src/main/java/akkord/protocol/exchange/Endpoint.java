package akkord.protocol.exchange;

import java.util.Locale;

/** One end of a {@link Binding}. */
public record Endpoint(Kind kind, String name) {

    public enum Kind {
        EXCHANGE,
        QUEUE,
        /** A plain topic of the cluster, which belongs to no virtual host. */
        TOPIC;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static Endpoint exchange(String name) {
        return new Endpoint(Kind.EXCHANGE, name);
    }

    public static Endpoint queue(String name) {
        return new Endpoint(Kind.QUEUE, name);
    }

    public static Endpoint topic(String name) {
        return new Endpoint(Kind.TOPIC, name);
    }

    @Override
    public String toString() {
        return kind.text() + " '" + name + "'";
    }
}
