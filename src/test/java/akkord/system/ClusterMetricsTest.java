package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.NewGroupOffset;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import akkord.system.monitor.Scrape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What dashboards add up over the nodes, before and after one of them is lost. */
@Tag("faults")
class ClusterMetricsTest {

    @Test
    void theSumsOverAllNodesHaveEverythingOnce(@TempDir Path folder) throws Exception {
        try (RunningCluster cluster = RunningCluster.start(folder, 3)) {
            RunningNode first = cluster.controllerAt(cluster.node(1));
            first.run("topic", "create", "spread", "--partitions", "3", "--replication-factor", "3")
                    .succeeded();
            try (AkkordClient client = new AkkordClient(ServerAddress.parse(first.server()), Duration.ofMinutes(1))) {
                for (int partition = 0; partition < 3; partition++) writeFiveAndCommitOne(client, partition);
            }
            List<RunningNode> all = cluster.others();
            awaitSum(all, "kafka_consumergroup_lag{", sum -> sum == 12);
            awaitSum(all, "kafka_server_brokertopicmetrics_messagesin_total ", sum -> sum == 15);
            awaitSum(all, "kafka_server_brokertopicmetrics_replicationbytesin_total ", sum -> sum > 0);
            awaitSum(all, "kafka_network_requestmetrics_totaltimems_count{request=\"FetchFollower\"", sum -> sum > 0);
            awaitSum(all, "kafka_controller_kafkacontroller_globalpartitioncount ", sum -> sum == 3);
            assertThat(all)
                    .as("dashboards average it")
                    .noneMatch(node -> Scrape.of(node).text().contains("globalpartitioncount 0"));
            awaitSum(all, "kafka_server_replicamanager_underreplicatedpartitions ", sum -> sum == 0);
            awaitTopics(first, "\"offsets\":\"15\"", "\"silentNodes\":[]");
            awaitSum(all, "kafka_broker_info{", sum -> sum == 3);
            awaitSum(all, "kafka_topic_partition_current_offset{", sum -> sum == 15);
            awaitSum(all, "kafka_topic_partition_in_sync_replica{", sum -> sum == 9);
            awaitSum(all, "kafka_cluster_partition_replicascount{", sum -> sum == 9);
            awaitSum(all, "kafka_server_raftmetrics_current_state{current_state=\"leader\"", sum -> sum == 1);
            awaitSum(all, "kafka_server_raftmetrics_current_state{current_state=\"follower\"", sum -> sum == 2);
            String firstId = Integer.toString(first.nodeId());
            RunningCluster.await(
                    "a node can stop",
                    () -> first.run("cluster", "can-stop", firstId).exitCode() == 0,
                    first);

            RunningNode lost = cluster.others(first).get(0).kill9();

            List<RunningNode> left = cluster.others(lost);
            awaitSum(left, "kafka_server_replicamanager_underreplicatedpartitions ", sum -> sum == 3);
            awaitSum(left, "kafka_server_replicamanager_isrshrinks_total ", sum -> sum >= 3);
            awaitSum(left, "akkord_partition_without_leader_ms_sum ", sum -> sum > 0);
            awaitSum(left, "kafka_controller_kafkacontroller_activecontrollercount ", sum -> sum == 1);
            awaitSum(left, "kafka_consumergroup_lag{", sum -> sum == 12);
            awaitTopics(first, "\"offsets\":\"15\"", "\"silentNodes\":[" + lost.nodeId() + "]");
            theConsolesCallsReachOtherNodes(first, cluster.others(first, lost).get(0), lost);
            awaitSum(left, "kafka_topic_partition_under_replicated_partition{", sum -> sum == 3);
            awaitSum(left, "kafka_topic_partition_current_offset{", sum -> sum == 15);
            Akkord.Outcome second = first.run("cluster", "can-stop", firstId);
            assertThat(second.exitCode()).as("%s", second).isOne();
            assertThat(second.out()).contains("the journal would have 1 of 3 voters");
        }
    }

    /** Here because this cluster has nodes to forward to, and one that is lost. */
    private static void theConsolesCallsReachOtherNodes(RunningNode at, RunningNode other, RunningNode lost) {
        assertThat(post(
                        at,
                        "Cluster/AlterConfig",
                        "{'node':" + other.nodeId() + ",'set':{'message.max.bytes':'7654321'}}"))
                .startsWith("{\"node\":" + other.nodeId())
                .contains("\"value\":\"7654321\",\"source\":\"node\"");
        assertThat(post(at, "Cluster/DescribeConfig", "{}"))
                .contains("message.max.bytes")
                .doesNotContain("7654321");
        assertThat(post(at, "Cluster/DescribeConfig", "{'node':" + lost.nodeId() + "}"))
                .contains("node " + lost.nodeId() + " does not answer");
        assertThat(post(at, "Topics/DeleteRecords", "{'name':'spread','partitions':[1],'beforeOffset':2}"))
                .isEqualTo("{\"partitions\":[{\"partition\":1,\"logStartOffset\":\"2\"}]}");
        assertThat(post(at, "Topics/DeleteRecords", "{'name':'spread'}")).doesNotContain("error");
        awaitTopics(at, "\"offsets\":\"0\"", "\"ledPartitions\":3");
    }

    private static void writeFiveAndCommitOne(AkkordClient client, int partition) throws InterruptedException {
        client.call(
                ProducerMethods.PRODUCE,
                ProduceRequest.newBuilder()
                        .setTopic("spread")
                        .setPartition(partition)
                        .addAllRecords(Collections.nCopies(5, NewRecord.getDefaultInstance()))
                        .build());
        client.call(
                GroupsMethods.SET_OFFSETS,
                SetGroupOffsetsRequest.newBuilder()
                        .setName("readers")
                        .addOffsets(NewGroupOffset.newBuilder()
                                .setTopic("spread")
                                .setPartition(partition)
                                .setOffset(1))
                        .build());
    }

    private static void awaitSum(List<RunningNode> nodes, String series, Predicate<Double> expected) {
        RunningCluster.await(
                "the sum of " + series + " is as expected",
                () -> expected.test(new Scrape(nodes.stream()
                                .map(node -> Scrape.of(node).text())
                                .collect(Collectors.joining()))
                        .sum(series)),
                nodes.toArray(RunningNode[]::new));
    }

    private static String post(RunningNode at, String method, String json) {
        Debian.needs("curl", "/usr/bin/curl");
        ProcessBuilder curl = new ProcessBuilder(
                "curl",
                "-s",
                "-H",
                "Content-Type: application/json",
                "-d",
                json.replace('\'', '"'),
                "http://" + at.server() + "/console/api/" + method);
        return Ran.of(curl).out();
    }

    private static void awaitTopics(RunningNode at, String... parts) {
        RunningCluster.await(
                "the console is told " + List.of(parts),
                () -> Stream.of(parts).allMatch(post(at, "Monitor/MeasureTopics", "{}")::contains),
                at);
    }
}
