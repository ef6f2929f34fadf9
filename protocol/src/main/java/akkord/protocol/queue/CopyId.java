package akkord.protocol.queue;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a message that the node copies from a queue or topic, so that its destinations recognize a repeated copy.
 *
 * @param source names the queue or partition; it has no space
 * @param number unique in the source
 * @param doneBelow the source has finished every message with a lower number; {@link #UNKNOWN} if the source cannot say that. Queues do
 *     not remember such copies, since they could never forget them
 */
public record CopyId(String source, long number, long doneBelow) {

    public static final long UNKNOWN = -1;

    /** The record header of a copy in a durable queue. Its value is the id of the queue's topic, a space, and {@link #text}. */
    public static final String HEADER = "akkord-copy-of";

    private static final Pattern TEXT = Pattern.compile("(\\S{1,100}) (\\d{1,18}) (\\d{1,18})");

    public static Optional<CopyId> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(
                        new CopyId(parts.group(1), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    public String text() {
        return source + " " + number + " " + doneBelow;
    }

    /** The id of the dead letter that a full queue makes of this copy. */
    public CopyId refusedBy(String queue) {
        return new CopyId(
                UUID.nameUUIDFromBytes((source + " " + queue).getBytes(StandardCharsets.UTF_8))
                        .toString(),
                number,
                doneBelow);
    }
}
