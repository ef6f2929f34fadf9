package akkord.protocol.queue;

import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Caller;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The rules of the header {@code user-id}. AMQP's consumers get it as a property that the broker has checked, so in a queue it must name
 * the user who sent the message. In a plain topic it is an ordinary header.
 */
public final class UserIds {

    public static final String HEADER = "user-id";

    private static final ByteString NAME = ByteString.copyFromUtf8(HEADER);

    /** AMQP's consumers get a header of this name as the application's header {@code user-id}. */
    private static final ByteString UNCHECKED_NAME = ByteString.copyFromUtf8("amqp-header-" + HEADER);

    private static final int DECOMPRESSED_BYTES_MAX =
            (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8);

    private UserIds() {}

    /** Whether the topic is a queue and the caller has logged in. A client that need not log in can claim any name at any door. */
    public static boolean areChecked(MetadataImage image, String topic, Caller caller) {
        if (!isKnown(caller)) return false;
        TopicImage found = image.topics().get(topic);
        return found != null && found.config().containsKey(QueueConfig.KEY);
    }

    /** Whether the caller is a client that has logged in. */
    public static boolean isKnown(Caller caller) {
        return !caller.node() && !caller.principal().equals(Caller.ANONYMOUS);
    }

    /** Why the user may not send a message with this header to a queue. */
    public static Optional<String> problem(String user, ByteString name, ByteString value) {
        return !name.equals(NAME) || value.toStringUtf8().equals(user)
                ? Optional.empty()
                : Optional.of(
                        "the header " + HEADER + " must be the sender's own user, '" + user + "', or be left out");
    }

    /** Why the user may not write these batches to a queue. */
    public static Optional<String> problem(String user, ByteBuffer batches) {
        try (DecodingPermit permit = DecodingPermit.open()) {
            BatchReader records =
                    new BatchReader(batches.duplicate(), DECOMPRESSED_BYTES_MAX, BatchReader.Filter.NONE, permit);
            while (records.next()) {
                // The reader reaches the headers by way of key and value.
                records.key();
                records.value();
                for (RecordHeader header : records.headers()) {
                    ByteString value = header.value();
                    Optional<String> problem = value == null ? Optional.empty() : problem(user, header.name(), value);
                    if (problem.isPresent()) return problem;
                }
            }
            return Optional.empty();
        } catch (IOException unreadable) {
            return Optional.of("the headers of the batch cannot be checked: " + unreadable.getMessage());
        }
    }

    /** Renames the header in a record that goes from a plain topic to queues. */
    public static void markUnchecked(List<RecordHeader> headers) {
        headers.replaceAll(
                header -> header.name().equals(NAME) ? new RecordHeader(UNCHECKED_NAME, header.value()) : header);
    }
}
