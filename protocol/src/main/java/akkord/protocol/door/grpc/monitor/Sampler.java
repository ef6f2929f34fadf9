package akkord.protocol.door.grpc.monitor;

import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.MetricBeans;
import akkord.protocol.metrics.Traffic;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.management.MBeanServerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks at the node at intervals, for the rates of its traffic and for JMX. On the monitor's thread only. */
final class Sampler {

    private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);

    private final MonitorContext context;
    private final Throughputs throughputs;
    private final Supplier<CompletionStage<List<Family>>> families;
    private final long startedNanos = System.nanoTime();
    private @Nullable MetricBeans beans;
    private boolean stopped;

    Sampler(MonitorContext context, Throughputs throughputs, Supplier<CompletionStage<List<Family>>> families) {
        this.context = context;
        this.throughputs = throughputs;
        this.families = families;
    }

    void sample() {
        Traffic traffic = context.partitions().allTraffic();
        traffic.keepOnly(context.metadata().image().topics().keySet());
        throughputs.sample(traffic, seconds());
        // The JVM makes its server for the first agent or client of JMX: a node that has none pays for no beans.
        if (context.settings().jmxBeansMax() == 0
                || MBeanServerFactory.findMBeanServer(null).isEmpty()) return;
        families.get().thenAcceptAsync(this::show, context.thread()).whenComplete((shown, failure) -> {
            if (failure != null && !stopped) LOG.warn("the JMX beans could not be brought up to date", failure);
        });
    }

    private void show(List<Family> now) {
        if (stopped) return;
        if (beans == null)
            beans = new MetricBeans(
                    ManagementFactory.getPlatformMBeanServer(),
                    context.settings().jmxBeansMax());
        beans.show(now, seconds());
    }

    /** A node that begins anew in this process needs the names of the beans. */
    void stop() {
        stopped = true;
        if (beans != null) beans.removeAll();
    }

    private double seconds() {
        return (System.nanoTime() - startedNanos) / 1e9;
    }
}
