package akkord.actors.balance;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.controller.Fixtures;
import akkord.actors.controller.SimulatedController;
import akkord.protocol.balance.BalanceMessage.Loads;
import akkord.protocol.balance.BalanceMessage.ReplicaLoad;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.balance.BalanceStatus;
import akkord.protocol.balance.BalanceStatus.NodeLoad;
import akkord.protocol.balance.BalanceStatus.NodeSpread;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.AlterPartitions;
import akkord.protocol.controller.ControllerCommand.AlterReassignments;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.CreateTopics;
import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.MovePartitions;
import akkord.protocol.controller.ControllerCommand.PartitionMove;
import akkord.protocol.controller.ControllerCommand.Question;
import akkord.protocol.controller.ControllerCommand.Reassignment;
import akkord.protocol.controller.ControllerCommand.RegisterNode;
import akkord.protocol.controller.ControllerCommand.ReportNodeStatus;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.ReplicaGoals;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/** The real controller and the real balancer over partitions without records, whose replicas catch up by chance. A tick is a second. */
final class ModelCluster {
    static final long MIB = 1 << 20;
    static final int STALLED_TICKS = 40;

    /** Traffic is not smoothed and whatever has moved may return at once: the plans alone have to keep still. */
    private static final BalanceLimits LIMITS =
            new BalanceLimits(1_000, 5_000, 1, 0, STALLED_TICKS * 1_000, 64 * MIB, MIB, 0.85, 10_000);

    private static final BrokerSettings FILE =
            BrokerSettings.of(Map.of("balance.delay.ms", "10000", "balance.replace.after.ms", "60000"));
    private static final int QUIET_TICKS = 20;
    private static final int TICKS_MAX = 1_000;

    final Random random;
    final List<String> story = new ArrayList<>();
    final Map<Integer, Long> capacities = new HashMap<>();

    /** Nodes whose replicas do not catch up. */
    final Set<Integer> stuck = new HashSet<>();

    /** Each measurement is off by up to this fraction. */
    double noise;

    int moves;
    int copies;

    private final SimulatedController controller;
    private final PlanRules rules;
    private final NodeHistory nodes = new NodeHistory();
    private final Map<TopicPartition, PartitionLoad> loads = new HashMap<>();
    private Balancer balancer;
    private MetadataImage image;
    private long nowMillis;

    ModelCluster(long seed, PlanRules rules, SimulatedController.Fault fault) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.rules = rules;
        this.controller = new SimulatedController(new SimulatedController.Journal(), new AtomicLong(seed), fault);
        this.image = controller.image();
        replaceBalancer();
    }

    static ModelCluster of(int nodes) {
        ModelCluster cluster = new ModelCluster(1, PlanRules.STANDARD, SimulatedController.Fault.NONE);
        for (int node = 1; node <= nodes; node++) cluster.join(node, null);
        return cluster;
    }

    /** As when the controller moves. */
    void replaceBalancer() {
        replaceBalancer(LIMITS);
    }

    void replaceBalancer(BalanceLimits limits) {
        balancer = new Balancer(limits, nodes, (kind, message, details) -> story.add(message), rules);
    }

    Balancer balancer() {
        return balancer;
    }

    MetadataImage image() {
        return image;
    }

    BalanceSettings settings() {
        return BalanceSettings.of(FILE, image.nodeConfig());
    }

    BalanceStatus describe(Integer... drained) {
        nodes.observe(image, nowMillis);
        measure();
        return balancer.describe(image, settings(), List.of(drained), nowMillis);
    }

    PartitionImage partition(String topic, int number) {
        return image.partition(new TopicPartition(topic, number)).orElseThrow();
    }

    List<PartitionImage> partitions() {
        return image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    long replicasOn(int node) {
        return partitions().stream()
                .filter(partition -> partition.replicas().contains(node))
                .count();
    }

    void join(int node, String rack) {
        decide(new RegisterNode(Fixtures.node(node, "first", rack), null, null));
    }

    void report(int node, NodeStatus status) {
        decide(new ReportNodeStatus(node, "first", status, 0, null));
    }

    void set(String name, Object value) {
        TopicResults answer =
                decide(new AlterConfigs(BalanceSettings.change(name, ConfigOp.Kind.SET, value), false, null));
        assertThat(answer.results().get(0).why()).isNull();
    }

    void create(String topic, int partitions, int replicas) {
        decide(new CreateTopics(List.of(Fixtures.topic(topic, partitions, replicas)), false, null));
    }

    void createOn(String topic, List<List<Integer>> replicas) {
        decide(new CreateTopics(List.of(Fixtures.assigned(topic, replicas)), false, null));
    }

    void load(String topic, IntFunction<PartitionLoad> byNumber) {
        for (int number = 0; number < image.topics().get(topic).partitions().size(); number++)
            loads.put(new TopicPartition(topic, number), byNumber.apply(number));
    }

    void reassign(String topic, int number, List<Integer> target) {
        decide(new AlterReassignments(List.of(new Reassignment(new TopicPartition(topic, number), target)), null));
    }

    <R> R decide(Question<R> command) {
        MetadataImage before = image;
        R answer = controller.decide(command);
        controller.write();
        image = controller.image();
        if (!(command instanceof AlterReassignments)) checkCopies(before);
        return answer;
    }

    private void checkCopies(MetadataImage earlier) {
        for (TopicImage topic : earlier.topics().values()) {
            List<PartitionImage> later = image.topics().get(topic.name()).partitions();
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage before = topic.partitions().get(number);
                PartitionImage after = later.get(number);
                if (before.partitionEpoch() == after.partitionEpoch()
                        || before.isBeingReassigned() && !before.balancing()) continue;
                if (!before.replicas().containsAll(after.replicas())) copies++;
                int goal = ReplicaGoals.of(topic, Map.of(), FILE.defaultReplicationFactor());
                assertThat(after.replicationFactor()).isLessThanOrEqualTo(Math.max(before.replicationFactor(), goal));
                if (Copies.areFewer(before, after))
                    throw new AssertionError("fewer copies: " + before + " then " + after);
            }
        }
    }

    /** Until nothing has changed for a while. */
    void settle() {
        for (int ticks = 0, quiet = 0; quiet < QUIET_TICKS; ticks++) {
            if (ticks == TICKS_MAX) throw new AssertionError("the balance does not end");
            long version = image.version();
            run(1);
            quiet = version == image.version() ? quiet + 1 : 0;
        }
    }

    void run(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            if (nowMillis % LIMITS.measureMillis() == 0) measure();
            nowMillis += LIMITS.stepMillis();
            catchUp();
            nodes.observe(image, nowMillis);
            List<PartitionMove> next = balancer.step(image, settings(), nowMillis);
            moves += next.size();
            if (!next.isEmpty()) balancer.onAnswer(decide(new MovePartitions(next, null)));
        }
    }

    boolean isUp(int node) {
        return image.nodes().containsKey(node) && image.nodes().get(node).status() == NodeStatus.UP;
    }

    private void measure() {
        Map<Integer, List<ReplicaLoad>> byLeader = new HashMap<>();
        for (TopicImage topic : image.topics().values())
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionLoad load = loads.getOrDefault(new TopicPartition(topic.name(), number), PartitionLoad.NONE);
                byLeader.computeIfAbsent(topic.partitions().get(number).leader(), first -> new ArrayList<>())
                        .add(new ReplicaLoad(
                                topic.id(),
                                number,
                                true,
                                about(load.bytes()),
                                0,
                                about(load.written()),
                                about(load.read()),
                                1_000));
            }
        for (int node : image.nodes().keySet())
            if (isUp(node))
                balancer.onLoads(
                        new Loads(
                                node,
                                capacities.getOrDefault(node, Long.MAX_VALUE),
                                byLeader.getOrDefault(node, List.of()),
                                true),
                        nowMillis);
    }

    private long about(double amount) {
        return (long) (amount * (1 + noise * (2 * random.nextDouble() - 1)));
    }

    private void catchUp() {
        Map<Integer, List<IsrChange>> byLeader = new TreeMap<>();
        for (TopicImage topic : image.topics().values())
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage partition = topic.partitions().get(number);
                if (!partition.hasLeader()
                        || partition.inSyncReplicas().size()
                                == partition.replicas().size()) continue;
                List<InSyncMember> members = partition.replicas().stream()
                        .filter(node -> isUp(node)
                                && (partition.inSyncReplicas().contains(node)
                                        || !stuck.contains(node) && random.nextInt(10) < 6))
                        .map(node ->
                                new InSyncMember(node, image.nodes().get(node).epoch()))
                        .toList();
                if (members.size() > partition.inSyncReplicas().size())
                    byLeader.computeIfAbsent(partition.leader(), first -> new ArrayList<>())
                            .add(new IsrChange(
                                    topic.id(),
                                    number,
                                    partition.leaderEpoch(),
                                    partition.partitionEpoch(),
                                    members,
                                    1));
            }
        byLeader.forEach((leader, changes) ->
                decide(new AlterPartitions(leader, image.nodes().get(leader).epoch(), changes, null)));
    }

    /** What the busiest node that is up has, in times the average. */
    double peak(ToLongFunction<NodeLoad> resource) {
        var all = describe().nodes().stream()
                .filter(node -> node.state().equals("up"))
                .map(NodeSpread::now)
                .mapToLong(resource)
                .summaryStatistics();
        return all.getMax() / all.getAverage();
    }
}
