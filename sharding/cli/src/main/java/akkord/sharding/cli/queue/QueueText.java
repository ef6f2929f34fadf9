package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.QueueSummary;
import java.util.Locale;
import java.util.regex.Pattern;

/** The parts of a queue as text for a terminal. */
final class QueueText {

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private QueueText() {}

    /** Escapes control characters, because clients choose names and arguments freely. */
    static String printable(String text) {
        return CONTROL.matcher(text)
                .replaceAll(found -> String.format(
                        Locale.ROOT, "\\\\x%02x", (int) found.group().charAt(0)));
    }

    static String kind(QueueSummary queue) {
        return queue.getSettings().getKind().name().replace("QUEUE_KIND_", "").toLowerCase(Locale.ROOT);
    }
}
