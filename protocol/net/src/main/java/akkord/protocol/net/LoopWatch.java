package akkord.protocol.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Reports the tasks of one event loop that use much CPU time, and so hold up the loop's other clients. The loop only counts its tasks.
 * Another thread samples that count and the loop's CPU time, so a reported time is never more than the task has used.
 *
 * <p>A report is one line: the milliseconds, a description and the frames of the task's stack, separated by tabs.
 */
public final class LoopWatch {

    /** The system property that switches the watch on. It names a file, to which several processes may append. */
    public static final String REPORT_PROPERTY = "program.event-loop-report";

    private static final long SAMPLE_MILLIS = 25;
    private static final long REPORTED_MILLIS_MIN = 100;

    /** A task that goes on is reported at this interval of CPU time, because it may never end, or its node may be killed. */
    private static final long INTERIM_REPORT_MILLIS = 1000;

    private static final class Sampler {
        static final Set<LoopWatch> WATCHES = ConcurrentHashMap.newKeySet();

        static {
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("event-loop-watch", true))
                    .scheduleWithFixedDelay(() -> WATCHES.forEach(LoopWatch::sample), 0, SAMPLE_MILLIS, MILLISECONDS);
        }
    }

    private final Path report;
    private final Thread loop = Thread.currentThread();
    private final AtomicLong task = new AtomicLong();

    // The task of the last sample. Guarded by this.
    private long sampledTask = -1;
    private long startCpuNanos;
    private long usedMillis;
    private long reportedMillis;
    private long stackMillis;
    private StackTraceElement[] stack = {};

    private LoopWatch(Path report) {
        this.report = report;
    }

    /** Watches the calling thread, if {@link #REPORT_PROPERTY} is set. */
    static @Nullable LoopWatch startIfEnabled() {
        String report = System.getProperty(REPORT_PROPERTY);
        if (report == null) return null;
        LoopWatch watch = new LoopWatch(Path.of(report));
        Sampler.WATCHES.add(watch);
        return watch;
    }

    /** Event loop only. */
    void beginTask() {
        task.incrementAndGet();
    }

    /** Event loop only. */
    void stop() {
        Sampler.WATCHES.remove(this);
        beginTask();
        sample();
    }

    private synchronized void sample() {
        long current = task.get();
        long cpuNanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(loop.getId());
        if (current != sampledTask) {
            if (usedMillis >= REPORTED_MILLIS_MIN && usedMillis > reportedMillis) write("has ended");
            sampledTask = current;
            startCpuNanos = cpuNanos;
            usedMillis = 0;
            reportedMillis = 0;
            stackMillis = 0;
            return;
        }
        long millis = NANOSECONDS.toMillis(cpuNanos - startCpuNanos);
        if (millis < REPORTED_MILLIS_MIN) return;
        // The stack is taken again whenever the time has doubled. That of the last sample would often show only the
        // task's end.
        boolean isStackDue = millis >= 2 * stackMillis;
        StackTraceElement[] frames = isStackDue ? loop.getStackTrace() : stack;
        // Otherwise the time or the stack may be those of a later task.
        if (task.get() != current) return;
        usedMillis = millis;
        stack = frames;
        if (isStackDue) stackMillis = millis;
        if (usedMillis >= reportedMillis + INTERIM_REPORT_MILLIS) write("is still running");
    }

    private void write(String state) {
        reportedMillis = usedMillis;
        StringBuilder line = new StringBuilder()
                .append(usedMillis)
                .append("\tat %s, task %s of %s in process %s %s"
                        .formatted(
                                Instant.now(),
                                sampledTask,
                                loop.getName(),
                                ProcessHandle.current().pid(),
                                state));
        for (StackTraceElement frame : stack) line.append('\t').append(frame);
        // A stream writes the line in one call, so that it does not mix with those of other processes.
        try (FileOutputStream out = new FileOutputStream(report.toFile(), true)) {
            out.write(line.append('\n').toString().getBytes(UTF_8));
        } catch (IOException failed) {
            LoggerFactory.getLogger(LoopWatch.class).warn("cannot report a long task of an event loop", failed);
        }
    }
}
