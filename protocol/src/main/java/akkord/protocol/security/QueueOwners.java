package akkord.protocol.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the queues that belong to one user. The name of a server-named queue ends with a hash of its random part and the user, so every node can
 * tell the owner from the name alone, and two names do not show that they have one owner.
 */
public final class QueueOwners {

    private static final String PREFIX = "amq.gen-";
    private static final int RANDOM_CHARS = 18;
    private static final int HASH_CHARS = 6;

    /** After the prefix comes the node of a temporary queue, or {@code d} for a durable one. */
    private static final Pattern NAME = Pattern.compile("(?:vhost:[^:]+:)?amq\\.gen-(?:\\d{1,10}|d)-([\\w-]{24})");

    /** A subscription's queue has a bar in its name. Its topic, and a queue whose name would be too long, end with a hash instead. */
    private static final Pattern SUBSCRIPTION = Pattern.compile(
            "(?s)(?:vhost:[^:]+:)?(?:stomp\\.durable|jms\\.durable|jms\\.shared)\\.(?:.*\\|.*|.*-[0-9a-f]{24})");

    private QueueOwners() {}

    /** Whether the name in the cluster is that of the queue of a subscription of STOMP or JMS. Such a queue stores its owner. */
    public static boolean isSubscription(String queue) {
        return (queue.contains("stomp.durable.") || queue.contains("jms."))
                && SUBSCRIPTION.matcher(queue).matches();
    }

    /** Replaces the end of a name that ends in 24 random characters. */
    public static String owned(String generated, String principal) {
        String kept = generated.substring(0, generated.length() - HASH_CHARS);
        return kept + hash(kept.substring(kept.length() - RANDOM_CHARS), principal);
    }

    /** Whether the name in the cluster is that of a server-named queue of another user. */
    public static boolean isAnothers(String queue, String principal) {
        if (!queue.contains(PREFIX)) return false;
        Matcher parts = NAME.matcher(queue);
        return parts.matches() && !queue.endsWith(hash(parts.group(1).substring(0, RANDOM_CHARS), principal));
    }

    private static String hash(String random, String principal) {
        byte[] hash = Hashing.sha256().hashString(random + principal, UTF_8).asBytes();
        return Base64.getUrlEncoder().encodeToString(hash).substring(0, HASH_CHARS);
    }
}
