package akkord.protocol.services.queue.temporary;

import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.queue.QueueInfo;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates one connection's queue names. A name has RabbitMQ's prefix, the id of the node that holds the queue, a random part for the
 * connection, and a random part of its own. Any thread.
 */
final class GeneratedNames {

    private static final String PREFIX = "amq.gen-";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "(\\d{1,10})-[\\w-]{24}");
    private static final int CONNECTION_BYTES = 6;
    private static final int OWN_BYTES = 12;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String ownPrefix;

    GeneratedNames(int node) {
        ownPrefix = PREFIX + node + "-" + random(CONNECTION_BYTES);
    }

    String next() {
        return ownPrefix + random(OWN_BYTES);
    }

    /** Only the generating connection may create a queue of such a name. Another could otherwise intercept late replies. */
    boolean isOwn(String name) {
        return QueueName.local(name).startsWith(ownPrefix) && node(name).isPresent();
    }

    /** The node that a generated name carries. Empty for a name that a client has chosen. */
    static OptionalInt node(String inCluster) {
        String name = QueueName.local(inCluster);
        if (!name.startsWith(PREFIX)) return OptionalInt.empty();
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? OptionalInt.of((int) Long.parseLong(parts.group(1))) : OptionalInt.empty();
    }

    /** Returns the name under which its node holds a queue. A generated name is unique without its virtual host. */
    static String held(String name) {
        return node(name).isPresent() ? QueueName.local(name) : name;
    }

    /** Returns the options with which its node holds a queue. Those of a generated name have its virtual host. */
    static QueueOptions held(String name, QueueOptions options) {
        return node(name).isEmpty()
                ? options
                : options.withArgument(
                        QueueConfig.HOST_ARGUMENT, QueueName.hasHost(name) ? QueueName.host(name) : null);
    }

    /** The inverse of {@code held}. */
    static QueueInfo inCluster(QueueInfo held) {
        if (node(held.name()).isEmpty()) return held;
        return new QueueInfo(
                QueueName.in(held.config().host(), held.name()),
                held.topic(),
                held.options().withArgument(QueueConfig.HOST_ARGUMENT, null),
                held.own().withArgument(QueueConfig.HOST_ARGUMENT, null));
    }

    private static String random(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }
}
