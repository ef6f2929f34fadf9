package akkord.sharding.cli.output;

import java.io.PrintWriter;
import java.time.Duration;

/** A line on the terminal that shows the progress of a long operation. Prints nothing unless {@code shown} is set. */
public final class ProgressLine {

    private static final long EVERY_NANOS = 500_000_000;
    private static final String CLEAR_LINE = "\r\033[K";

    private final PrintWriter terminal;
    private final boolean shown;
    private final long startNanos = System.nanoTime();
    private long nextNanos = startNanos + EVERY_NANOS;
    private long records;
    private long bytes;
    private boolean dirty;

    public ProgressLine(PrintWriter terminal, boolean shown) {
        this.terminal = terminal;
        this.shown = shown;
    }

    public void add(long moreRecords, long moreBytes) {
        records += moreRecords;
        bytes += moreBytes;
        if (!shown) return;
        long now = System.nanoTime();
        if (now - nextNanos < 0) return;
        nextNanos = now + EVERY_NANOS;
        terminal.print(CLEAR_LINE + soFar());
        terminal.flush();
        dirty = true;
    }

    /** {@code 1,000 records, 12.3 MiB, 45.6 MiB/s}. */
    public String soFar() {
        return Quantities.throughput(records, bytes, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    public long records() {
        return records;
    }

    /** Clears the line, so that the next output starts on an empty one. */
    public void end() {
        if (!dirty) return;
        terminal.print(CLEAR_LINE);
        terminal.flush();
        dirty = false;
    }
}
