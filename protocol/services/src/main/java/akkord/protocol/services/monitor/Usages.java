package akkord.protocol.services.monitor;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.NodeUsage;
import akkord.protocol.grpc.v1.PartitionUsage;
import akkord.protocol.grpc.v1.TopicUsage;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.TierStatus;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports this node's resource usage, and sums the reports of several nodes. */
final class Usages {

    private final MonitorContext context;
    private final Throughputs throughputs;

    Usages(MonitorContext context, Throughputs throughputs) {
        this.context = context;
        this.throughputs = throughputs;
    }

    NodeUsage node(long samples) {
        List<LocalReplica> replicas = LocalReplica.all(context);
        Runtime jvm = Runtime.getRuntime();
        return NodeUsage.newBuilder()
                .setId(context.nodeId())
                .addAllFolders(context.disks().get())
                .setLogBytes(
                        replicas.stream().mapToLong(LocalReplica::sizeBytes).sum())
                .setUnderReplicatedPartitions((int) replicas.stream()
                        .filter(LocalReplica::isUnderReplicated)
                        .count())
                .setHeapUsedBytes(jvm.totalMemory() - jvm.freeMemory())
                .setHeapMaxBytes(jvm.maxMemory())
                .setUptimeMs(ManagementFactory.getRuntimeMXBean().getUptime())
                .setProcessors(jvm.availableProcessors())
                .setProcessId(ProcessHandle.current().pid())
                .setOpenFilesMax(
                        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                                ? unix.getMaxFileDescriptorCount()
                                : 0)
                .setLowOnMemory(context.isLowOnMemory().getAsBoolean())
                .addAllThroughput(throughputs.latest(samples))
                .setSampleIntervalMs(context.settings().sampleInterval().toMillis())
                .build();
    }

    /** @param name empty: all, without their partitions */
    List<TopicUsage> topics(String name) {
        MetadataImage image = context.metadata().image();
        if (name.isEmpty())
            return image.topics().values().stream()
                    .map(topic -> topic(topic).clearPartitions().build())
                    .toList();
        TopicImage topic = image.topic(name)
                .orElseThrow(() -> new RefusedException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic \"" + name + "\""));
        return List.of(topic(topic).build());
    }

    private TopicUsage.Builder topic(TopicImage topic) {
        TopicUsage.Builder usage =
                TopicUsage.newBuilder().setName(topic.name()).setThroughput(throughputs.of(topic.name()));
        for (int number = 0; number < topic.partitions().size(); number++)
            LocalReplica.led(context, topic.name(), number).ifPresent(replica -> add(usage, replica));
        return usage;
    }

    private static void add(TopicUsage.Builder usage, LocalReplica replica) {
        PartitionView view = replica.view();
        long bytes = replica.sizeBytes();
        usage.setOffsets(usage.getOffsets() + Math.max(0, view.highWatermark() - view.logStartOffset()))
                .setSizeBytes(usage.getSizeBytes() + bytes)
                .setLedPartitions(usage.getLedPartitions() + 1)
                .setUnderReplicatedPartitions(
                        usage.getUnderReplicatedPartitions() + (replica.isUnderReplicated() ? 1 : 0))
                .addPartitions(PartitionUsage.newBuilder()
                        .setPartition(view.partition().partition())
                        .setLogStartOffset(view.logStartOffset())
                        .setHighWatermark(view.highWatermark())
                        .setLastStableOffset(view.lastStableOffset())
                        .setSizeBytes(bytes));
        TierStatus tiers = view.log() == null ? null : view.log().tiers();
        if (tiers != null && tiers.isLoaded())
            usage.getPartitionsBuilder(usage.getPartitionsCount() - 1)
                    .setRemoteBytes(tiers.remoteBytes())
                    .setUploadLagBytes(tiers.lagBytes())
                    .setUploadError(tiers.error());
    }

    /** One for each topic, by name. */
    static Collection<TopicUsage> addedUp(List<TopicUsage> parts) {
        Map<String, TopicUsage> topics = new TreeMap<>();
        for (TopicUsage part : parts) topics.merge(part.getName(), part, Usages::sum);
        return topics.values();
    }

    private static TopicUsage sum(TopicUsage one, TopicUsage other) {
        // Two nodes may briefly both report a partition as its leader.
        Map<Integer, PartitionUsage> partitions = new TreeMap<>();
        for (TopicUsage part : List.of(one, other))
            part.getPartitionsList().forEach(partition -> partitions.put(partition.getPartition(), partition));
        return TopicUsage.newBuilder()
                .setName(one.getName())
                .setOffsets(one.getOffsets() + other.getOffsets())
                .setSizeBytes(one.getSizeBytes() + other.getSizeBytes())
                .setThroughput(Throughputs.sum(one.getThroughput(), other.getThroughput()))
                .setLedPartitions(one.getLedPartitions() + other.getLedPartitions())
                .setUnderReplicatedPartitions(one.getUnderReplicatedPartitions() + other.getUnderReplicatedPartitions())
                .addAllPartitions(partitions.values())
                .build();
    }
}
