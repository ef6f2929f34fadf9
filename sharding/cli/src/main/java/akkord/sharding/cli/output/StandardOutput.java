package akkord.sharding.cli.output;

import akkord.protocol.domain.SystemError;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * The standard output of all commands. Java's print streams swallow I/O errors; this one remembers them, so that
 * truncated output is never reported as success. Text is UTF-8 regardless of the locale.
 */
public final class StandardOutput extends OutputStream {

    private static final int BUFFER_BYTES = 8 << 10;

    private final OutputStream target;
    private final BooleanSupplier isPipe;
    private final PrintStream stream;
    private final PrintWriter writer;
    private @Nullable IOException failure;

    /**
     * @param isPipe whether the target is a pipe; checked after a failure, because a pipe fails only when its reader
     *     has closed it
     */
    StandardOutput(OutputStream target, BooleanSupplier isPipe) {
        this.target = target;
        this.isPipe = isPipe;
        this.stream = new PrintStream(new BufferedOutputStream(this, BUFFER_BYTES), false, StandardCharsets.UTF_8);
        this.writer = new PrintWriter(stream, false, StandardCharsets.UTF_8);
    }

    /** Replaces {@link System#out}. Call it before creating any command line, because each one captures that stream. */
    public static StandardOutput install() {
        StandardOutput output =
                new StandardOutput(new FileOutputStream(FileDescriptor.out), () -> Terminal.isPipe(Terminal.OUTPUT));
        System.setOut(output.stream);
        return output;
    }

    /** Directs the output of {@code commandLine} here and returns it. */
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
     * Flushes and returns the final exit code: {@code exitCode}, or 1 if the output could not be written. A pipe closed
     * by its reader, as by {@code head}, is not a failure.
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
        return SystemError.BROKEN_PIPE.caused(why) || isPipe.getAsBoolean();
    }
}
