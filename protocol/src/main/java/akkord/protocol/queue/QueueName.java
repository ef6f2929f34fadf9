package akkord.protocol.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/** The rules for queue names, and the names of the topics that store durable queues. */
public final class QueueName {

    public static final int BYTES_MAX = 255;

    /** The virtual host whose queues are stored under their own names. */
    public static final String DEFAULT_HOST = "/";

    /** The queue of each virtual host in which the messages of its delayed exchanges wait. */
    public static final String DELAYED = "amq.delayed";

    /** Begins the names of the queues of MQTT's shared subscriptions. */
    private static final String MQTT_SHARE_PREFIX = "mqtt:$share/";

    /** The form of the topics that store the queues and streams of other virtual hosts than the default one. */
    static final Pattern HOSTED_TOPIC = Pattern.compile("vhost-(.+)-[0-9a-f]{24}");

    private static final String RESERVED_PREFIX = "amq.";
    private static final int HOST_BYTES_MAX = 100;

    /** A queue of another virtual host is stored as {@code vhost:HOST:NAME}. */
    private static final String HOST_PREFIX = "vhost:";

    private static final char HOST_END = ':';

    private static final int PREFIX_CHARS_MAX = 200;
    private static final int HASH_BYTES = 12;

    private QueueName() {}

    /** Why {@code name} is no queue name: INVALID_TOPIC_EXCEPTION. */
    public static Optional<Refusal> refusal(String name) {
        if (!UTF_8.newEncoder().canEncode(name))
            return Optional.of(new Refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, "a queue name must be valid Unicode"));
        int bytes = local(name).getBytes(UTF_8).length;
        if (bytes > 0 && bytes <= BYTES_MAX) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.INVALID_TOPIC_EXCEPTION,
                "a queue name has 1 to " + BYTES_MAX + " bytes of UTF-8, this one has " + bytes));
    }

    /**
     * Refuses a name that a client has chosen for a new queue, if it has the form of a name that the node generates.
     *
     * @throws RefusedException TOPIC_AUTHORIZATION_FAILED
     */
    public static void requireUnreserved(String name) {
        if (local(name).startsWith(RESERVED_PREFIX))
            throw new RefusedException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "the queue's name '" + name + "' has the reserved prefix '" + RESERVED_PREFIX + "'");
        if (HOSTED_TOPIC.matcher(name).matches())
            throw new RefusedException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "the name '" + name + "' has the form of a topic of another virtual host");
    }

    /** Why {@code host} is no name of a virtual host: INVALID_TOPIC_EXCEPTION. */
    public static Optional<Refusal> hostRefusal(String host) {
        int bytes = host.getBytes(UTF_8).length;
        if (bytes > 0 && bytes <= HOST_BYTES_MAX && host.indexOf(HOST_END) < 0) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.INVALID_TOPIC_EXCEPTION,
                "a virtual host's name has 1 to " + HOST_BYTES_MAX + " bytes of UTF-8, and no colon"));
    }

    /** The cluster's name for a queue or exchange of a virtual host. */
    public static String in(String host, String name) {
        return host.equals(DEFAULT_HOST) ? name : HOST_PREFIX + host + HOST_END + name;
    }

    /** The name by which ACLs know an exchange. RabbitMQ's permissions call the default exchange {@code amq.default} too. */
    public static String ofExchange(String host, String exchange) {
        return in(host, exchange.isEmpty() ? "amq.default" : exchange);
    }

    /** Whether the name is a result of {@link #in} for another virtual host than the default one. */
    public static boolean hasHost(String name) {
        return !host(name).equals(DEFAULT_HOST);
    }

    /** Whether the name in the cluster is that of a queue {@value #DELAYED}. */
    public static boolean holdsDelayed(String name) {
        return local(name).equals(DELAYED);
    }

    /** Whether the queue takes messages only from its own bindings or from the node: that of a subscription, or of delayed messages. */
    public static boolean isPrivate(String name) {
        return holdsDelayed(name) || name.startsWith(MQTT_SHARE_PREFIX) || QueueOwners.isSubscription(name);
    }

    /** The virtual host in a result of {@link #in}. */
    public static String host(String name) {
        int end = name.startsWith(HOST_PREFIX) ? name.indexOf(HOST_END, HOST_PREFIX.length()) : -1;
        String host = end < 0 ? DEFAULT_HOST : name.substring(HOST_PREFIX.length(), end);
        return end < 0 || hostRefusal(host).isPresent() ? DEFAULT_HOST : host;
    }

    /** The name within the virtual host in a result of {@link #in}. */
    public static String local(String name) {
        return hasHost(name) ? name.substring(name.indexOf(HOST_END, HOST_PREFIX.length()) + 1) : name;
    }

    /**
     * The topic name under which ACLs grant rights to a queue, durable or temporary: the queue's name if it is a legal topic name,
     * and otherwise {@link #mapped}. It also names a durable queue's topic, unless it collides with another topic's name.
     */
    public static String topic(String name) {
        return TopicName.refusal(name).isEmpty() && !name.startsWith("__") ? name : mapped(name);
    }

    /** The resource by which ACLs know a queue or exchange. */
    public static Resource resource(String name) {
        return new Resource(
                ResourceType.TOPIC,
                topic(name),
                hasHost(name) ? name : null,
                new Resource.InHost(host(name), local(name)),
                holdsDelayed(name) ? Resource.NO_USER : null);
    }

    /** The resource of a queue that is reached through the default exchange. ACLs name the queue, and RabbitMQ's permissions the exchange. */
    public static Resource behindDefaultExchange(String host, String queue) {

        return resource(queue).permittedAs(host, ofExchange(DEFAULT_HOST, ""));
    }

    /** The name with '-' for each illegal character, and a hash of the whole name. Keeps the prefix, for prefixed ACLs. */
    public static String mapped(String name) {
        String legal = legal(name);
        return legal.substring(0, Math.min(legal.length(), PREFIX_CHARS_MAX)) + "-"
                + HexFormat.of().formatHex(sha256(name), 0, HASH_BYTES);
    }

    static String legal(String name) {
        return name.replaceAll("[^a-zA-Z0-9._-]", "-").replaceFirst("^__", "--");
    }

    private static byte[] sha256(String name) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }
}
