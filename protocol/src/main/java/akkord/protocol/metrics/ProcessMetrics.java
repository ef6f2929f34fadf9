package akkord.protocol.metrics;

import static akkord.protocol.metrics.Metric.withoutBean;

import akkord.protocol.metrics.Metric.Kind;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.StringReader;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** The metrics of the process, under the names that Prometheus' JMX exporter uses. */
public final class ProcessMetrics implements Reporter {

    private static final Path PROCESS_IO = Path.of("/proc/self/io");

    @Override
    public List<Family> report() {
        var memory = ManagementFactory.getMemoryMXBean();
        List<Area> areas = List.of(
                new Area(List.of("heap"), memory.getHeapMemoryUsage()),
                new Area(List.of("nonheap"), memory.getNonHeapMemoryUsage()));
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        List<Family> families = new ArrayList<>(List.of(
                withoutBean(Kind.GAUGE, "jvm_memory_used_bytes", "Memory in use.", "area")
                        .over(areas, Area::labels, area -> area.usage().getUsed()),
                withoutBean(Kind.GAUGE, "jvm_memory_max_bytes", "The bound of that memory.", "area")
                        .over(areas, Area::labels, area -> area.usage().getMax()),
                withoutBean(Kind.COUNTER, "jvm_gc_collection_seconds_count", "Garbage collections.", "gc")
                        .over(collectors, gc -> List.of(gc.getName()), GarbageCollectorMXBean::getCollectionCount),
                withoutBean(Kind.COUNTER, "jvm_gc_collection_seconds_sum", "Time of garbage collections.", "gc")
                        .over(collectors, gc -> List.of(gc.getName()), gc -> gc.getCollectionTime() / 1e3),
                withoutBean(Kind.GAUGE, "jvm_threads_current", "Threads.")
                        .is(ManagementFactory.getThreadMXBean().getThreadCount()),
                withoutBean(Kind.DECIMAL, "process_start_time_seconds", "When the process has started, since 1970.")
                        .is(ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3)));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)
            families.addAll(List.of(
                    withoutBean(Kind.COUNTER, "process_cpu_seconds_total", "CPU time.")
                            .is(system.getProcessCpuTime() / 1e9),
                    withoutBean(Kind.GAUGE, "process_open_fds", "Open files and sockets.")
                            .is((double) system.getOpenFileDescriptorCount()),
                    withoutBean(Kind.GAUGE, "process_max_fds", "The bound of open files and sockets.")
                            .is((double) system.getMaxFileDescriptorCount())));
        families.addAll(diskTraffic());
        return families;
    }

    private record Area(List<String> labels, MemoryUsage usage) {}

    /** Linux counts the bytes that reach the storage layer, so reads from the page cache are not among them. */
    private static List<Family> diskTraffic() {
        try {
            Properties io = new Properties();
            io.load(new StringReader(Files.readString(PROCESS_IO)));
            return List.of(
                    diskBytes(io, "read", "Bytes read from disks."), diskBytes(io, "write", "Bytes written to disks."));
        } catch (IOException notOnLinux) {
            return List.of();
        }
    }

    private static Family diskBytes(Properties io, String direction, String help) {
        String bean = "kafka.server:type=KafkaServer,name=linux-disk-" + direction + "-bytes";
        return new Metric(
                        Kind.GAUGE,
                        "kafka_server_kafkaserver_linux_disk_" + direction + "_bytes",
                        bean,
                        help,
                        List.of())
                .is(Double.parseDouble(io.getProperty(direction + "_bytes", "0")));
    }
}
