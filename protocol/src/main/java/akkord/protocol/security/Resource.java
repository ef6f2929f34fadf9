package akkord.protocol.security;

import java.util.Locale;

/** One thing that a caller wants to use. It need not exist. */
public record Resource(ResourceType type, String name) {
    /** Has this name in Kafka's ACLs and tools. */
    public static final Resource CLUSTER = new Resource(ResourceType.CLUSTER, "kafka-cluster");

    /** Error messages must fit a protocol string, however long a name the client has sent. */
    private static final int SHOWN_CHARS_MAX = 300;

    public static Resource topic(String name) {
        return new Resource(ResourceType.TOPIC, name);
    }

    public static Resource group(String name) {
        return new Resource(ResourceType.GROUP, name);
    }

    public static Resource transactionalId(String name) {
        return new Resource(ResourceType.TRANSACTIONAL_ID, name);
    }

    public static Resource subject(String name) {
        return new Resource(ResourceType.SUBJECT, name);
    }

    /** For messages: "topic orders". */
    @Override
    public String toString() {
        if (type == ResourceType.CLUSTER) return "the cluster";
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " "
                + name.substring(0, Math.min(name.length(), SHOWN_CHARS_MAX));
    }
}
