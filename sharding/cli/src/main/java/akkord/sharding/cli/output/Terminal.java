package akkord.sharding.cli.output;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Detects whether the standard streams are connected to a terminal, a pipe or a file. */
public final class Terminal {

    private static final int INPUT = 0;
    static final int OUTPUT = 1;
    private static final int ERROR = 2;

    private Terminal() {}

    public static boolean isStandardInput() {
        return isTerminal(INPUT);
    }

    public static boolean isStandardOutput() {
        return isTerminal(OUTPUT);
    }

    public static boolean isStandardError() {
        return isTerminal(ERROR);
    }

    public static boolean isPipe(int descriptor) {
        String target = target(descriptor);
        return target != null && (target.startsWith("pipe:") || target.startsWith("socket:"));
    }

    /** Uses {@code /proc} on Linux, because Java's console check covers only input and output together. */
    private static boolean isTerminal(int descriptor) {
        String target = target(descriptor);
        if (target == null) return System.console() != null;
        return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
    }

    private static @Nullable String target(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
        } catch (IOException | UnsupportedOperationException notLinux) {
            return null;
        }
    }
}
