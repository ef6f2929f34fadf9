package akkord.persistence.log.file;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** What the whole process may have too little of: failures that say nothing of a disk, or of what is on it. */
public final class ProcessLimits {

    /** The JDK has no exceptions of its own for these, only the system's words. */
    private static final List<String> WORDS = List.of("too many open files", "cannot allocate memory");

    private ProcessLimits() {}

    public static boolean isReached(IOException trouble) {
        String text = String.valueOf(trouble.getMessage()).toLowerCase(Locale.ROOT);
        return WORDS.stream().anyMatch(text::contains);
    }
}
