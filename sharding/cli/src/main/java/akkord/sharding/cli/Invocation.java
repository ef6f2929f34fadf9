package akkord.sharding.cli;

import java.io.PrintWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Gives access to a command's options and output streams through the {@link CommandSpec} that picocli injects. */
public final class Invocation {

    private Invocation() {}

    /** Refuses a value below {@code least} for an option, if the option was given at all. */
    public static void requireAtLeast(@Nullable CommandSpec spec, String option, long value, long least) {
        CommandSpec self = Objects.requireNonNull(spec);
        if (value < least && self.commandLine().getParseResult().hasMatchedOption(option))
            throw misuse(self, option + " is at least " + least + ", not " + value + ".");
    }

    /** The command line is wrong: exit code 2. */
    public static ParameterException misuse(@Nullable CommandSpec spec, String sentence) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), sentence);
    }

    public static PrintWriter out(@Nullable CommandSpec spec) {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    public static PrintWriter err(@Nullable CommandSpec spec) {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }
}
