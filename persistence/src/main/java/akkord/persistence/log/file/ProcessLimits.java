package akkord.persistence.log.file;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Recognizes failures caused by process-wide limits, which say nothing about a disk or its data. */
public final class ProcessLimits {

    /** The JDK has no exception types for these, so the operating system's messages are matched. */
    private static final List<String> WORDS = List.of("too many open files", "cannot allocate memory");

    private ProcessLimits() {}

    public static boolean isReached(IOException trouble) {
        String text = String.valueOf(trouble.getMessage()).toLowerCase(Locale.ROOT);
        return WORDS.stream().anyMatch(text::contains);
    }
}
