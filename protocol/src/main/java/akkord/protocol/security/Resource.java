package akkord.protocol.security;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One thing that a caller wants to use. It need not exist.
 *
 * @param hostedName {@code vhost:HOST:NAME} for a queue or exchange outside the default virtual host. ACLs may use either name
 * @param inHost the name by which an {@link Account} knows the resource; null if its permissions do not cover it
 * @param owner the principal to whom a subscription belongs, or {@link #NO_USER}; null if the resource is not private, or not looked up yet
 */
public record Resource(
        ResourceType type,
        String name,
        @Nullable String hostedName,
        @Nullable InHost inHost,
        @Nullable String owner) {

    /** The owner of a private resource that belongs to no user, such as a queue that the node keeps for itself. */
    public static final String NO_USER = "";

    /** A name in a virtual host. */
    public record InHost(String host, String name) {}

    /** Has this name in Kafka's ACLs and tools. */
    public static final Resource CLUSTER = new Resource(ResourceType.CLUSTER, "kafka-cluster");

    /** Error messages must fit a protocol string, however long a name the client has sent. */
    private static final int SHOWN_CHARS_MAX = 300;

    private static final int HOST_BEGIN = "vhost:".length();

    public Resource(ResourceType type, String name) {
        this(type, name, null);
    }

    public Resource(ResourceType type, String name, @Nullable String hostedName) {
        this(type, name, hostedName, null, null);
    }

    /** Returns the same resource for ACLs, under another name for the permissions of an {@link Account}. */
    public Resource permittedAs(String host, String local) {
        return new Resource(type, name, hostedName, new InHost(host, local), owner);
    }

    public Resource ownedBy(@Nullable String principal) {
        return new Resource(type, name, hostedName, inHost, principal);
    }

    /** Returns the name with its virtual host, if it has one. */
    public String fullName() {
        return hostedName == null ? name : hostedName;
    }

    /** Returns the resource of a virtual host's policies. For ACLs it is the cluster. */
    public static Resource policies(String host) {
        return CLUSTER.permittedAs(host, "");
    }

    /**
     * Whether the pattern covers this resource only because two virtual hosts begin alike. The prefix {@code vhost-shop-} is that of
     * {@code shop}, but the topic names of {@code shop-eu} begin with it too.
     */
    boolean isOutsideHostOf(ResourcePattern pattern) {
        if (hostedName == null || !pattern.prefixed() || !pattern.name().startsWith("vhost-")) return false;
        int hostEnd = hostedName.codePointCount(0, hostedName.indexOf(':', HOST_BEGIN));
        return pattern.name().length() < hostEnd + (pattern.name().endsWith("-") ? 1 : 0)
                && pattern.name().indexOf('-', HOST_BEGIN) >= 0;
    }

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
        String shown = fullName();
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " "
                + shown.substring(0, Math.min(shown.length(), SHOWN_CHARS_MAX));
    }
}
