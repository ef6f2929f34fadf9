package akkord.actors.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.actors.controller.ControllerEvent.NodeStatusChanged;
import akkord.actors.controller.PartitionEvents.Cause;
import akkord.protocol.controller.ControllerCommand.AlterPartitions;
import akkord.protocol.controller.ControllerCommand.AlterReassignments;
import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.Reassignment;
import akkord.protocol.controller.ControllerCommand.ReportNodeStatus;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.event.ClusterEvent;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lines of the cluster log that tell of elections: from, to, why, and how long nobody led. */
class DecisionEventsTest {

    private final CoreHarness cluster = CoreHarness.withNodes(1, 2);
    private final List<String> lines = new ArrayList<>();
    private long now = 50_000;
    private final DecisionEvents story = new DecisionEvents(new Told(), () -> now);

    private final class Told implements ClusterEvents {
        @Override
        public void tell(String kind, String message, Map<String, String> details) {
            lines.add(message);
        }

        @Override
        public Source<ClusterEvent, NotUsed> watch(int last) {
            return Source.empty();
        }
    }

    @BeforeEach
    void aTopic() {
        cluster.create(new NewTopic("t", -1, -1, List.of(List.of(1, 2)), Map.of("min.insync.replicas", "1"), false));
    }

    @Test
    void aNewTopicIsTold() {
        Map<String, String> compacted = Map.of("cleanup.policy", "compact,delete");
        cluster.create(new NewTopic("c", 1, 1, List.of(), compacted, false));
        story.tell(cluster.journal.get(cluster.journal.size() - 1), cluster.state);
        assertThat(lines).containsExactly("topic c created with 1 partitions");
    }

    @Test
    void anElectionTellsHowLongNothingWasHeardOfTheFormerLeader() {
        report(1, NodeStatus.UNREACHABLE, 1_204);
        assertThat(lines)
                .contains(
                        "leader of t-0 is node 2, was 1, in epoch 1, after 1204 ms without: node 1 is UNREACHABLE",
                        "in-sync replicas of t-0 are [2], were [1, 2]: node 1 is UNREACHABLE");
    }

    @Test
    void aPlannedElectionHasNoBreak() {
        report(1, NodeStatus.LEAVING, 0);
        assertThat(lines).contains("leader of t-0 is node 2, was 1, in epoch 1, without a break: node 1 is LEAVING");
    }

    /** Killed and started again before anybody missed it, or gone before this controller was there. */
    @Test
    void aLeaderThatEndedWithoutHandingOverLeftABreakThoughNobodyKnowsHowLong() {
        register("a.1", "all");
        create("u", 1, 1, 2);
        report(1, NodeStatus.DOWN, 0);
        assertThat(lines)
                .contains(
                        "leader of t-0 is node 2, was 1, in epoch 1, after an unknown time without: node 1 joined again",
                        "leader of u-0 is node 2, was 1, in epoch 1, after an unknown time without: node 1 is DOWN");
    }

    @Test
    void aPartitionThatFindsALeaderAgainTellsHowLongItHadNone() {
        report(1, NodeStatus.DOWN, 0);
        report(2, NodeStatus.DOWN, 700);
        assertThat(lines).anyMatch(line -> line.startsWith("t-0 has no leader"));
        now += 5_000;
        report(2, NodeStatus.UP, 0);
        assertThat(lines)
                .contains("leader of t-0 is node 2, was nobody, in epoch 3, after 5700 ms without: node 2 is UP");
    }

    /** Whoever looks for one partition finds it, also when thousands change at once. */
    @Test
    void manyPartitionsShareLinesThatNameEachOfThem() {
        int many = PartitionEvents.ALONE_MAX + 50;
        create("many", many, 1, 2);
        report(1, NodeStatus.UNREACHABLE, 1_204);
        assertThat(lines).hasSizeLessThan(10);
        for (int number = 0; number < many; number++) {
            String name = "many-" + number;
            assertThat(namedIn("leader of each of \\d+ partitions is node 2, was 1, after 1204 ms without", name))
                    .as(name)
                    .isEqualTo(1);
            assertThat(namedIn("in-sync replicas of each of \\d+ partitions are \\[2], were \\[1, 2]", name))
                    .as(name)
                    .isEqualTo(1);
        }
    }

    @Test
    void aPartitionToWhichSomethingElseHappenedHasItsOwnLineAmongMany() {
        create("many", PartitionEvents.ALONE_MAX, 1, 2);
        create("alone", 1, 1);
        report(1, NodeStatus.DOWN, 0);
        assertThat(lines).contains("alone-0 has no leader: no in-sync replica of [1] is up: node 1 is DOWN");
    }

    @Test
    void upToTheLimitEachPartitionHasItsOwnLines() {
        create("many", PartitionEvents.ALONE_MAX - 1, 1, 2);
        report(1, NodeStatus.LEAVING, 0);
        assertThat(lines)
                .contains("leader of many-7 is node 2, was 1, in epoch 1, without a break: node 1 is LEAVING")
                .filteredOn(line -> line.startsWith("leader of "))
                .hasSize(PartitionEvents.ALONE_MAX);
    }

    private void create(String topic, int partitions, Integer... replicas) {
        cluster.create(new NewTopic(
                topic,
                -1,
                -1,
                Collections.nCopies(partitions, List.of(replicas)),
                Map.of("min.insync.replicas", "1"),
                false));
    }

    private long namedIn(String what, String partition) {
        Pattern line = Pattern.compile(what + ": node 1 is UNREACHABLE: (.*, )?" + partition + "(, .*)?");
        return lines.stream().filter(line.asMatchPredicate()).count();
    }

    @Test
    void whoComesBackWithoutItsDataIsToldAndWhatThatMeansForWhatItLeads() {
        create("alone", 1, 1);
        register("a.1", "all");
        report(1, NodeStatus.DOWN, 0);
        register("b.1", "none");
        String unclean = "alone-0 is led by node 1, which may lack acknowledged records: nobody who has them is up: ";
        assertThat(lines)
                .contains(
                        "node 1 joined again without its data at host-1:25520",
                        unclean + "node 1 joined again without its data")
                .doesNotContain(unclean + "node 1 joined again");
        report(1, NodeStatus.DOWN, 0);
        register("b.2", "some");
        assertThat(lines).contains(unclean + "node 1 joined again");
    }

    @Test
    void aReplicaThatEndsItsMoveByCatchingUpIsElectedCleanly() {
        create("moved", 1, 1);
        cluster.decide(new AlterReassignments(
                List.of(new Reassignment(new TopicPartition("moved", 0), List.of(2))), CoreHarness.nobody()));
        ControllerState before = cluster.state;
        PartitionImage moving = cluster.partition("moved", 0);
        List<InSyncMember> both = List.of(
                new InSyncMember(1, before.existingNode(1).epoch()),
                new InSyncMember(2, before.existingNode(2).epoch()));
        IsrChange caughtUp = new IsrChange(
                before.existingTopic("moved").id(), 0, moving.leaderEpoch(), moving.partitionEpoch(), both, 1);

        cluster.decide(new AlterPartitions(1, before.existingNode(1).epoch(), List.of(caughtUp), CoreHarness.nobody()));
        story.tell(cluster.journal.get(cluster.journal.size() - 1), before);

        assertThat(lines)
                .anyMatch(line -> line.startsWith("leader of moved-0 is node 2"))
                .noneMatch(line -> line.contains("may lack acknowledged records"));
    }

    private void register(String incarnation, String recordsId) {
        ControllerState before = cluster.state;
        cluster.register(Fixtures.node(1, incarnation, null).withRecordsId(recordsId));
        story.tell(cluster.journal.get(cluster.journal.size() - 1), before);
    }

    @Test
    void deletedTopicsAreNotRemembered() {
        PartitionEvents partitions = new PartitionEvents(new Told(), () -> now);
        report(1, NodeStatus.DOWN, 0);
        ControllerState before = cluster.state;
        report(2, NodeStatus.DOWN, 0);
        ControllerEvent lost = cluster.journal.get(cluster.journal.size() - 1);
        partitions.tell(((NodeStatusChanged) lost).partitions(), before, Cause.of("node 2 is DOWN"));
        assertThat(partitions.leaderless()).containsExactly("t-0");
        partitions.deleted("t", 1);
        assertThat(partitions.leaderless()).isEmpty();
    }

    private void report(int node, NodeStatus status, long silentMillis) {
        ControllerState before = cluster.state;
        String incarnation = before.existingNode(node).incarnation();
        cluster.decide(new ReportNodeStatus(node, incarnation, status, silentMillis, CoreHarness.nobody()));
        story.tell(cluster.journal.get(cluster.journal.size() - 1), before);
    }
}
