package akkord.protocol.services.monitor;

import akkord.protocol.grpc.v1.FolderUsage;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.metrics.TopicTraffic.Count;
import akkord.protocol.metrics.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The node's traffic and disks, and the cluster as a whole where the controller runs. */
final class NodeMetrics implements Reporter {

    // Values of Kafka's BrokerState. In its other states a node's port is closed.
    private static final int RUNNING = 3;
    private static final int PENDING_CONTROLLED_SHUTDOWN = 6;

    private final MonitorContext context;

    private record Row(List<String> labels, TopicTraffic traffic) {}

    NodeMetrics(MonitorContext context) {
        this.context = context;
    }

    @Override
    public List<Family> report() {
        Family info = Metric.named(Kind.GAUGE, "akkord_node_info", "Always 1.", "node", "cluster_id", "version")
                .over(
                        List.of(context.metadata().image()),
                        image -> List.of(Integer.toString(context.nodeId()), image.clusterId(), context.version()),
                        image -> 1);
        return Stream.of(List.of(info, brokerState()), traffic(), cluster(), disks())
                .flatMap(List::stream)
                .toList();
    }

    private Family brokerState() {
        NodeImage self = context.metadata().image().nodes().get(context.nodeId());
        boolean stops = self != null && self.status() == NodeStatus.LEAVING;
        return Metric.of(
                        Kind.GAUGE,
                        "kafka.server:type=KafkaServer,name=BrokerState",
                        "3: running. 6: handing over before a stop.")
                .is(stops ? PENDING_CONTROLLED_SHUTDOWN : RUNNING);
    }

    private List<Family> traffic() {
        Traffic traffic = context.partitions().allTraffic();
        List<Row> total = List.of(new Row(List.of(), traffic.total()));
        List<Row> rows = new ArrayList<>(total);
        traffic.topics().forEach((topic, counts) -> rows.add(new Row(List.of(topic), counts)));
        List<Row> refusing = rows.stream()
                .filter(row -> !row.labels().isEmpty() && row.traffic().get(Count.SCHEMA_REFUSALS) > 0)
                .toList();
        return List.of(
                meter(rows, "MessagesIn", Count.RECORDS_IN, "Records appended as leader."),
                meter(rows, "BytesIn", Count.BYTES_IN, "Bytes appended as leader."),
                meter(rows, "BytesOut", Count.BYTES_OUT, "Bytes fetched by consumers."),
                meter(rows, "TotalProduceRequests", Count.PRODUCES, "Appends that have come to a partition."),
                meter(rows, "FailedProduceRequests", Count.FAILED_PRODUCES, "Appends that a partition has refused."),
                meter(rows, "TotalFetchRequests", Count.FETCHES, "Reads of a partition for consumers."),
                meter(rows, "FailedFetchRequests", Count.FAILED_FETCHES, "Reads that the log has failed."),
                meter(total, "ReplicationBytesIn", Count.REPLICATION_BYTES_IN, "Bytes appended as follower."),
                meter(total, "ReplicationBytesOut", Count.REPLICATION_BYTES_OUT, "Bytes read for followers."),
                Metric.named(
                                Kind.COUNTER,
                                "akkord_schema_refusals_total",
                                "Batches and requests with a record that its topic's schema refuses.",
                                "topic")
                        .over(refusing, Row::labels, row -> row.traffic().get(Count.SCHEMA_REFUSALS)));
    }

    private static Family meter(List<Row> rows, String name, Count count, String help) {
        return Metric.of(Kind.COUNTER, "kafka.server:type=BrokerTopicMetrics,name=" + name + "PerSec", help, "topic")
                .over(rows, Row::labels, row -> row.traffic().get(count));
    }

    /** Dashboards add these up over all nodes, so they are 0 on all but one. Those that some dashboards average are absent instead. */
    private List<Family> cluster() {
        MetadataImage known = context.metadata().image();
        boolean controls = known.controllerNode() == context.nodeId();
        MetadataImage image = controls ? known : MetadataImage.EMPTY;
        long serving = image.nodes().values().stream()
                .filter(node -> node.status().serves())
                .count();
        List<Family> families = new ArrayList<>(List.of(
                controller("ActiveControllerCount", "1 on the node that runs the controller.", controls ? 1 : 0),
                controller(
                        "FencedBrokerCount",
                        "Nodes that are down or unreachable.",
                        image.nodes().size() - serving),
                controller(
                        "OfflinePartitionsCount",
                        "Partitions without a leader.",
                        count(image, partition -> !partition.hasLeader())),
                controller(
                        "PreferredReplicaImbalanceCount",
                        "Partitions that their first replica does not lead.",
                        count(image, partition -> partition.replicas().indexOf(partition.leader()) != 0))));
        if (controls) {
            families.add(controller("ActiveBrokerCount", "Nodes that serve.", serving));
            families.add(
                    controller("GlobalTopicCount", "Topics.", image.topics().size()));
            families.add(controller("GlobalPartitionCount", "Partitions.", count(image, partition -> true)));
        }
        return families;
    }

    private static long count(MetadataImage image, Predicate<PartitionImage> counted) {
        return image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(counted)
                .count();
    }

    private static Family controller(String name, String help, long value) {
        return Metric.of(Kind.GAUGE, "kafka.controller:type=KafkaController,name=" + name, help)
                .is((double) value);
    }

    private List<Family> disks() {
        List<FolderUsage> all = context.disks().get();
        List<FolderUsage> good =
                all.stream().filter(folder -> folder.getFailure().isEmpty()).toList();
        return List.of(
                Metric.of(
                                Kind.GAUGE,
                                "kafka.log:type=LogManager,name=OfflineLogDirectoryCount",
                                "Folders that have failed.")
                        .is(all.size() - good.size()),
                Metric.named(Kind.GAUGE, "akkord_disk_size_bytes", "The size of a folder's disk.", "folder")
                        .over(good, folder -> List.of(folder.getPath()), FolderUsage::getTotalBytes),
                Metric.named(Kind.GAUGE, "akkord_disk_usable_bytes", "What is free on a folder's disk.", "folder")
                        .over(good, folder -> List.of(folder.getPath()), FolderUsage::getUsableBytes));
    }
}
