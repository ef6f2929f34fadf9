package akkord.protocol.metrics;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The share of their time in which the threads of a pool have used no CPU, between two readings. One thread at a time. */
public final class IdleShare {

    /** Readings that are closer together are too noisy, and repeat the previous value. */
    private static final long APART_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private final Pattern names;
    private final int threads;
    private Map<Long, Long> cpuNanos = Map.of();
    private long readNanos = System.nanoTime();
    private double share = 1;

    /** @param threads of the pool, whether they have been started or not */
    public IdleShare(Pattern names, int threads) {
        this.names = names;
        this.threads = threads;
    }

    public double read() {
        long now = System.nanoTime();
        if (now - readNanos < APART_NANOS_MIN) return share;
        var jvm = ManagementFactory.getThreadMXBean();
        Map<Long, Long> used = new HashMap<>();
        long busy = 0;
        // Without stacks, so that no thread is stopped for it.
        for (ThreadInfo thread : jvm.getThreadInfo(jvm.getAllThreadIds(), 0)) {
            if (thread == null || !names.matcher(thread.getThreadName()).matches()) continue;
            long nanos = jvm.getThreadCpuTime(thread.getThreadId());
            used.put(thread.getThreadId(), nanos);
            busy += Math.max(0, nanos - cpuNanos.getOrDefault(thread.getThreadId(), 0L));
        }
        share = Math.max(0, 1 - (double) busy / threads / (now - readNanos));
        cpuNanos = used;
        readNanos = now;
        return share;
    }
}
