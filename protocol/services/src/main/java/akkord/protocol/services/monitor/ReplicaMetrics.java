package akkord.protocol.services.monitor;

import akkord.protocol.config.MinInSync;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.partition.PartitionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The replicas of this node, together and one by one. */
final class ReplicaMetrics implements Reporter {

    private final MonitorContext context;

    /** @param spare in-sync replicas beyond those that a write needs */
    private record Row(LocalReplica replica, List<String> labels, int spare) {

        boolean isUnderMinimum() {
            return replica.leads() && spare < 0;
        }

        boolean isAtMinimum() {
            return replica.leads() && spare == 0;
        }
    }

    ReplicaMetrics(MonitorContext context) {
        this.context = context;
    }

    @Override
    public List<Family> report() {
        List<Row> rows = LocalReplica.all(context).stream().map(this::row).toList();
        List<Family> families = new ArrayList<>(together(rows));
        if (context.settings().partitions()) families.addAll(oneByOne(rows));
        return families;
    }

    private Row row(LocalReplica replica) {
        int needed = Math.min(
                MinInSync.of(
                        context.minInSync().applyAsInt(replica.topic()),
                        replica.decided().replicationFactor()),
                replica.decided().replicas().size());
        String number = Integer.toString(replica.view().partition().partition());
        return new Row(replica, List.of(replica.topic().name(), number), replica.inSync() - needed);
    }

    private static List<Family> together(List<Row> rows) {
        Map<String, Long> sizes = new HashMap<>();
        for (Row row : rows)
            sizes.merge(row.replica().topic().name(), row.replica().sizeBytes(), Long::sum);
        return List.of(
                count(rows, "PartitionCount", "Replicas on this node.", row -> true),
                count(rows, "LeaderCount", "Partitions that this node leads.", row -> row.replica()
                        .leads()),
                count(rows, "UnderReplicatedPartitions", "Led here, with a replica out of sync.", row -> row.replica()
                        .isUnderReplicated()),
                count(
                        rows,
                        "UnderMinIsrPartitionCount",
                        "Led here, with too few in sync for acks=all.",
                        Row::isUnderMinimum),
                count(rows, "AtMinIsrPartitionCount", "Led here, with just enough in sync.", Row::isAtMinimum),
                count(
                        rows,
                        "OfflineReplicaCount",
                        "Replicas on this node that do not serve.",
                        row -> row.replica().view().role() == PartitionView.Role.OFFLINE),
                count(
                        rows,
                        "ReassigningPartitions",
                        "Led here, and on their way to other nodes.",
                        row -> row.replica().leads() && row.replica().decided().isBeingReassigned()),
                Metric.named(Kind.GAUGE, "akkord_topic_size_bytes", "A topic's replicas on this node.", "topic")
                        .over(List.copyOf(sizes.entrySet()), topic -> List.of(topic.getKey()), Map.Entry::getValue));
    }

    private static Family count(List<Row> rows, String name, String help, Predicate<Row> counted) {
        return Metric.of(Kind.GAUGE, "kafka.server:type=ReplicaManager,name=" + name, help)
                .is((double) rows.stream().filter(counted).count());
    }

    private static List<Family> oneByOne(List<Row> rows) {
        String log = "kafka.log:type=Log,name=";
        String partition = "kafka.cluster:type=Partition,name=";
        return List.of(
                each(rows, log + "Size", "Bytes in the replica's log.", row -> row.replica()
                        .sizeBytes()),
                each(
                        rows,
                        partition + "UnderMinIsr",
                        "1 if led here with too few in sync for acks=all.",
                        row -> row.isUnderMinimum() ? 1 : 0),
                each(
                        rows,
                        partition + "AtMinIsr",
                        "1 if led here with just enough in sync.",
                        row -> row.isAtMinimum() ? 1 : 0),
                each(
                        rows,
                        partition + "UnderReplicated",
                        "1 if led here with a replica out of sync.",
                        row -> row.replica().isUnderReplicated() ? 1 : 0),
                each(
                        rows,
                        partition + "ReplicasCount",
                        "Replicas if led here, else 0.",
                        row -> row.replica().leads()
                                ? row.replica().decided().replicas().size()
                                : 0),
                each(
                        rows,
                        partition + "InSyncReplicasCount",
                        "In-sync replicas if led here, else 0.",
                        row -> row.replica().leads() ? row.replica().inSync() : 0),
                each(rows, log + "LogEndOffset", "The offset of the next record.", row -> row.replica()
                        .view()
                        .logEndOffset()),
                each(rows, log + "LogStartOffset", "The first offset that is kept.", row -> row.replica()
                        .view()
                        .logStartOffset()));
    }

    private static Family each(List<Row> rows, String bean, String help, ToDoubleFunction<Row> value) {
        return Metric.of(Kind.GAUGE, bean, help, "topic", "partition").over(rows, Row::labels, value);
    }
}
