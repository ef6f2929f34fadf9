package akkord.actors.simulation;

import akkord.actors.balance.BalanceLimits;
import akkord.actors.balance.Balancer;
import akkord.actors.balance.Copies;
import akkord.actors.balance.NodeHistory;
import akkord.protocol.balance.BalanceMessage.Loads;
import akkord.protocol.balance.BalanceMessage.ReplicaLoad;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.MovePartitions;
import akkord.protocol.controller.ControllerCommand.PartitionMove;
import akkord.protocol.controller.ControllerCommand.PartitionsMoved;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The real balancer, impatient, with an image that may be outdated and answers that may not come; and somebody who drains node after node. */
final class Balancing {
    private static final BalanceLimits LIMITS = new BalanceLimits(40, 120, 1_000, 500, 900, 1, 1, 1, 10);
    private static final BrokerSettings FILE = BrokerSettings.of(Map.of("balance.replace.after.ms", "250"));
    private static final int ANSWER_MILLIS_MAX = 200;

    /** Who reassigns by hand, too, and may give up copies by that. */
    final boolean hasOperator;

    private final Simulation simulation;
    private final World world;
    private final NodeHistory nodes = new NodeHistory();
    private final Map<Map<Integer, Map<String, String>>, BalanceSettings> parsed = new HashMap<>();
    private Balancer balancer;
    private boolean over;

    Balancing(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.hasOperator = world.chance(0.3);
        this.balancer = another();
    }

    private Balancer another() {
        return new Balancer(LIMITS, nodes, (kind, message, details) -> world.tell(() -> message));
    }

    void start() {
        drain();
        step();
    }

    void end() {
        over = true;
    }

    boolean isDone() {
        return Collections.disjoint(
                settings(simulation.truth.recorded()).drained(),
                simulation.truth.partition().replicas());
    }

    /** Who is in sync has all that was committed: {@link Truth} checks that. */
    void check(MetadataImage earlier, MetadataImage later) {
        PartitionImage before = earlier.partition(SimulatedNode.PARTITION).orElse(null);
        if (before == null || hasOperator) return;
        PartitionImage after = later.partition(SimulatedNode.PARTITION).orElseThrow();
        if (Copies.areFewer(before, after))
            throw new Violation("a move leaves fewer copies: " + before + " then " + after);
    }

    private BalanceSettings settings(MetadataImage image) {
        return parsed.computeIfAbsent(image.nodeConfig(), config -> BalanceSettings.of(FILE, config));
    }

    private void drain() {
        if (over) return;
        int node = world.pick(simulation.truth.partition().replicas());
        simulation.controllers.submit(
                new AlterConfigs(BalanceSettings.change(BalanceSettings.DRAINED, ConfigOp.Kind.SET, node), false, null),
                answer -> {});
        world.after(world.between(30, 900), this::drain);
    }

    private void step() {
        if (!over && world.chance(0.02)) balancer = another();
        MetadataImage image = simulation.controllers.known();
        nodes.observe(image, world.nowMillis());
        simulation.nodes().forEach(this::measure);
        List<PartitionMove> moves = balancer.step(image, settings(image), world.nowMillis());
        if (!moves.isEmpty()) ask(moves);
        world.after(LIMITS.stepMillis(), this::step);
    }

    private void measure(SimulatedNode node) {
        if (!node.isAlive() || !node.holdsReplica()) return;
        ReplicaLoad load = new ReplicaLoad(simulation.topicId(), 0, false, 0, node.log.end(), 0, 0, 0);
        balancer.onLoads(new Loads(node.id, Long.MAX_VALUE, List.of(load), true), world.nowMillis());
    }

    private void ask(List<PartitionMove> moves) {
        Balancer asker = balancer;
        AtomicBoolean waits = new AtomicBoolean(true);
        Consumer<Object> answered = answer -> {
            if (waits.getAndSet(false)) asker.onAnswer((PartitionsMoved) answer);
        };
        int delayMillis = !over && world.chance(0.1) ? world.between(50, 500) : 1;
        world.after(delayMillis, () -> simulation.controllers.submit(new MovePartitions(moves, null), answered));
        world.after(ANSWER_MILLIS_MAX, () -> answered.accept(null));
    }
}
