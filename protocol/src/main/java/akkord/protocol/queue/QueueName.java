package akkord.protocol.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/** The rules for queue names, and the names of the topics that store durable queues. */
public final class QueueName {

    public static final int BYTES_MAX = 255;

    private static final int PREFIX_CHARS_MAX = 200;
    private static final int HASH_BYTES = 12;

    private QueueName() {}

    /** Why {@code name} is no queue name: INVALID_TOPIC_EXCEPTION. */
    public static Optional<Refusal> refusal(String name) {
        if (!UTF_8.newEncoder().canEncode(name))
            return Optional.of(new Refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, "a queue name must be valid Unicode"));
        int bytes = name.getBytes(UTF_8).length;
        if (bytes > 0 && bytes <= BYTES_MAX) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.INVALID_TOPIC_EXCEPTION,
                "a queue name has 1 to " + BYTES_MAX + " bytes of UTF-8, this one has " + bytes));
    }

    /**
     * The topic name under which ACLs grant rights to a queue, durable or temporary: the queue's name if it is a legal topic name,
     * and otherwise {@link #mapped}. It also names a durable queue's topic, unless it collides with another topic's name.
     */
    public static String topic(String name) {
        return TopicName.refusal(name).isEmpty() && !name.startsWith("__") ? name : mapped(name);
    }

    /** The name with '-' for each illegal character, and a hash of the whole name. Keeps the prefix, for prefixed ACLs. */
    public static String mapped(String name) {
        String legal = name.replaceAll("[^a-zA-Z0-9._-]", "-").replaceFirst("^__", "--");
        return legal.substring(0, Math.min(legal.length(), PREFIX_CHARS_MAX)) + "-"
                + HexFormat.of().formatHex(sha256(name), 0, HASH_BYTES);
    }

    private static byte[] sha256(String name) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }
}
