package akkord.protocol.domain;

import java.util.List;
import java.util.Locale;

/**
 * The errors of the operating system that Akkord tells apart. The JDK hides their numbers and passes on only the C library's texts, which
 * {@code bin/akkord} keeps from being translated.
 */
public enum SystemError {
    DISK_FULL("no space left", "quota exceeded"),
    /** Says nothing about a disk or its data. */
    PROCESS_LIMIT("too many open files", "cannot allocate memory"),
    BROKEN_PIPE("broken pipe"),
    PERMISSION_DENIED("permission denied"),
    ADDRESS_NOT_AVAILABLE("assign requested address"),
    CONNECTION_REFUSED("refused"),
    /** Also Akka's own timeout for connecting. */
    TIMED_OUT("timed out", "timeout");

    private final List<String> texts;

    SystemError(String... texts) {
        this.texts = List.of(texts);
    }

    public boolean caused(Throwable failure) {
        String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return texts.stream().anyMatch(text::contains);
    }
}
