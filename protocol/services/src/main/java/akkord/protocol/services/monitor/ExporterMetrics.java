package akkord.protocol.services.monitor;

import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.partition.PartitionView;
import com.google.common.net.HostAndPort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Nodes, topics and partitions under the names of kafka_exporter. That is one process for a whole cluster, so each series here comes
 * from one node only: offsets from the partition's leader, and the rest from the controller's node.
 */
final class ExporterMetrics implements Reporter {

    private static final String PARTITION = "kafka_topic_partition_";

    private final MonitorContext context;

    private record Row(String topic, int number, PartitionImage partition) {}

    ExporterMetrics(MonitorContext context) {
        this.context = context;
    }

    @Override
    public List<Family> report() {
        MetadataImage image = context.metadata().image();
        boolean controls = image.controllerNode() == context.nodeId();
        List<Family> families = new ArrayList<>();
        if (controls) families.addAll(cluster(image));
        if (controls && context.settings().partitions()) families.addAll(partitions(image));
        if (context.settings().partitions()) families.addAll(offsets());
        return families;
    }

    private static List<Family> cluster(MetadataImage image) {
        List<NodeImage> serving = image.nodes().values().stream()
                .filter(node -> node.status().serves())
                .toList();
        return List.of(
                gauge("kafka_brokers", "Nodes that serve.").is(serving.size()),
                gauge("kafka_broker_info", "1 for each node that serves.", "id", "address")
                        .over(serving, node -> List.of(Integer.toString(node.id()), address(node)), node -> 1),
                gauge("kafka_topic_partitions", "Partitions of a topic.", "topic")
                        .over(
                                List.copyOf(image.topics().values()),
                                topic -> List.of(topic.name()),
                                topic -> topic.partitions().size()));
    }

    private static String address(NodeImage node) {
        return HostAndPort.fromParts(node.host(), node.kafkaPort()).toString();
    }

    private static List<Family> partitions(MetadataImage image) {
        List<Row> rows = new ArrayList<>();
        for (TopicImage topic : image.topics().values())
            for (int number = 0; number < topic.partitions().size(); number++)
                rows.add(new Row(topic.name(), number, topic.partitions().get(number)));
        return List.of(
                each(rows, "leader", "The leader's node id; -1 without one.", PartitionImage::leader),
                each(rows, "replicas", "Replicas.", one -> one.replicas().size()),
                each(rows, "in_sync_replica", "In-sync replicas.", one -> one.inSyncReplicas()
                        .size()),
                each(
                        rows,
                        "under_replicated_partition",
                        "1 if a replica is out of sync.",
                        one -> one.inSyncReplicas().size() < one.replicas().size() ? 1 : 0),
                each(
                        rows,
                        "leader_is_preferred",
                        "1 if the first replica leads.",
                        one -> one.replicas().indexOf(one.leader()) == 0 ? 1 : 0));
    }

    private static Family each(List<Row> rows, String name, String help, ToDoubleFunction<PartitionImage> value) {
        return gauge(PARTITION + name, help, "topic", "partition")
                .over(
                        rows,
                        row -> List.of(row.topic(), Integer.toString(row.number())),
                        row -> value.applyAsDouble(row.partition()));
    }

    /** A new leader's high watermark is left out while it may be lower than the former leader's. */
    private List<Family> offsets() {
        List<PartitionView> led = LocalReplica.all(context).stream()
                .filter(LocalReplica::leads)
                .map(LocalReplica::view)
                .filter(PartitionView::knowsCommittedEnd)
                .toList();
        return List.of(
                gauge(PARTITION + "current_offset", "The high watermark.", "topic", "partition")
                        .over(led, ExporterMetrics::labels, PartitionView::highWatermark),
                gauge(PARTITION + "oldest_offset", "The first offset that is kept.", "topic", "partition")
                        .over(led, ExporterMetrics::labels, PartitionView::logStartOffset));
    }

    private static List<String> labels(PartitionView view) {
        return List.of(
                view.partition().topic(), Integer.toString(view.partition().partition()));
    }

    private static Metric gauge(String name, String help, String... labels) {
        return Metric.withoutBean(Kind.GAUGE, name, help, labels);
    }
}
