package akkord.protocol.services.mirror;

import akkord.protocol.grpc.v1.MirrorOnNode;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics of the mirrored partitions that this node leads. */
final class MirrorMetrics {

    record Sample(String mirror, MirrorOnNode here, long fetchedBytes) {}

    private record TopicRow(String mirror, String topic, List<MirrorPartition> partitions) {}

    private MirrorMetrics() {}

    static List<Family> of(List<Sample> samples) {
        if (samples.isEmpty()) return List.of();
        List<TopicRow> rows = new ArrayList<>();
        for (Sample sample : samples)
            sample.here().getPartitionsList().stream()
                    .collect(Collectors.groupingBy(MirrorPartition::getTopic, TreeMap::new, Collectors.toList()))
                    .forEach((topic, partitions) -> rows.add(new TopicRow(sample.mirror(), topic, partitions)));
        return List.of(
                byTopic(
                        Metric.Kind.GAUGE,
                        "akkord_mirror_lag_records",
                        "Offsets of the source that are not copied yet.",
                        rows,
                        all -> all.mapToLong(MirrorPartition::getLagRecords).sum()),
                byTopic(
                        Metric.Kind.DECIMAL,
                        "akkord_mirror_lag_seconds",
                        "How long ago the partition that lags most was complete.",
                        rows,
                        all -> all.mapToLong(MirrorPartition::getLagMs).max().orElse(0) / 1e3),
                byTopic(
                        Metric.Kind.GAUGE,
                        "akkord_mirror_stopped_partitions",
                        "Partitions that copy nothing until an operator acts.",
                        rows,
                        all -> count(all, MirrorPartition.State.STATE_STOPPED)),
                byTopic(
                        Metric.Kind.GAUGE,
                        "akkord_mirror_waiting_partitions",
                        "Partitions that cannot copy now, and retry.",
                        rows,
                        all -> count(all, MirrorPartition.State.STATE_WAITING)),
                Metric.named(
                                Metric.Kind.COUNTER,
                                "akkord_mirror_fetched_bytes_total",
                                "Bytes of batches fetched from the source.",
                                "mirror")
                        .over(samples, sample -> List.of(sample.mirror()), sample -> (double) sample.fetchedBytes()),
                Metric.named(
                                Metric.Kind.GAUGE,
                                "akkord_mirror_notes",
                                "Topics, groups, ACLs and schemas that do not follow.",
                                "mirror")
                        .over(samples, sample -> List.of(sample.mirror()), sample -> sample.here()
                                .getNotesCount()));
    }

    private static double count(Stream<MirrorPartition> partitions, MirrorPartition.State state) {
        return (double)
                partitions.filter(partition -> partition.getState() == state).count();
    }

    private static Family byTopic(
            Metric.Kind kind,
            String name,
            String help,
            List<TopicRow> rows,
            ToDoubleFunction<Stream<MirrorPartition>> value) {
        return Metric.named(kind, name, help, "mirror", "topic")
                .over(
                        rows,
                        row -> List.of(row.mirror(), row.topic()),
                        row -> value.applyAsDouble(row.partitions().stream()));
    }
}
