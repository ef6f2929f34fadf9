package akkord.protocol.metrics;

import akkord.protocol.metrics.Metric.Kind;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.List;

/** The JVM, under the names that the JMX exporter of Prometheus gives it. */
public final class ProcessMetrics implements Reporter {

    @Override
    public List<Family> report() {
        var memory = ManagementFactory.getMemoryMXBean();
        List<Area> areas = List.of(
                new Area(List.of("heap"), memory.getHeapMemoryUsage()),
                new Area(List.of("nonheap"), memory.getNonHeapMemoryUsage()));
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        List<Family> families = new ArrayList<>(List.of(
                metric(Kind.GAUGE, "jvm_memory_used_bytes", "Memory in use.", "area")
                        .over(areas, Area::labels, area -> area.usage().getUsed()),
                metric(Kind.GAUGE, "jvm_memory_max_bytes", "The bound of that memory.", "area")
                        .over(areas, Area::labels, area -> area.usage().getMax()),
                metric(Kind.COUNTER, "jvm_gc_collection_seconds_count", "Garbage collections.", "gc")
                        .over(collectors, gc -> List.of(gc.getName()), GarbageCollectorMXBean::getCollectionCount),
                metric(Kind.COUNTER, "jvm_gc_collection_seconds_sum", "Time of garbage collections.", "gc")
                        .over(collectors, gc -> List.of(gc.getName()), gc -> gc.getCollectionTime() / 1e3),
                metric(Kind.GAUGE, "jvm_threads_current", "Threads.")
                        .is(ManagementFactory.getThreadMXBean().getThreadCount()),
                metric(Kind.DECIMAL, "process_start_time_seconds", "When the process has started, since 1970.")
                        .is(ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3)));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)
            families.addAll(List.of(
                    metric(Kind.COUNTER, "process_cpu_seconds_total", "CPU time.")
                            .is(system.getProcessCpuTime() / 1e9),
                    metric(Kind.GAUGE, "process_open_fds", "Open files and sockets.")
                            .is((double) system.getOpenFileDescriptorCount()),
                    metric(Kind.GAUGE, "process_max_fds", "The bound of open files and sockets.")
                            .is((double) system.getMaxFileDescriptorCount())));
        return families;
    }

    private record Area(List<String> labels, MemoryUsage usage) {}

    private static Metric metric(Kind kind, String name, String help, String... labels) {
        return new Metric(kind, name, "", help, List.of(labels));
    }
}
