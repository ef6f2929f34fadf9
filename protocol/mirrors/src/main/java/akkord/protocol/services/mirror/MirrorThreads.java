package akkord.protocol.services.mirror;

import akkord.protocol.grpc.v1.MirrorOnNode;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metrics.Family;
import akkord.protocol.time.SteadyTime;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Starts and stops this node's threads as the metadata has mirrors: a fetcher for each, and on the controller's node its synchronizations. */
final class MirrorThreads {

    private static final long RESTART_MILLIS = 5_000;

    private record Fetching(
            MirrorImage mirror, MirrorFetcher fetcher, Thread thread, long startedMillis, LongAdder bytes) {}

    private record Syncing(MirrorImage mirror, List<PeriodicSync> syncs) {}

    private final MirrorContext context;
    private final TargetCluster target;
    private final Map<String, Fetching> fetching = new ConcurrentHashMap<>();
    private final Map<String, Syncing> syncing = new ConcurrentHashMap<>();
    private boolean isClosed;

    MirrorThreads(MirrorContext context) {
        this.context = context;
        this.target = new TargetCluster(context, this::measure);
    }

    TargetCluster target() {
        return target;
    }

    /** Never blocks. */
    synchronized void reconcile() {
        MetadataImage image = context.metadata().image();
        Map<String, MirrorImage> mirrors = isClosed ? Map.of() : image.mirrors();
        for (String name : Sets.union(fetching.keySet(), mirrors.keySet()).immutableCopy()) {
            MirrorImage mirror = mirrors.get(name);
            reconcileFetcher(name, mirror != null && needsFetcher(mirror, image) ? mirror : null);
        }
        for (String name : Sets.union(syncing.keySet(), mirrors.keySet()).immutableCopy()) {
            MirrorImage mirror = mirrors.get(name);
            boolean runsHere = mirror != null
                    && mirror.state() == MirrorImage.State.RUNNING
                    && image.controllerNode() == context.nodeId();
            reconcileSyncs(name, runsHere ? mirror : null);
        }
    }

    private static boolean needsFetcher(MirrorImage mirror, MetadataImage image) {
        return mirror.state() != MirrorImage.State.PROMOTED
                || image.topics().values().stream()
                        .anyMatch(topic -> topic.isReadOnly() && topic.isOfMirror(mirror.name()));
    }

    /** A mirror of the same name may have replaced the one that a thread was started for. */
    private static boolean hasSameSource(MirrorImage started, @Nullable MirrorImage now) {
        return now != null
                && now.source().equals(started.source())
                && now.sourceClusterId().equals(started.sourceClusterId())
                && now.schemaRegistry().equals(started.schemaRegistry());
    }

    /** The next fetcher starts only when the last has ended, so that no append follows the sealing of a partition. */
    private void reconcileFetcher(String name, @Nullable MirrorImage mirror) {
        Fetching running = fetching.get(name);
        if (running != null) {
            boolean isWanted = hasSameSource(running.mirror(), mirror);
            if (!isWanted) running.fetcher().stop();
            if (running.thread().isAlive()
                    || (isWanted && SteadyTime.millis() - running.startedMillis() < RESTART_MILLIS)) return;
            fetching.remove(name);
        }
        if (mirror == null) return;
        LongAdder bytes = running == null ? new LongAdder() : running.bytes();
        MirrorFetcher fetcher = new MirrorFetcher(context, mirror, bytes);
        fetching.put(name, new Fetching(mirror, fetcher, start(name, "fetcher", fetcher), SteadyTime.millis(), bytes));
    }

    private void reconcileSyncs(String name, @Nullable MirrorImage mirror) {
        Syncing running = syncing.get(name);
        if (running != null && hasSameSource(running.mirror(), mirror)) return;
        if (running != null) running.syncs().forEach(PeriodicSync::stop);
        syncing.remove(name);
        if (mirror == null) return;
        List<PeriodicSync> syncs = PeriodicSync.of(context, target, mirror);
        syncs.forEach(sync -> start(name, sync.subject(), sync));
        syncing.put(name, new Syncing(mirror, syncs));
    }

    private static Thread start(String mirror, String job, Runnable work) {
        Thread thread = new Thread(work, "akkord-mirror-" + mirror + "-" + job);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Reports the state of the mirror's partitions on this node. */
    MirrorOnNode measure(String name) {
        MirrorOnNode.Builder part = MirrorOnNode.newBuilder();
        Fetching fetcher = fetching.get(name);
        if (fetcher != null) part.addAllPartitions(fetcher.fetcher().describe());
        Syncing syncs = syncing.get(name);
        if (syncs != null) syncs.syncs().forEach(sync -> part.addAllNotes(sync.notes()));
        return part.build();
    }

    List<Family> metrics() {
        List<MirrorMetrics.Sample> samples = new ArrayList<>();
        new TreeMap<>(fetching)
                .forEach((name, running) -> samples.add(new MirrorMetrics.Sample(
                        name, measure(name), running.bytes().sum())));
        return MirrorMetrics.of(samples);
    }

    synchronized void close() {
        isClosed = true;
        reconcile();
    }
}
