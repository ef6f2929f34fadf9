package akkord.actors.balance;

import static akkord.actors.balance.ModelCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.balance.BalanceStatus;
import akkord.protocol.balance.BalanceStatus.NodeLoad;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.CreatePartitions;
import akkord.protocol.controller.ControllerCommand.ElectLeaders;
import akkord.protocol.controller.ControllerCommand.MorePartitions;
import akkord.protocol.controller.ControllerCommand.MovePartitions;
import akkord.protocol.controller.ControllerCommand.PartitionMove;
import akkord.protocol.controller.ControllerCommand.UnpinTopic;
import akkord.protocol.metadata.NodeStatus;
import com.typesafe.config.ConfigFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the balancer and the controller do together, case by case. */
@Execution(ExecutionMode.CONCURRENT)
class BalancerTest {
    private static final PartitionLoad USUAL = new PartitionLoad(1_000 * MIB, 5.0 * MIB, 15.0 * MIB);
    private static final BalanceLimits DEFAULT_LIMITS =
            BalanceLimits.from(ConfigFactory.load().getConfig("akkord.balance"));

    private final ModelCluster cluster = ModelCluster.of(3);

    private void aFourthJoins(int partitions) {
        cluster.create("t", partitions, 3);
        cluster.load("t", number -> USUAL);
        cluster.join(4, null);
    }

    /** Of t-0, from node 3 to node 4. */
    private void aCopyIsUnderWay() {
        cluster.createOn("t", List.of(List.of(1, 2, 3)));
        cluster.join(4, null);
        cluster.stuck.add(4);
        cluster.set(BalanceSettings.DRAINED, 3);
        cluster.run(2);
        assertThat(cluster.partition("t", 0).addingReplicas()).containsExactly(4);
    }

    private void assertEven() {
        assertThat(List.of(
                        cluster.peak(NodeLoad::leaders),
                        cluster.peak(NodeLoad::replicas),
                        cluster.peak(NodeLoad::bytes),
                        cluster.peak(NodeLoad::traffic)))
                .allMatch(peak -> peak <= 1.2);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 12, 50, 600})
    void aNodeThatJoinsGetsItsShareAndNothingElseIsCopied(int partitions) {
        aFourthJoins(partitions);
        cluster.settle();
        assertEven();
        assertThat(cluster.replicasOn(4)).isEqualTo(cluster.copies);
        assertThat(cluster.story).last().asString().contains("have ended", "of 4 nodes");
    }

    @Test
    void partitionsOfUnlikeSizeAndTrafficAreSpreadToo() {
        aFourthJoins(48);
        cluster.load(
                "t",
                number -> new PartitionLoad(
                        (1 + number % 7) * 500 * MIB, (1.0 + number % 5) * MIB, number % 3 * 20.0 * MIB));
        cluster.settle();
        assertEven();
    }

    @Test
    void trafficAloneMovesLeadersAndCopiesNothing() {
        cluster.create("t", 9, 3);
        cluster.load("t", number -> cluster.partition("t", number).leader() == 1 ? USUAL : PartitionLoad.NONE);
        cluster.settle();
        assertEven();
        assertThat(cluster.copies).isZero();
        assertThat(cluster.story.get(0)).contains("traffic: node 1 has 60.0 MiB/s");
    }

    @Test
    void aNodeTakesPartInAFewMovesAtATime() {
        aFourthJoins(50);
        cluster.stuck.add(4);
        cluster.run(30);
        assertThat(cluster.replicasOn(4)).isEqualTo(4);
    }

    @Test
    void aDryRunTellsMovesReasonsAndTimeAndChangesNothing() {
        aFourthJoins(12);
        BalanceStatus plan = cluster.describe();
        assertThat(plan.waitsFor()).contains("balance.delay.ms");
        assertThat(plan.moves()).isNotEmpty().allMatch(move -> move.reason().contains(" has "));
        assertThat(plan.bytes()).isEqualTo(9_000 * MIB);
        assertThat(plan.millis()).as("at 20 MiB a second").isEqualTo(450_000);
        cluster.run(5);
        assertThat(cluster.moves).isZero();
    }

    @Test
    void withoutBalanceEnableTheNodesAreEvenedOutOnceWhenThatIsAskedFor() {
        cluster.set("balance.enable", false);
        aFourthJoins(12);
        cluster.settle();
        assertThat(cluster.moves).isZero();
        cluster.balancer().start();
        cluster.settle();
        assertEven();
        cluster.join(5, null);
        cluster.settle();
        assertThat(cluster.replicasOn(5)).isZero();
    }

    @Test
    void aNodeIsReplacedOnlyWhenItsTimeIsOverWhichAnotherBalancerDoesNotBeginAnew() {
        aFourthJoins(12);
        cluster.report(2, NodeStatus.DOWN);
        cluster.run(55);
        assertThat(cluster.moves).isZero();
        cluster.replaceBalancer();
        cluster.settle();
        assertThat(cluster.replicasOn(2)).isZero();
        assertThat(cluster.story).anyMatch(line -> line.contains("remove-node 2"));
    }

    @Test
    void whatCannotMoveIsToldOnce() {
        cluster.create("t", 3, 3);
        cluster.report(3, NodeStatus.DOWN);
        cluster.run(100);
        assertThat(cluster.story)
                .filteredOn(line -> line.startsWith("t-0 and 2 more cannot leave node 3: no other node"))
                .hasSize(1);
    }

    @Test
    void whatAnOperatorHasPlacedStaysUntilItIsUnpinned() {
        cluster.createOn("t", Collections.nCopies(6, List.of(1)));
        cluster.settle();
        assertThat(cluster.moves).isZero();
        cluster.decide(new UnpinTopic("t", null));
        cluster.settle();
        assertThat(cluster.replicasOn(1)).isEqualTo(2);
        for (int number = 0; number < 6; number++) cluster.reassign("t", number, List.of(2));
        cluster.settle();
        assertThat(cluster.replicasOn(2)).isEqualTo(6);
    }

    @Test
    void aReassignmentTakesThePlaceOfAMoveAndIsNotTouched() {
        aCopyIsUnderWay();
        cluster.reassign("t", 0, List.of(4, 1));
        cluster.run(2 * ModelCluster.STALLED_TICKS);
        assertThat(isMade(cluster.partition("t", 0).partitionEpoch(), 1, 2, 3)).isFalse();
        cluster.stuck.clear();
        cluster.settle();
        assertThat(cluster.partition("t", 0).replicas()).containsExactly(4, 1);
    }

    @Test
    void theControllerRefusesMovesThatAreOutdatedOrUnsafe() {
        aCopyIsUnderWay();
        cluster.report(2, NodeStatus.DOWN);
        cluster.stuck.clear();
        cluster.settle();
        int epoch = cluster.partition("t", 0).partitionEpoch();
        assertThat(isMade(epoch, 1, 2, 3)).as("drops the whole copy on node 4").isFalse();
        assertThat(isMade(epoch, 1, 4)).as("fewer replicas").isFalse();
        assertThat(isMade(epoch, 1, 4, 4)).as("a node twice").isFalse();
        assertThat(isMade(epoch, 1, 4, 9)).as("no such node").isFalse();
        assertThat(isMade(epoch - 1, 1, 3, 4)).as("outdated").isFalse();
        assertThat(isMade(epoch, 1, 3, 4)).isTrue();
    }

    private boolean isMade(int epoch, Integer... target) {
        PartitionMove move = new PartitionMove(cluster.image().topics().get("t").id(), 0, epoch, List.of(target));
        return cluster.decide(new MovePartitions(List.of(move), null)).made().get(0);
    }

    @Test
    void aStalledCopyGoesToAnotherNodeButNotForAPause() {
        cluster.replaceBalancer(DEFAULT_LIMITS);
        aCopyIsUnderWay();
        cluster.join(5, null);
        cluster.set(BalanceSettings.PAUSED, true);
        cluster.run(600);
        cluster.set(BalanceSettings.PAUSED, false);
        cluster.run(200);
        assertThat(cluster.partition("t", 0).addingReplicas()).containsExactly(4);
        cluster.run(200);
        assertThat(cluster.partition("t", 0).replicas()).containsExactly(1, 2, 5);
        assertThat(cluster.partition("t", 0).pinned()).isTrue();
    }

    @Test
    void leadersReturnAfterEachRestartAndNothingIsCopied() {
        cluster.replaceBalancer(DEFAULT_LIMITS);
        cluster.create("t", 6, 3);
        for (int restart = 0; restart < 2; restart++) {
            cluster.report(1, NodeStatus.DOWN);
            cluster.run(30);
            cluster.report(1, NodeStatus.UP);
            cluster.settle();
            assertThat(cluster.peak(NodeLoad::leaders)).isEqualTo(1);
        }
        assertThat(cluster.copies).isZero();
    }

    @Test
    void aLeadershipDoesNotFollowEveryChangeOfTraffic() {
        cluster.replaceBalancer(DEFAULT_LIMITS);
        cluster.set(BalanceSettings.DRAINED, 3);
        cluster.create("t", 4, 2);
        for (int change = 0; change < 8; change++) {
            int busy = 1 + change % 2;
            PartitionLoad read = new PartitionLoad(0, 0, Math.pow(10, change + 2) * MIB);
            cluster.load("t", number -> cluster.partition("t", number).leader() == busy ? read : PartitionLoad.NONE);
            cluster.run(100);
        }
        assertThat(cluster.moves).as("each partition once at most").isBetween(1, 4);
    }

    @Test
    void aSmallDiskIsNotFilled() {
        cluster.capacities.put(4, 4_000 * MIB);
        aFourthJoins(12);
        cluster.settle();
        assertThat(cluster.replicasOn(4)).isEqualTo(3);
    }

    @Test
    void partitionsMadeDuringADrainAvoidTheNodeAndDoNotCountTheCopy() {
        aCopyIsUnderWay();
        cluster.decide(new CreatePartitions(List.of(new MorePartitions("t", 5, List.of())), false, null));
        for (int number = 1; number < 5; number++)
            assertThat(cluster.partition("t", number).replicas()).containsExactlyInAnyOrder(1, 2, 4);
        assertThat(cluster.partition("t", 0).leastInSync(4)).isEqualTo(3);
    }

    @Test
    void nothingBeginsDuringAPauseWhoeverAsks() {
        cluster.createOn("t", List.of(List.of(1, 2)));
        cluster.set(BalanceSettings.PAUSED, true);
        cluster.set(BalanceSettings.DRAINED, 2);
        cluster.settle();
        assertThat(cluster.moves).isZero();
        assertThat(isMade(cluster.partition("t", 0).partitionEpoch(), 1, 3)).isFalse();
        cluster.set(BalanceSettings.PAUSED, false);
        cluster.settle();
        assertThat(cluster.partition("t", 0).replicas()).containsExactly(1, 3);
    }

    @Test
    void pauseAndDrainOutlastAToolThatReplacesAllSettings() {
        cluster.set(BalanceSettings.PAUSED, true);
        cluster.set(BalanceSettings.DRAINED, 2);
        cluster.set("balance.moves.per.node", 9);
        replaceAllSettingsBy("log.cleaner.threads", "2");
        assertThat(cluster.image().nodeConfig().get(LiveSettings.ALL_NODES))
                .containsOnlyKeys(BalanceSettings.PAUSED, BalanceSettings.DRAINED, "log.cleaner.threads");
        replaceAllSettingsBy(BalanceSettings.PAUSED, "false");
        assertThat(cluster.settings().paused()).isFalse();
    }

    private void replaceAllSettingsBy(String name, String value) {
        List<ConfigOp> only = List.of(new ConfigOp(name, ConfigOp.Kind.SET, value));
        cluster.decide(
                new AlterConfigs(List.of(new ConfigChange(null, LiveSettings.ALL_NODES, true, only)), false, null));
    }

    /** Of t-0, from the first of these to node 4. */
    private void theLeadersReplicaMoves(Integer... replicas) {
        cluster.set("unclean.leader.election.enable", true);
        cluster.createOn("t", List.of(List.of(replicas)));
        cluster.join(4, null);
        cluster.stuck.add(4);
        Integer[] target = replicas.clone();
        target[0] = 4;
        assertThat(isMade(cluster.partition("t", 0).partitionEpoch(), target)).isTrue();
    }

    @Test
    void halfACopyIsNotElectedWhileTheOnlyReplicaRestarts() {
        theLeadersReplicaMoves(1);
        cluster.report(1, NodeStatus.DOWN);
        assertThat(cluster.partition("t", 0).hasLeader()).isFalse();
        cluster.report(1, NodeStatus.UP);
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(1);
    }

    @Test
    void halfACopyIsElectedWhenAnOperatorAsks() {
        theLeadersReplicaMoves(1);
        cluster.report(1, NodeStatus.DOWN);
        cluster.decide(new ElectLeaders(List.of(), true, null));
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(4);
    }

    @Test
    void aFollowerThatLagsIsElectedBeforeHalfACopy() {
        theLeadersReplicaMoves(1, 2);
        cluster.report(2, NodeStatus.DOWN);
        cluster.report(2, NodeStatus.UP);
        cluster.report(1, NodeStatus.DOWN);
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(2);
    }

    @Test
    void whatIsStillToLeaveADiskTakesRoomThere() {
        cluster.createOn("t", List.of(List.of(2), List.of(1)));
        cluster.load("t", number -> USUAL);
        cluster.capacities.putAll(Map.of(2, 1_500 * MIB, 3, 1_500 * MIB));
        cluster.stuck.add(3);
        assertThat(isMade(cluster.partition("t", 0).partitionEpoch(), 3)).isTrue();
        cluster.set(BalanceSettings.DRAINED, 1);
        cluster.run(10);
        assertThat(cluster.partition("t", 1).replicas()).containsExactly(1);
        cluster.stuck.clear();
        cluster.settle();
        assertThat(cluster.partition("t", 1).replicas()).containsExactly(2);
    }

    @Test
    void aCopyThatWouldFillItsDiskIsCalledOff() {
        aCopyIsUnderWay();
        cluster.load("t", number -> USUAL);
        cluster.capacities.put(4, 900 * MIB);
        cluster.run(15);
        assertThat(cluster.replicasOn(4)).isZero();
        assertThat(cluster.story).anyMatch(line -> line.contains("called off, node 4 has no room"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void aThrottleLeftBehindUnderWhichACopyMayNeverEndIsTold(String side) {
        aCopyIsUnderWay();
        cluster.load("t", number -> USUAL);
        ConfigOp all = new ConfigOp(side + ".replication.throttled.replicas", ConfigOp.Kind.SET, "*");
        cluster.decide(new AlterConfigs(List.of(new ConfigChange("t", null, false, List.of(all))), false, null));
        cluster.set(side + ".replication.throttled.rate", 1_000 * MIB);
        assertThat(cluster.describe().obstacles()).isEmpty();
        cluster.set(side + ".replication.throttled.rate", MIB);
        assertThat(cluster.describe().obstacles()).singleElement().asString().contains(side + ".replication");
    }
}
