package akkord.system;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Five nodes, under producers and a consumer: the two die whose death would hurt most. Then, by turns, the files of one are
 * damaged while it is down, and a minority of them dies, freezes, stops or is cut off at the same time, for as long as
 * {@code -Dakkord.faults.seconds=N} says; an ordinary run has time for a few. {@code -Dakkord.faults.seed=S} repeats the
 * choices.
 */
@Tag("faults")
@Isolated("five nodes leave no room for others")
final class FiveNodesTest {

    private static final Logger LOG = LoggerFactory.getLogger(FiveNodesTest.class);
    private static final int NODES = 5;
    private static final int MINORITY = 2;
    private static final int PARTITIONS = 6;

    /** Each damage once, and a minority between them, however slow the machine is. */
    private static final int STRIKES_MIN = 3;

    private static final int PROGRESS = 1_000;
    private static final int DISK_MIB = 256;
    private static final int SECONDS_PER_MIB = 4;

    /** All that was acknowledged is remembered, for an hour too. */
    private static final long PAUSE_NANOS = 2_000_000;

    /** Some records long, and shorter than it takes to notice that a replica is cut off. */
    private static final Duration AHEAD = Duration.ofMillis(400);

    /** A run that is no longer than this has no time for the faults that last half a minute. */
    private static final long SHORT_SECONDS = 120;

    private final long seed = Long.getLong("akkord.faults.seed", System.nanoTime());
    private final long seconds = Long.getLong("akkord.faults.seconds", 10);
    private final Random random = new Random(seed);
    private List<SmallDisk> disks = List.of();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private enum Fault {
        KILL(200, 5_000),
        FREEZE(5_000, 5_001),
        STOP(0, 3_000),
        CUT_OFF(1_000, 6_000),
        CUT_LINK(1_000, 6_000),
        DISK_FULL(1_000, 6_000),
        LONG_FREEZE(30_000, 30_001),
        LONG_CUT_OFF(12_000, 20_000);

        final int millisMin;
        final int millisMax;

        Fault(int millisMin, int millisMax) {
            this.millisMin = millisMin;
            this.millisMax = millisMax;
        }
    }

    /** What one node finds when it starts again; all others have everything. */
    private enum Damage {
        LOST_PAGE_CACHE,
        FLIPPED_BIT,
        FLIPPED_BIT_IN_THE_JOURNAL
    }

    /** @param peer whom a link that is cut leads to */
    private record Victim(RunningNode node, int peer, Fault fault) {

        @Override
        public String toString() {
            return fault + " of node " + node.nodeId() + (fault == Fault.CUT_LINK ? " to " + peer : "");
        }
    }

    @Test
    void anyMinorityMayFailInAnyWayAndNothingAcknowledgedIsLost() throws Exception {
        int replicas = random.nextBoolean() ? 5 : 3;
        LOG.info("{} replicas, faults for {} s; repeat with -Dakkord.faults.seed={}", replicas, seconds, seed);
        disks = IntStream.rangeClosed(1, NODES)
                .mapToObj(node -> SmallDisk.at(folder.resolve("node-" + node), diskMib()))
                .toList();
        try (Lan lan = Lan.of(NODES);
                PromisedLoad load = new PromisedLoad(
                        new ReplicatedTopic(
                                RunningCluster.on(lan, folder, NODES), PARTITIONS, replicas, replicas / 2 + 1),
                        PAUSE_NANOS)) {
            List<String> told = new ArrayList<>();
            told.add(killTwoWhoAreAhead(lan, load));
            List<Damage> damages = new ArrayList<>(List.of(Damage.values()));
            Collections.shuffle(damages, random);
            long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            for (int strikes = 0; strikes < STRIKES_MIN || System.nanoTime() < end; strikes++)
                told.add(strikeNumber(strikes, damages, lan, load));
            LOG.info("{}", told);
            load.endAndCompare();
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }

    /** All records, as there is a replica of each on every node, or nearly. */
    private int diskMib() {
        return DISK_MIB + Math.toIntExact(seconds) / SECONDS_PER_MIB;
    }

    private String strikeNumber(int number, List<Damage> damages, Lan lan, PromisedLoad load) {
        if (seconds > SHORT_SECONDS && random.nextInt(NODES) == 0) return restartAll(load);
        return number % 2 == 0 ? damage(load, damages.get(number / 2 % damages.size())) : strike(lan, load);
    }

    private static String restartAll(PromisedLoad load) {
        return load.strike("one node after the other started anew", () -> {
            for (RunningNode node : load.topic.nodes) node.stop().restart();
        });
    }

    private String strike(Lan lan, PromisedLoad load) {
        List<Victim> victims = victims(load.topic.nodes);
        int restMillis =
                victims.stream().mapToInt(victim -> draw(victim.fault())).max().orElse(0);
        LOG.info("{} for {} ms", victims, restMillis);
        return load.strike(victims.toString(), () -> {
            victims.forEach(victim -> begin(lan, victim));
            Pause.of(Duration.ofMillis(restMillis));
            lan.heal();
            victims.forEach(this::end);
        });
    }

    private String damage(PromisedLoad load, Damage damage) {
        RunningNode node = load.topic.nodes.get(random.nextInt(NODES));
        int restMillis = draw(Fault.KILL);
        LOG.info("{} of node {}, dead for {} ms", damage, node.nodeId(), restMillis);
        // so that it has something to lose that was not flushed
        load.awaitProgress(PROGRESS);
        return load.strike(damage + " of node " + node.nodeId(), () -> {
            node.kill9();
            Pause.of(Duration.ofMillis(restMillis));
            switch (damage) {
                case LOST_PAGE_CACHE -> {
                    NodeFiles.losePageCache(node);
                    node.begin();
                }
                case FLIPPED_BIT -> startWithAFlippedBit(node);
                case FLIPPED_BIT_IN_THE_JOURNAL -> startWithAFlippedJournal(node);
            }
        });
    }

    /** It must notice; then it is copied anew, since the others have it all. */
    private static void startWithAFlippedBit(RunningNode node) {
        Path log = NodeFiles.leastFlushed(node);
        NodeFiles.flipBehindFlushed(node, log);
        startUntilTold(node, NodeFiles.DAMAGE_TOLD);
    }

    /** The same, of what the controller has decided. */
    private static void startWithAFlippedJournal(RunningNode node) {
        NodeFiles.flipJournal(node);
        startUntilTold(node, NodeFiles.JOURNAL_DAMAGE_TOLD);
        NodeFiles.removeJournal(node);
        node.begin();
    }

    private static void startUntilTold(RunningNode node, String damage) {
        long toldBefore = node.timesLogged(damage);
        node.begin();
        Eventually.holds(
                "the damage to be told", ReplicatedTopic.HEALED_WITHIN, () -> node.timesLogged(damage) > toldBefore);
    }

    /**
     * Two replicas of one partition, its leader among them, die together, with records that the others do not have yet: the
     * leader's links to those are cut a moment before. Whatever was acknowledged by these two alone would be lost.
     */
    private String killTwoWhoAreAhead(Lan lan, PromisedLoad load) throws Exception {
        List<Integer> replicas = load.topic.leaderAndOthers();
        RunningNode leader = load.topic.node(replicas.get(0));
        RunningNode beside = load.topic.node(replicas.get(1));
        int restMillis = draw(Fault.KILL);
        String what = "KILL of node " + leader.nodeId() + ", cut from " + replicas.subList(2, replicas.size())
                + ", and of node " + beside.nodeId();
        LOG.info("{} for {} ms", what, restMillis);
        return load.strike(what, () -> {
            replicas.subList(2, replicas.size()).forEach(behind -> lan.cutBothWays(leader.nodeId(), behind));
            Pause.of(AHEAD);
            leader.kill9();
            beside.kill9();
            lan.heal();
            Pause.of(Duration.ofMillis(restMillis));
            leader.begin();
            beside.begin();
        });
    }

    private int draw(Fault fault) {
        return fault.millisMin + random.nextInt(fault.millisMax - fault.millisMin);
    }

    private List<Victim> victims(List<RunningNode> nodes) {
        List<RunningNode> drawn = new ArrayList<>(nodes);
        Collections.shuffle(drawn, random);
        int faults = seconds > SHORT_SECONDS ? Fault.values().length : Fault.LONG_FREEZE.ordinal();
        return drawn.subList(0, 1 + random.nextInt(MINORITY)).stream()
                .map(node -> new Victim(node, drawn.get(NODES - 1).nodeId(), Fault.values()[random.nextInt(faults)]))
                .toList();
    }

    private void begin(Lan lan, Victim victim) {
        RunningNode node = victim.node();
        switch (victim.fault()) {
            case KILL -> node.kill9();
            case STOP -> node.stop();
            case FREEZE, LONG_FREEZE -> RunningCluster.signal(node, "STOP");
            case CUT_OFF, LONG_CUT_OFF -> lan.isolate(node.nodeId());
            case CUT_LINK -> lan.cutBothWays(node.nodeId(), victim.peer());
            case DISK_FULL -> disks.get(node.nodeId() - 1).fill();
        }
    }

    private void end(Victim victim) {
        switch (victim.fault()) {
            case KILL, STOP -> victim.node().begin();
            case FREEZE, LONG_FREEZE -> RunningCluster.signal(victim.node(), "CONT");
            case DISK_FULL -> disks.get(victim.node().nodeId() - 1).free();
            case CUT_OFF, LONG_CUT_OFF, CUT_LINK -> {
                // all links were healed together
            }
        }
    }
}
