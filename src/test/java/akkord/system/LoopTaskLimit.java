package akkord.system;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import akkord.protocol.net.LoopWatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test during which one task on a node's event loop has used too much CPU time. The nodes in this JVM and those that
 * {@link Akkord#command} starts report to one file ({@link LoopWatch}). With two lanes, the node may belong to the other lane's test.
 *
 * <p>{@code -Dakkord.tests.loop-report=FILE} collects all reported tasks, also those below the limit.
 */
public final class LoopTaskLimit implements AfterEachCallback, AfterAllCallback {

    /** Nodes in tests lack the optimising compiler, and load classes on their loops at first use. */
    private static final long TASK_CPU_MILLIS_MAX = 2000;

    private static final Path REPORT = switchOn();

    private final Path report;
    private int checkedChars;

    public LoopTaskLimit() {
        this(REPORT);
    }

    LoopTaskLimit(Path report) {
        this.report = report;
    }

    /** The option that makes a node in another JVM report here. */
    static String jvmOption() {
        return "-D" + LoopWatch.REPORT_PROPERTY + "=" + REPORT;
    }

    private static Path switchOn() {
        try {
            Path file = Files.createTempFile("akkord-event-loops", ".txt");
            file.toFile().deleteOnExit();
            System.setProperty(LoopWatch.REPORT_PROPERTY, file.toString());
            return file;
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        check(context.getRequiredTestClass().getSimpleName() + "#"
                + context.getRequiredTestMethod().getName());
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        check(context.getRequiredTestClass().getSimpleName());
    }

    /** Checks the tasks that were reported since the last call. */
    synchronized void check(String test) throws IOException {
        String all = Files.readString(report);
        String added = all.substring(checkedChars, all.lastIndexOf('\n') + 1);
        checkedChars += added.length();
        String collected = System.getProperty("akkord.tests.loop-report");
        List<String> tooLong = new ArrayList<>();
        for (String line : added.lines().toList()) {
            String[] fields = line.split("\t", 2);
            String task = fields[0] + " ms of CPU time, seen after " + test + ": " + fields[1].replace("\t", "\n\tat ");
            if (collected != null && report.equals(REPORT))
                Files.writeString(Path.of(collected), task + "\n", CREATE, APPEND);
            if (Long.parseLong(fields[0]) > TASK_CPU_MILLIS_MAX) tooLong.add(task);
        }
        if (!tooLong.isEmpty())
            throw new AssertionError("a task on an event loop has used more than " + TASK_CPU_MILLIS_MAX
                    + " ms of CPU time, while the loop's other clients waited:\n" + String.join("\n", tooLong));
    }
}
