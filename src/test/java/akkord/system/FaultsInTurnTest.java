package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Three nodes under producers and a consumer, which know nothing of what happens to the nodes. Each test strikes when the
 * cluster is whole again; after the last one, whatever was acknowledged since the beginning was read once and in order, and is on
 * every replica. A follower may lag for longer than is waited for progress, so that nobody is saved by that.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(Order.DEFAULT + 3)
final class FaultsInTurnTest {

    private static final Logger LOG = LoggerFactory.getLogger(FaultsInTurnTest.class);
    private static final int NODES = 3;
    private static final int PARTITIONS = 6;
    private static final int PROGRESS = 1_000;
    private static final long PAUSE_NANOS = 1_000_000;
    private static final String LONG_LAG = "-Dbroker.replica.lag.time.max.ms="
            + ReplicatedTopic.HEALED_WITHIN.plusSeconds(10).toMillis();

    private static final String SHARED = "shared";
    private static final int SHARED_RECORDS = 150;
    private static final int ACCEPTED_MEANWHILE = 30;

    /** Much shorter than the patient producer waits for an answer: nothing it has sent is left without one. */
    private static final Duration GAP_MAX = Duration.ofSeconds(60);

    private static final Duration FREEZE = Duration.ofSeconds(5);

    /** At least, in a soak: until it is removed in any case. */
    private static final Duration LONG_FREEZE =
            Duration.ofSeconds(Long.getLong("akkord.faults.seconds", 0) > 0 ? 30 : 0);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static SmallDisks disks;
    private static PromisedLoad load;

    @BeforeAll
    static void start() {
        disks = new SmallDisks(folder, NODES);
        load = new PromisedLoad(
                        new ReplicatedTopic(RunningCluster.start(folder, NODES, options()), PARTITIONS, NODES, 2),
                        PAUSE_NANOS)
                .withPatience();
    }

    private static String[] options() {
        return Stream.concat(Stream.of(LONG_LAG), Stream.of(FlippedBits.SCRUBBED))
                .toArray(String[]::new);
    }

    @AfterAll
    static void endAndCompare() throws Exception {
        // closed last: a file system that is in use goes when its users have gone
        try (SmallDisks closedLast = disks;
                PromisedLoad ending = load) {
            ending.awaitProgress(PROGRESS);
            ending.endAndCompare();
        }
    }

    /** Also where the test before has failed, and so that each fault meets records that nobody has flushed yet. */
    @BeforeEach
    void isWholeAndAtWork() {
        load.topic.superviseUntilWhole();
        load.awaitProgress(PROGRESS);
    }

    /**
     * The controller's among them, while commands follow a topic, and while a share group is in the middle of a partition:
     * wherever its keeper is, it moves.
     */
    @Test
    @Order(1)
    void everyNodeIsStoppedInTurnHandsOverBeforeItEndsAndComesBack() throws Exception {
        try (SharedRecords shared = sharedRecords();
                FollowingCommands commands = new FollowingCommands(load.topic.nodes.get(0), folder)) {
            for (RunningNode node : load.topic.nodes) restart(node, shared, commands);
            shared.acceptAll();
            commands.awaitAll();
            LOG.info("share group: {}", shared);
        }
    }

    private static SharedRecords sharedRecords() {
        load.topic
                .nodes
                .get(0)
                .run("topic", "create", SHARED, "--partitions=1", "--replication-factor=3")
                .succeeded();
        SharedRecords shared = new SharedRecords(load.topic.servers(), SHARED);
        shared.begin();
        shared.produce(SHARED_RECORDS);
        return shared;
    }

    private static void restart(RunningNode node, SharedRecords shared, FollowingCommands commands) throws Exception {
        shared.haveSome();
        commands.write(node);
        List<Integer> led = load.topic.ledBy(node, load.topic.topic);
        boolean leadsShared = !load.topic.ledBy(node, SHARED).isEmpty();
        RunningNode left = load.topic.another(node);
        long heldUp = timesOthersAre("UNREACHABLE", node);
        long down = timesOthersAre("DOWN", node);
        load.strike("planned restart of node " + node.nodeId(), () -> {
            Akkord.run("stop", "--data", node.data().toString()).succeeded();
            assertThat(node.awaitExitCode()).isZero();
            if (leadsShared) shared.leaderHasEnded();
            assertThat(load.patientGap()).as(load.topic::logTails).isLessThan(GAP_MAX);
            // to nodes that a busy machine holds up just then nothing can be handed over
            if (timesOthersAre("UNREACHABLE", node) == heldUp) RunningCluster.awaitTold(left, handedOver(led, node));
            awaitAnotherController(left, node);
            left.run("topic", "create", "without-" + node.nodeId()).succeeded();
            shared.accept(ACCEPTED_MEANWHILE);
            commands.write(left);
            node.restart();
        });
        // to a node that leaves, Akka says that all others were removed
        assertThat(timesOthersAre("DOWN", node))
                .as("nodes that were there all the time, and declared down")
                .isEqualTo(down);
    }

    /** How often any node has logged that of any but this one. */
    private static long timesOthersAre(String state, RunningNode but) {
        return load.topic.nodes.stream()
                .filter(node -> node != but)
                .flatMapToLong(node -> LongStream.of(load.topic.nodes.stream()
                        .mapToLong(at -> at.timesLogged("node " + node.nodeId() + " is " + state))
                        .toArray()))
                .sum();
    }

    /** What the cluster tells of partitions that a node has given away before it ended, and not because it had. */
    private static List<String> handedOver(List<Integer> partitions, RunningNode by) {
        return partitions.stream()
                .map(partition -> "leader of " + load.topic.topic + "-" + partition + " is node \\d+, was "
                        + by.nodeId() + ", in epoch \\d+, without a break: node " + by.nodeId() + " is LEAVING")
                .toList();
    }

    /** As that node knows it: before that, what it asks may reach the one that has ended. */
    private static void awaitAnotherController(RunningNode at, RunningNode ended) {
        RunningCluster.await(
                "another controller",
                () -> {
                    int node = RunningCluster.describe(at).getControllerNode();
                    return node > 0 && node != ended.nodeId();
                },
                at);
    }

    @Test
    @Order(2)
    void theLossOfTheControllersNodeLeavesAClusterThatDecides() {
        RunningNode killed = load.topic.node(load.topic.controller());
        RunningNode left = load.topic.another(killed);
        killed.run("topic", "create", "before", "--replication-factor=3").succeeded();
        load.strike("the controller killed", () -> {
            killed.kill9();
            awaitAnotherController(left, killed);
            left.run("topic", "create", "after").succeeded();
            killed.restart();
        });
        assertThat(killed.run("topic", "list").out()).contains("before", "after");
        RunningCluster.awaitTold(
                left, "topic before created", "node " + killed.nodeId() + " is gone", "topic after created");
    }

    /** Akka takes seconds to be sure; if leaders waited for that, all else here would hold as well. */
    @Test
    @Order(3)
    void whatAKilledNodeLedHasAnotherLeaderBeforeTheClusterDeclaresTheNodeDown() {
        RunningNode controller = load.topic.node(load.topic.controller());
        RunningNode killed = load.topic.another(controller);
        // each node leads one of them
        killed.run("topic", "create", "led", "--partitions=3", "--replication-factor=3")
                .succeeded();
        load.strike("a node killed", () -> {
            killed.kill9();
            String down = "node " + killed.nodeId() + " (" + killed.clusterAddress() + ") was declared down";
            assertThat(RunningCluster.toldBetween(controller, "topic led created", down))
                    .anyMatch(told -> told.matches("leader of led-\\d is node \\d, was " + killed.nodeId() + ",.*"));
            killed.restart();
        });
    }

    /**
     * The one that is left cannot know that the others are not at work, and ends its cluster: perhaps while the one that returns
     * is about to join it.
     */
    @Test
    @Tag("faults")
    @Order(4)
    void twoNodesDieAndTheOneThatReturnsServesWithTheOneThatWasLeft() {
        RunningNode one = load.topic.node(1);
        RunningNode two = load.topic.node(2);
        RunningNode left = load.topic.node(3);
        load.strike("two nodes killed", () -> {
            List.of(one, two).forEach(RunningNode::kill9);
            two.restart();
            RunningCluster.await(
                    "the two to serve",
                    () -> RunningCluster.upAt(left) == 2 && RunningCluster.upAt(two) == 2,
                    two,
                    left);
            left.run("topic", "create", "invoices").succeeded();
            one.restart();
        });
    }

    /** With groups that live on all nodes. */
    @Test
    @Tag("faults")
    @Order(5)
    void producersGoOnWhileOneDiskIsFullAndNobodyHasToHelpWhenAllAreFreeAgain() throws Exception {
        disks.needed();
        try (CommittedGroups groups = new CommittedGroups(load.topic)) {
            RunningNode follower = load.topic.nodes.stream()
                    .filter(node -> node != load.topic.leader() && node.nodeId() != load.topic.controller())
                    .findFirst()
                    .orElseThrow();
            load.strike("a follower's disk full", () -> disks.fillDiskOf(follower, load, groups));
            RunningNode leader = load.topic.leader();
            load.strike("the leader's disk full", () -> disks.fillDiskOf(leader, load, groups));
            load.strike("all disks full", () -> disks.fillAll(load.topic));
            assertThat(load.removed()).isEmpty();
            load.awaitProgress(PROGRESS);
            groups.commitEach(groups.all());
            groups.compare();
        }
    }

    /**
     * Leaders that stop in the middle of a step wake up in the belief that they still lead, with requests of old in their
     * sockets. The patient producer stays with them all the time, and would hear of anything that they acknowledge then.
     */
    @Test
    @Tag("faults")
    @Order(6)
    void aLeaderThatWakesUpAfterALongSleepHasNothingMoreToSay() {
        RunningNode controlling = load.topic.node(load.topic.controller());
        load.strike("the controller frozen", () -> {
            RunningCluster.freeze(controlling, FREEZE);
            // It is unreachable only for some seconds, which a busy machine can miss.
            awaitStatusElsewhere(controlling, "unreachable", "down");
            RunningCluster.signal(controlling, "CONT");
        });
        RunningNode leading = load.topic.leader();
        load.strike("a leader frozen until it is removed", () -> {
            long removed = leading.timesRemoved();
            RunningCluster.freeze(leading, LONG_FREEZE);
            awaitStatusElsewhere(leading, "down");
            RunningCluster.signal(leading, "CONT");
            RunningCluster.await("it to notice", () -> leading.timesRemoved() == removed + 1, leading);
        });
        assertThat(load.removed()).as("nobody but it").containsExactly(leading.nodeId());
        assertThat(leading.isAlive()).as("it has come back by itself").isTrue();
    }

    private static void awaitStatusElsewhere(RunningNode node, String... anyOf) {
        RunningNode observer = load.topic.another(node);
        RunningCluster.await(
                "it to be " + String.join(" or ", anyOf),
                () -> List.of(anyOf).contains(RunningCluster.statusOf(node, observer)),
                observer);
    }

    private enum Crash {
        KILL,
        FREEZE,
        STOP
    }

    /** Each kind once, in any order and of any node; {@code -Dakkord.faults.seed=S} repeats the choices. */
    @Test
    @Tag("faults")
    @Order(7)
    void nodesCrashAtRandom() {
        long seed = Long.getLong("akkord.faults.seed", System.nanoTime());
        LOG.info("repeat the crashes with -Dakkord.faults.seed={}", seed);
        Random random = new Random(seed);
        List<Crash> crashes = new ArrayList<>(List.of(Crash.values()));
        Collections.shuffle(crashes, random);
        for (Crash crash : crashes) {
            RunningNode victim = load.topic.nodes.get(random.nextInt(NODES));
            // frozen for longer than some producers wait for an answer, or for less
            Duration lasting = Duration.ofMillis((crash == Crash.FREEZE ? 2_200 : 200) + random.nextInt(3_000));
            load.strike(crash + " of node " + victim.nodeId(), () -> crash(victim, crash, lasting));
        }
    }

    private static void crash(RunningNode victim, Crash crash, Duration lasting) {
        if (crash == Crash.FREEZE) {
            RunningCluster.freeze(victim, lasting);
            RunningCluster.signal(victim, "CONT");
            return;
        }
        if (crash == Crash.KILL) victim.kill9();
        else victim.stop();
        Pause.of(lasting);
        victim.restart();
    }

    @Test
    @Tag("faults")
    @Order(8)
    void whatOneNodeLosesWithItsPageCacheTheOthersStillHave() {
        RunningNode leading = load.topic.leader();
        load.strike("a leader's power gone", () -> {
            leading.kill9();
            assertThat(NodeFiles.losePageCache(leading)).isPositive();
            leading.restart();
        });
        load.awaitProgress(PROGRESS);

        RunningNode last = load.topic.leader();
        load.strike("all killed, and a leader's power gone", () -> {
            // First, or it could flush its last records while the others are being killed.
            last.kill9();
            load.topic.nodes.forEach(RunningNode::kill9);
            assertThat(NodeFiles.losePageCache(last)).isPositive();
            load.topic.startAll();
        });
    }

    /** In closed segments and in those that are written, where the node leads and where it follows. */
    @Test
    @Tag("faults")
    @Order(9)
    void bitsThatFlipOnOneNodeAreFoundAndMendedWhileAllGoOn() throws Exception {
        RunningNode leader = load.topic.leader();
        FlippedBits.strike(load, leader, load.topic.ledBy(leader, load.topic.topic));
        RunningNode follower = load.topic.another(leader);
        List<Integer> led = load.topic.ledBy(follower, load.topic.topic);
        FlippedBits.strike(load, follower, load.topic.allBut(led));
    }

    /**
     * The leader tells it, and is copied anew from those who have it all. After the other flipped bits, because a replica waits a
     * minute between two repairs unless its node has started anew.
     */
    @Test
    @Tag("faults")
    @Order(10)
    void aBitThatFlipsInALeadersLogWhileAllAreDownCostsNothingThatWasAcknowledged() {
        RunningNode leader = load.topic.leader();
        Path log = leader.partitionFolder(load.topic.topic, 0);
        FlippedBits bits = new FlippedBits(load.topic, leader);
        load.strike("all killed, and a bit flipped in a leader's log", () -> {
            bits.expectMended(0);
            load.topic.nodes.forEach(RunningNode::kill9);
            NodeFiles.flipBehindFlushed(leader, log);
            long told = leader.timesLogged(NodeFiles.DAMAGE_TOLD);
            load.topic.startAll();
            Eventually.holds(
                    "the damage to be told",
                    ReplicatedTopic.HEALED_WITHIN,
                    () -> leader.timesLogged(NodeFiles.DAMAGE_TOLD) > told);
            load.awaitProgress(PROGRESS);
            bits.awaitMended();
        });
    }

    @Test
    @Tag("faults")
    @Order(11)
    void aDiskThatALeaderLosesCostsNothingThatWasAcknowledged() {
        LostDisk.strikeLeader(load, folder);
    }
}
