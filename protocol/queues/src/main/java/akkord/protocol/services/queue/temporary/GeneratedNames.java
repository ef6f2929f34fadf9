package akkord.protocol.services.queue.temporary;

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
        return name.startsWith(ownPrefix) && node(name).isPresent();
    }

    /** The node that a generated name carries. Empty for a name that a client has chosen. */
    static OptionalInt node(String name) {
        if (!name.startsWith(PREFIX)) return OptionalInt.empty();
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? OptionalInt.of((int) Long.parseLong(parts.group(1))) : OptionalInt.empty();
    }

    private static String random(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }
}
