package akkord.sharding.cli.cluster;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeClusterResponse;
import akkord.protocol.grpc.v1.NodeDescription;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code akkord cluster describe}. */
@Command(
        name = "describe",
        description = "Show the nodes and what they carry.",
        footer = {"", "Example:", "  akkord cluster describe --server 10.0.0.7:8080"})
final class ClusterDescribeCommand extends ReportCommand {

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            DescribeClusterResponse cluster =
                    client.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance());
            PrintWriter out = out();
            if (isJson()) out.println(MessageJson.of(cluster));
            else {
                print(cluster, out);
                if (cluster.getUnreplicatedTopics() > 0) out.printf("%n%s%n", unreplicatedWarning(cluster));
            }
        }
        return 0;
    }

    private static String unreplicatedWarning(DescribeClusterResponse cluster) {
        int count = cluster.getUnreplicatedTopics();
        String names = String.join(", ", cluster.getUnreplicatedTopicNamesList());
        if (!names.isEmpty())
            names = " (" + names + (count > cluster.getUnreplicatedTopicNamesCount() ? ", ...)" : ")");
        return "Warning: " + Quantities.count(count, "topic") + " with one replica" + names
                + " will be offline while a node is down. Add replicas with kafka-reassign-partitions.";
    }

    private static void print(DescribeClusterResponse cluster, PrintWriter out) {
        out.println("cluster " + cluster.getClusterId() + ", version " + cluster.getVersion());
        out.println(
                cluster.getControllerNode() < 0
                        ? "no controller now"
                        : "controller node " + cluster.getControllerNode());
        boolean hidden = cluster.getCountsHidden();
        if (hidden) out.println("- topics, - partitions, - offline (counts need describe on the cluster)");
        else
            out.println(Quantities.count(cluster.getTopics(), "topic") + ", "
                    + Quantities.count(cluster.getPartitions(), "partition") + ", " + cluster.getOfflinePartitions()
                    + " offline");
        out.println();
        Table table =
                new Table("NODE", "STATUS", "HOST", "GRPC", "KAFKA", "CLUSTER", "RACK", "LEADS", "REPLICAS", "VERSION");
        for (NodeDescription node : cluster.getNodesList())
            table.row(
                    node.getId(),
                    node.getStatus(),
                    node.getHost(),
                    node.getGrpcPort(),
                    node.getKafkaPort(),
                    node.getClusterPort(),
                    node.getRack().isEmpty() ? "-" : node.getRack(),
                    hidden ? "-" : node.getLeaders(),
                    hidden ? "-" : node.getReplicas(),
                    node.getVersion());
        table.print(out);
    }
}
