package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes die and return in every order: those who are there become one cluster again, soon, and never two. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class OrdersOfKillsTest {

    private static final long[] GAPS_MILLIS = {0, 1_500, 5_000, 12_000};
    private static final int FAULTS_OF_FIVE = 12;
    private static final long ONE_WITHIN_MILLIS = 60_000;

    /**
     * Each fault kills a node that runs, or starts one that does not: three faults leave two nodes, four leave all. Two take longest
     * when one of them returns at once, and joins the other's cluster just before that ends.
     */
    @ParameterizedTest
    @CsvSource({"3, 17", "4, 15"})
    void aMajorityOfThreeServesSoonAfterEveryOrder(int faults, int servesWithinSeconds) {
        int orders = (int) Math.pow(3 * GAPS_MILLIS.length, faults);
        List<String> failures = new ArrayList<>();
        for (int order = 0; order < orders && failures.size() < 3; order++) {
            if (!leavesAMajority(order, faults)) continue;
            SimulatedClusters world = new SimulatedClusters(3, order, 100, 0);
            int rest = order;
            for (int fault = 0; fault < faults; fault++) {
                SimulatedNode node = world.nodes.get(rest % 3);
                rest /= 3;
                if (node.isAlive()) world.kill(node);
                else world.start(node);
                world.run(GAPS_MILLIS[rest % GAPS_MILLIS.length]);
                rest /= GAPS_MILLIS.length;
            }
            check(world, servesWithinSeconds * 1_000L, failures);
        }
        assertThat(failures).isEmpty();
    }

    /** Nothing is promised of a minority. */
    private static boolean leavesAMajority(int order, int faults) {
        BitSet dead = new BitSet();
        for (int fault = 0, rest = order; fault < faults; fault++, rest /= 3 * GAPS_MILLIS.length) dead.flip(rest % 3);
        return dead.cardinality() <= 1;
    }

    /** Five nodes, answers that come late or never, and links that are cut as well. */
    @Test
    void fiveAreOneAgainWhateverHasHappened() {
        long only = Long.getLong("akkord.orders.seed", -1);
        int count = Integer.getInteger("akkord.orders.seeds", 500);
        List<String> failures = new ArrayList<>();
        for (long seed = Math.max(0, only); seed < (only < 0 ? count : only + 1) && failures.isEmpty(); seed++) {
            Random random = new Random(seed);
            SimulatedClusters world = new SimulatedClusters(5, seed, 1_000, 0.05);
            for (int fault = 0; fault < FAULTS_OF_FIVE; fault++) {
                SimulatedNode node = world.nodes.get(random.nextInt(5));
                SimulatedNode other = world.nodes.get(random.nextInt(5));
                if (random.nextInt(3) == 0 && node != other) world.cut(node, other, random.nextBoolean());
                else if (node.isAlive()) world.kill(node);
                else world.start(node);
                world.run(random.nextInt(12_000));
            }
            world.healAll();
            world.nodes.stream().filter(node -> !node.isAlive()).forEach(world::start);
            if (!world.runUntil(world::allAreOne, ONE_WITHIN_MILLIS))
                failures.add("-Dakkord.orders.seed=" + seed + "\n" + world.told());
            world.beside.forEach(told -> failures.add("two clusters: " + told));
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void theOthersFormTheClusterWhereTheLeastSeesTooFewOfThem() {
        SimulatedClusters world = new SimulatedClusters(5, 1, 100, 0);
        for (int other = 2; other < 5; other++) world.cut(world.nodes.get(0), world.nodes.get(other), true);
        serveAfterAllWereKilled(world);
    }

    /** It was killed before it had the journal's entry that makes it a voter. */
    @Test
    void theOthersFormTheClusterWhereTheLeastDoesNotKnowThatItVotes() {
        SimulatedClusters world = new SimulatedClusters(4, 1, 100, 0);
        world.nodes.get(0).formation = new Formation.Never();
        serveAfterAllWereKilled(world);
    }

    private static void serveAfterAllWereKilled(SimulatedClusters world) {
        world.nodes.forEach(world::kill);
        world.run(SimulatedClusters.TICK_MILLIS);
        world.nodes.forEach(world::start);
        assertThat(world.runUntil(world::aMajorityServes, ONE_WITHIN_MILLIS))
                .as(world.told())
                .isTrue();
        assertThat(world.beside).isEmpty();
    }

    private static void check(SimulatedClusters world, long servesWithinMillis, List<String> failures) {
        if (!world.runUntil(world::aMajorityServes, servesWithinMillis)) failures.add("no service: " + world.told());
        if (!world.runUntil(world::allAreOne, ONE_WITHIN_MILLIS)) failures.add("not one: " + world.told());
        world.beside.forEach(told -> failures.add("two clusters: " + told));
    }
}
