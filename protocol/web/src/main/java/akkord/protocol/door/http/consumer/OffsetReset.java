package akkord.protocol.door.http.consumer;

import akkord.protocol.door.http.HttpError;
import akkord.protocol.services.client.TopicCalls;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/**
 * A consumer's {@code auto.offset.reset}: where it reads a partition without a committed offset, or whose log lacks its position.
 *
 * @param back how far before now, for {@link Kind#BY_DURATION}
 */
record OffsetReset(Kind kind, Duration back) {

    static final String NAMES = "earliest, latest, none or by_duration:PnDTnHnMnS";
    static final OffsetReset LATEST = new OffsetReset(Kind.LATEST, Duration.ZERO);

    private static final String BY_DURATION = "by_duration:";

    enum Kind {
        EARLIEST,
        LATEST,
        /** A request for records fails until the client has sought a position. */
        NONE,
        BY_DURATION
    }

    static OffsetReset parse(String text) {
        String name = text.strip().toLowerCase(Locale.ROOT);
        return switch (name) {
            case "earliest" -> new OffsetReset(Kind.EARLIEST, Duration.ZERO);
            case "latest" -> LATEST;
            case "none" -> new OffsetReset(Kind.NONE, Duration.ZERO);
            default -> byDuration(name, text);
        };
    }

    private static OffsetReset byDuration(String name, String text) {
        HttpError wrong = new HttpError(42204, "auto.offset.reset must be " + NAMES + ", not \"" + text + "\"");
        if (!name.startsWith(BY_DURATION)) throw wrong;
        try {
            Duration back = Duration.parse(name.substring(BY_DURATION.length()));
            if (back.toMillis() < 0) throw wrong;
            return new OffsetReset(Kind.BY_DURATION, back);
        } catch (DateTimeParseException | ArithmeticException notADuration) {
            throw wrong;
        }
    }

    /** Whether this is earliest or latest, the only resets that a member's stream can apply itself. */
    boolean isAnEnd() {
        return kind == Kind.EARLIEST || kind == Kind.LATEST;
    }

    /** Only if {@link #isAnEnd}. */
    long in(TopicCalls.Bounds bounds) {
        return kind == Kind.EARLIEST ? bounds.start() : bounds.end();
    }
}
