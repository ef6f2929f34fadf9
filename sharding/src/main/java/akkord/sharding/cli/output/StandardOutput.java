package akkord.sharding.cli.output;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Where all commands print. Java's own print streams swallow what goes wrong; this one remembers it, so that half an answer
 * is never taken for a whole one. Text is UTF-8 whatever the locale says.
 */
public final class StandardOutput extends OutputStream {

    private static final int BUFFER_BYTES = 8 << 10;

    private final OutputStream target;
    private final BooleanSupplier isPipe;
    private final PrintStream stream;
    private final PrintWriter writer;
    private @Nullable IOException failure;

    /** @param isPipe whether the target is one, asked after a failure: pipes fail only when nobody reads them any more */
    StandardOutput(OutputStream target, BooleanSupplier isPipe) {
        this.target = target;
        this.isPipe = isPipe;
        this.stream = new PrintStream(new BufferedOutputStream(this, BUFFER_BYTES), false, StandardCharsets.UTF_8);
        this.writer = new PrintWriter(stream, false, StandardCharsets.UTF_8);
    }

    /** The process's, behind {@link System#out}. To be called before any command line is made: each remembers that stream. */
    public static StandardOutput install() {
        StandardOutput output =
                new StandardOutput(new FileOutputStream(FileDescriptor.out), () -> Terminal.isPipe(Terminal.OUTPUT));
        System.setOut(output.stream);
        return output;
    }

    /** Answers {@code commandLine}, which prints here from now on. */
    public CommandLine serve(CommandLine commandLine) {
        return commandLine.setOut(writer);
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            target.write(bytes, offset, length);
        } catch (IOException why) {
            if (failure == null) failure = why;
            throw why;
        }
    }

    /**
     * The exit code of a command that would end with {@code exitCode}: 1 if not all that it printed was written. A reader that
     * went away, as {@code head} does, has what it wanted.
     */
    public int end(int exitCode, PrintWriter err) {
        writer.flush();
        stream.flush();
        IOException why = failure;
        if (why == null || isClosedPipe(why)) return exitCode;
        err.println("akkord: cannot write output: " + why.getMessage());
        err.flush();
        return exitCode == 0 ? CommandLine.ExitCode.SOFTWARE : exitCode;
    }

    private boolean isClosedPipe(IOException why) {
        return String.valueOf(why.getMessage()).toLowerCase(Locale.ROOT).contains("broken pipe")
                || isPipe.getAsBoolean();
    }
}
