package akkord.system;

import static akkord.system.RunningCluster.await;
import static akkord.system.RunningCluster.awaitTold;
import static akkord.system.RunningCluster.statusOf;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.BalanceMethods;
import akkord.protocol.grpc.v1.BalanceNode;
import akkord.protocol.grpc.v1.BalancePlan;
import akkord.protocol.grpc.v1.DescribeBalanceRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Three nodes under load; a fourth joins, one is drained and leaves, one dies for good. No client sees an error, and no record is lost. */
@Tag("faults")
@Order(Order.DEFAULT + 2)
final class BalanceTest {
    private static final Logger LOG = LoggerFactory.getLogger(BalanceTest.class);
    private static final int PARTITIONS = 12;
    private static final long PAUSE_NANOS = 5_000_000;
    private static final String[] IMPATIENT = {"-Dbroker.balance.delay.ms=1000", "-Dakkord.balance.step-interval=300ms"
    };

    @TempDir
    Path folder;

    private RunningCluster cluster;
    private Admin admin;

    /** Takes the operator's commands. */
    private RunningNode asked;

    @Test
    void theClusterGrowsShrinksAndReplacesANodeUnderLoad() throws Exception {
        cluster = RunningCluster.start(folder, 3, IMPATIENT);
        try (PromisedLoad load = new PromisedLoad(new ReplicatedTopic(cluster, PARTITIONS, 3, 2), PAUSE_NANOS);
                Admin client = Admin.create(Map.of("bootstrap.servers", load.topic.servers()))) {
            admin = client;
            RunningNode first = cluster.controllerAt(cluster.node(1));
            asked = cluster.others(first).get(0);
            asked.run("cluster", "drain", "3").refused("has 3 replicas", "add a node first");

            aFourthJoins();
            set("balance.enable", "false");
            isDrainedAndLeaves(first);
            load.awaitProgress(200);
            theControllerDiesWhileItIsDrained(first, load.topic.topic);
            load.awaitProgress(1_000);

            LOG.info("the spread in the end:\n{}", operator("balance", "--dry-run"));
            load.endAndCompareOn(
                    cluster.others().stream().filter(RunningNode::isAlive).toList());
        } finally {
            cluster.close();
        }
    }

    private void aFourthJoins() {
        assertThat(operator("balance", "--pause")).contains("paused");
        RunningNode fourth = join();
        awaitPlan("moves to be planned", plan -> plan.getNodesCount() == 4 && plan.getMoveCount() > 0);
        String dryRun = operator("balance", "--dry-run");
        LOG.info("the plan:\n{}", dryRun);
        assertThat(dryRun)
                .contains("node 4 has 0", "planned", "to copy, at least")
                .doesNotContain("under way");

        operator("balance", "--resume");
        awaitTold(asked, "moves from", "moves have ended: the most on one of 4 nodes");
        awaitPlan(
                "no node to have over 1.2 times the average",
                plan -> plan.getMoveCount() == 0
                        && plan.getNodesList().stream()
                                .map(BalanceNode::getNow)
                                .allMatch(now -> now.getLeaders() == 3 && now.getReplicas() <= 1.2 * 9));
        assertThat(replicasOn(fourth, plan())).isGreaterThanOrEqualTo(8);
    }

    private void isDrainedAndLeaves(RunningNode node) {
        assertThat(operator("drain", "" + node.nodeId())).contains("Node " + node.nodeId() + " is drained");
        await(
                "its files to be gone",
                () -> IntStream.range(0, PARTITIONS)
                        .noneMatch(number -> Files.exists(node.partitionFolder("promised", number))),
                node);
        node.stop();
        await("it to be down", () -> statusOf(node, asked).equals("down"), asked);
        operator("remove-node", "" + node.nodeId());
    }

    /** The next controller ends the moves under way, and replaces what is left when the node's time is over. */
    private void theControllerDiesWhileItIsDrained(RunningNode left, String topic) throws Exception {
        RunningNode victim = cluster.controllerAt(asked);
        RunningNode fifth = join();
        asked = cluster.others(left, victim).get(0);
        set("balance.throttled.rate", "1024");
        operator("drain", "" + victim.nodeId(), "--no-wait");
        Set<TopicPartition> all = IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(topic, number))
                .collect(Collectors.toSet());
        Eventually.holds(
                "copies are under way", ReplicatedTopic.HEALED_WITHIN, () -> !admin.listPartitionReassignments(all)
                        .reassignments()
                        .get()
                        .isEmpty());
        assertThat(admin.listPartitionReassignments().reassignments().get())
                .as("what would hold up Kafka's tool")
                .isEmpty();
        operator("drain", "" + victim.nodeId(), "--cancel");
        set("balance.replace.after.ms", "5000");

        victim.kill9();
        awaitTold(asked, "node " + victim.nodeId() + " has been away for 5 s");
        set("balance.throttled.rate", "10000000");
        awaitTold(asked, "node " + victim.nodeId() + " holds no replica any more");
        awaitPlan(
                "the fifth to have all",
                plan -> replicasOn(fifth, plan) == PARTITIONS && replicasOn(victim, plan) == 0);
    }

    private RunningNode join() {
        RunningNode node = cluster.add(IMPATIENT).begin("--join", asked.clusterAddress());
        node.awaitReady();
        return node;
    }

    private String operator(String... words) {
        return asked.run(Stream.concat(Stream.of("cluster"), Stream.of(words)).toArray(String[]::new))
                .succeeded()
                .out();
    }

    private void set(String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    private void awaitPlan(String what, Predicate<BalancePlan> condition) {
        await(what, () -> condition.test(plan()), asked);
    }

    private BalancePlan plan() {
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(asked.server()), Duration.ofMinutes(1))) {
            return client.call(BalanceMethods.DESCRIBE, DescribeBalanceRequest.getDefaultInstance());
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    private static int replicasOn(RunningNode node, BalancePlan plan) {
        return plan.getNodesList().stream()
                .filter(one -> one.getId() == node.nodeId())
                .mapToInt(one -> one.getNow().getReplicas())
                .sum();
    }
}
