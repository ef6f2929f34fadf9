package akkord.system;

import static akkord.system.ReleasedBuild.LAST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.metadata.FeatureLevel;
import akkord.system.kafka.KafkaTools;
import akkord.system.kafka.Ran;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the last release becomes one of this build, node by node, while clients of both ports work. */
@Tag("faults")
@Order(Order.DEFAULT + 1)
class RollingUpgradeTest {

    private static final long PAUSE_NANOS = 5_000_000;

    private static final String NO_DELAY = "-Dbroker.group.initial.rebalance.delay.ms=0";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final List<String> read = new ArrayList<>();
    private final MqttFleet fleet = new MqttFleet(3);

    @Test
    void nothingIsLostWhileNodesGoForwardAndOneGoesBack() throws Exception {
        Path released = LAST.home();
        String[] options = LevelThreeData.withOptions(NO_DELAY);
        try (RunningCluster cluster =
                        RunningCluster.builtIn(released, folder, 3, node -> fleet.options(node, options));
                PromisedLoad load = startClients(cluster);
                ClusterContents contents = new ClusterContents(load.topic.servers())) {
            RunningNode first = cluster.node(1);
            RunningNode second = cluster.node(2);
            contents.create("lines", 3, Map.of());
            new LevelThreeData(contents).write();

            for (RunningNode node : cluster.others()) replace(node, Akkord.home(), load, contents);
            awaitUpgradable(first);
            replace(second, released, load, contents);
            first.run("cluster", "upgrade").refused("is not known to node");
            replace(second, Akkord.home(), load, contents);
            awaitUpgradable(first);

            fleet.outlives(() -> upgradeWithKafkasTool(first));
            new LevelThreeData(contents).checkAndContinue();
            new BackedUpTransactions(first, contents).areWholeAndInStepWithTheirGroup(folder.resolve("backups"), 1);
            isRefused(
                    RunningNode.of(4, folder.resolve("node-4"), options)
                            .builtIn(released)
                            .begin("--join", first.clusterAddress()),
                    "start it with a newer version");
            load.endAndCompare();
            isRefused(second.builtIn(released).begin(), "has the format " + FeatureLevel.NEWEST);
        }
    }

    /** The devices come first: under load, cold nodes can take longer to create MQTT's topics than a CONNECT waits. */
    private PromisedLoad startClients(RunningCluster cluster) {
        ReplicatedTopic topic = new ReplicatedTopic(cluster, 3, 3, 2);
        fleet.subscribe();
        return new PromisedLoad(topic, PAUSE_NANOS);
    }

    private void replace(RunningNode node, Path build, PromisedLoad load, ClusterContents contents) {
        load.strike(
                "node " + node.nodeId() + " runs " + build,
                () -> node.stop().builtIn(build).restart());
        load.awaitProgress(250);
        RunningNode other = load.topic.another(node);
        aGroupGoesOn(node, other, contents);
        aGroupGoesOn(other, node, contents);
        fleet.goesOn();
    }

    /** Over gRPC, where nodes pass records on to each other. Beside the released build a change of leader refuses a write. */
    private void aGroupGoesOn(RunningNode writtenAt, RunningNode readAt, ClusterContents contents) {
        for (int partition = 0; partition < 3; partition++) {
            byte[] line = ("line " + (read.size() + partition)).getBytes(UTF_8);
            String to = "--partition=" + partition;
            RunningCluster.await(
                    "a line to be written",
                    () -> writtenAt.run(line, "produce", "lines", to).exitCode() == 0,
                    writtenAt);
        }
        List<String> written = contents.values("lines");
        assertThat(written).hasSizeGreaterThanOrEqualTo(read.size() + 3);
        readAt.run("consume", "lines", "--group=readers", "--from-beginning", "--max=" + (written.size() - read.size()))
                .succeeded()
                .out()
                .lines()
                .forEach(read::add);
        assertThat(read).containsExactlyInAnyOrderElementsOf(written);
    }

    /** Nodes that registered with a controller of the released build tell the next one what they know. */
    private static void awaitUpgradable(RunningNode at) {
        RunningCluster.await(
                "all nodes to know the newest level",
                () -> at.run("cluster", "upgrade", "--dry-run")
                        .out()
                        .contains("can go from feature level " + LAST.featureLevel),
                at);
    }

    private static void upgradeWithKafkasTool(RunningNode at) {
        KafkaTools tools = new KafkaTools(at.kafkaServer());
        Ran upgraded = tools.features("upgrade", "--feature", "akkord.version=" + FeatureLevel.NEWEST);
        assertThat(upgraded.exitCode()).as(upgraded::toString).isZero();
        assertThat(tools.features("describe").out())
                .containsPattern("akkord.version.*FinalizedVersionLevel: " + FeatureLevel.NEWEST);
    }

    private static void isRefused(RunningNode node, String sentence) {
        try (node) {
            assertThat(node.awaitExitCode()).isOne();
            RunningCluster.await(sentence, () -> node.timesLogged(sentence) > 0, node);
        }
    }
}
