package akkord.actors.balance;

import static akkord.actors.balance.ModelCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.actors.controller.SimulatedController;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.controller.ControllerCommand.UnregisterNode;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Clusters of many uneven partitions whose nodes join, fail, die and are drained: no move leaves fewer copies, the balance ends, and
 * noise in the measurements does not make it swing. {@code -Dakkord.balance.seed=N} repeats a history, {@code -Dakkord.balance.seeds=N}
 * runs more.
 */
@Execution(ExecutionMode.CONCURRENT)
class BalanceSimulationTest {
    private static final int SEEDS = 60;

    @Test
    void theBalanceKeepsCopiesEndsAndDoesNotSwing() {
        Long one = Long.getLong("akkord.balance.seed");
        if (one != null) run(one, PlanRules.STANDARD, SimulatedController.Fault.NONE);
        else runAll(PlanRules.STANDARD, SimulatedController.Fault.NONE);
    }

    @Test
    void aMoveThatEndsWhileAReplicaLagsIsFound() {
        assertThatThrownBy(() -> runAll(PlanRules.STANDARD, SimulatedController.Fault.MOVE_ENDS_WHILE_A_REPLICA_LAGS))
                .hasMessageContaining("fewer copies");
    }

    @Test
    void movesThatGainNothingAreFound() {
        assertRestless(new PlanRules() {
            @Override
            boolean isWorthAMove(double gain) {
                return gain >= 0;
            }
        });
    }

    @Test
    void trustInEveryMeasurementIsFound() {
        assertRestless(new PlanRules() {
            @Override
            double uncertainty(double tolerance) {
                return 0;
            }
        });
    }

    private static void assertRestless(PlanRules rules) {
        assertThatThrownBy(() -> runAll(rules, SimulatedController.Fault.NONE))
                .message()
                .containsAnyOf("does not end", "swings");
    }

    private static void runAll(PlanRules rules, SimulatedController.Fault fault) {
        for (long seed = 0; seed < Long.getLong("akkord.balance.seeds", SEEDS); seed++) run(seed, rules, fault);
    }

    private static void run(long seed, PlanRules rules, SimulatedController.Fault fault) {
        ModelCluster cluster = new ModelCluster(seed, rules, fault);
        try {
            new History(cluster).run();
        } catch (AssertionError | RuntimeException broken) {
            List<String> last = cluster.story.subList(Math.max(0, cluster.story.size() - 15), cluster.story.size());
            throw new AssertionError(
                    "-Dakkord.balance.seed=" + seed + ": " + broken.getMessage() + "\n" + String.join("\n", last),
                    broken);
        }
    }

    private static final class History {
        private static final int REPLICAS_MAX = 3;

        private final ModelCluster cluster;
        private final Random random;
        private final int racks;
        private final List<Integer> staying = new ArrayList<>();
        private final List<Integer> drained = new ArrayList<>();
        private int nodes;

        History(ModelCluster cluster) {
            this.cluster = cluster;
            this.random = cluster.random;
            this.racks = random.nextBoolean() ? 0 : random.nextInt(2, 4);
        }

        void run() {
            cluster.noise = 0.02;
            for (int left = random.nextInt(REPLICAS_MAX, 6); left > 0; left--) join();
            for (int left = random.nextInt(1, 5); left > 0; left--) create("t" + left);
            for (int left = 25; left > 0; left--) {
                happen();
                cluster.run(random.nextInt(random.nextInt(4) == 0 ? 40 : 3));
            }
            allReturn();
            cluster.set(BalanceSettings.PAUSED, false);
            cluster.run(70);
            cluster.settle();
            cluster.partitions().forEach(this::checkPlace);
            checkStillness();
        }

        private void join() {
            staying.add(++nodes);
            cluster.join(nodes, racks == 0 ? null : "rack-" + random.nextInt(racks));
        }

        private void create(String topic) {
            cluster.create(topic, random.nextInt(1, 20), random.nextInt(1, REPLICAS_MAX + 1));
            double skew = random.nextBoolean() ? 0 : 1.5;
            int readers = random.nextInt(5);
            cluster.load(topic, number -> {
                double written = 5 * MIB * Math.exp(skew * random.nextGaussian());
                return new PartitionLoad(
                        (long) (1_000 * MIB * Math.exp(skew * random.nextGaussian())), written, written * readers);
            });
        }

        private void happen() {
            Integer node = staying.get(random.nextInt(staying.size()));
            switch (random.nextInt(11)) {
                case 0, 1 -> join();
                case 2, 3 -> cluster.report(random.nextInt(1, nodes + 1), NodeStatus.UNREACHABLE);
                case 4 -> drain(node);
                case 5 -> die(node);
                case 6 -> cluster.replaceBalancer();
                case 7 -> cluster.set(BalanceSettings.PAUSED, random.nextInt(3) == 0);
                default -> allReturn();
            }
        }

        private void allReturn() {
            Stream.concat(staying.stream(), drained.stream()).forEach(node -> cluster.report(node, NodeStatus.UP));
        }

        private void drain(Integer node) {
            if (staying.size() == REPLICAS_MAX) return;
            staying.remove(node);
            drained.add(node);
            cluster.set(
                    BalanceSettings.DRAINED,
                    drained.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }

        /** For good, so not with the last whole copy of something. */
        private void die(Integer node) {
            if (staying.size() == REPLICAS_MAX || !cluster.image().onlyOn(node).isEmpty()) return;
            staying.remove(node);
            cluster.report(node, NodeStatus.DOWN);
            if (random.nextBoolean()) cluster.decide(new UnregisterNode(node, null));
        }

        private void checkPlace(PartitionImage partition) {
            assertThat(partition.isBeingReassigned())
                    .as("%s is still moved", partition)
                    .isFalse();
            assertThat(partition.replicas()).isSubsetOf(staying).hasSameElementsAs(partition.inSyncReplicas());
            if (racks > 0)
                assertThat(racksOf(partition.replicas()))
                        .as("racks of %s", partition)
                        .isEqualTo(Math.min(partition.replicas().size(), racksOf(staying)));
        }

        private long racksOf(List<Integer> some) {
            return some.stream()
                    .map(node -> cluster.image().nodes().get(node).rack())
                    .distinct()
                    .count();
        }

        /** Noise may show a last small gain. It never leads back to a placement that there was. */
        private void checkStillness() {
            Set<Object> seen = new HashSet<>(Set.of(placement()));
            for (int tick = 0; tick < 200; tick++) {
                int before = cluster.moves;
                if (tick % 50 == 0) cluster.replaceBalancer();
                cluster.run(1);
                if (cluster.moves > before && !seen.add(placement())) throw new AssertionError("the balance swings");
            }
        }

        private Object placement() {
            return cluster.partitions().stream()
                    .map(PartitionImage::targetReplicas)
                    .toList();
        }
    }
}
