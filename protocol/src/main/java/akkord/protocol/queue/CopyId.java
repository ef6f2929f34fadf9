package akkord.protocol.queue;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a message that the node copies from a queue or topic, so that its destinations recognize a repeated copy.
 *
 * @param source names a series of numbers, and has no space. See {@link #sourceIn} for the messages of a queue or topic
 * @param number unique in the source
 * @param doneBelow the source has finished every message with a lower number
 */
public record CopyId(String source, long number, long doneBelow) {

    /** The record header of a copy in a topic. Its value is the topic's id, a space, and {@link #text}. */
    public static final String HEADER = "akkord-copy-of";

    public static final ByteString HEADER_NAME = ByteString.copyFromUtf8(HEADER);

    /** Begins the source of a message that a redrive moves. */
    static final String REDRIVE = "redrive:";

    private static final Pattern TEXT = Pattern.compile("(\\S{1,100}) (\\d{1,18}) (\\d{1,18})");

    private static final Pattern IN_PARTITION = Pattern.compile("([\\w-]{22}-\\d{1,9})/.*");

    /** Names a source whose numbers are offsets of the partition. A log that gives an offset to a second message needs a new series. */
    public static String sourceIn(TopicIdPartition partition, String series) {
        return partition + "/" + series;
    }

    /** Returns the id of a message that a redrive moves. A redrive takes messages in any order, so each is a source of its own. */
    public static CopyId ofRedrive(String fingerprint) {
        return new CopyId(REDRIVE + fingerprint, 0, 0);
    }

    /** Whether the message stays in its queue if the destination is full, and never becomes the destination's dead letter. */
    public boolean comesFromRedrive() {
        return source.startsWith(REDRIVE);
    }

    /** Returns the partition of a source that {@link #sourceIn} has named. */
    static Optional<TopicIdPartition> partitionOf(String source) {
        Matcher parts = IN_PARTITION.matcher(source);
        return parts.matches() ? Optional.of(TopicIdPartition.parse(parts.group(1))) : Optional.empty();
    }

    public static Optional<CopyId> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(
                        new CopyId(parts.group(1), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    /** Returns the header of this copy. It names the topic, so that it counts in no other to which a client takes the record. */
    public RecordHeader header(TopicId topic) {
        return MessageHeaders.of(HEADER, topic + " " + text());
    }

    /** Reads the {@link #header} of a record in this topic. */
    public static Optional<CopyId> of(TopicId topic, List<RecordHeader> headers) {
        return MessageHeaders.text(headers, HEADER).flatMap(text -> {
            String own = topic + " ";
            return text.startsWith(own) ? parse(text.substring(own.length())) : Optional.empty();
        });
    }

    public String text() {
        return source + " " + number + " " + doneBelow;
    }

    /** Returns the id of a further copy: the dead letter that a full queue makes of this one, or the one that a delayed exchange holds. */
    public CopyId via(String name) {
        String series = UUID.nameUUIDFromBytes((source + " " + name).getBytes(StandardCharsets.UTF_8))
                .toString();
        return new CopyId(
                partitionOf(source)
                        .map(partition -> sourceIn(partition, series))
                        .orElse(series),
                number,
                doneBelow);
    }
}
