package akkord.actors.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.controller.ControllerCommand.AlterPartitions;
import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.NewTopic;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.controller.ControllerCommand.ReportReplicas;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the controller does about a replica whose log is damaged; the topic needs two of its three replicas in sync. */
class DamagedReplicasTest {

    private final CoreHarness cluster = CoreHarness.withNodes(1, 2, 3);

    @BeforeEach
    void aTopicOfThreeReplicas() {
        cluster.create(new NewTopic("t", -1, -1, List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"), false));
    }

    private TopicId topic() {
        return cluster.state.existingTopic("t").id();
    }

    private PartitionImage now() {
        return cluster.partition("t", 0);
    }

    private PartitionImage damaged(int node) {
        ReplicaReport report = new ReplicaReport(topic(), 0, now().leaderEpoch(), ReplicaNews.DAMAGED);
        long epoch = cluster.state.existingNode(node).epoch();
        return cluster.decide(new ReportReplicas(node, epoch, List.of(report), CoreHarness.nobody()))
                .results()
                .get(0)
                .image();
    }

    private void inSync(Integer... nodes) {
        int leader = now().leader();
        List<InSyncMember> members =
                Arrays.stream(nodes).map(node -> new InSyncMember(node, -1)).toList();
        IsrChange change = new IsrChange(topic(), 0, now().leaderEpoch(), now().partitionEpoch(), members, 2);
        cluster.decide(new AlterPartitions(
                leader, cluster.state.existingNode(leader).epoch(), List.of(change), CoreHarness.nobody()));
    }

    @Test
    void aReplicaWithRecordsOfALaterEpochGetsAnEpochAboveThem() {
        ReplicaReport report = new ReplicaReport(topic(), 0, 40, ReplicaNews.REOPENED);
        long epoch = cluster.state.existingNode(3).epoch();
        cluster.decide(new ReportReplicas(3, epoch, List.of(report), CoreHarness.nobody()));
        assertThat(now().leaderEpoch()).isEqualTo(41);
        assertThat(now().inSyncReplicas()).containsExactly(1, 2, 3);
    }

    @Test
    void othersLeadAndNothingItHasSaidBeforeCounts() {
        PartitionImage before = now();
        PartitionImage after = damaged(1);
        assertThat(after.leader()).isEqualTo(2);
        assertThat(after.inSyncReplicas()).containsExactly(2, 3);
        PartitionImage ofAFollower = damaged(3);
        assertThat(ofAFollower.leaderEpoch())
                .as("also where the leader leads on")
                .isEqualTo(before.leaderEpoch() + 1);
        assertThat(ofAFollower.inSyncReplicas()).as("producers need it").containsExactly(2, 3);
    }

    @Test
    void aFollowerThatIsNotInSyncBeginsANewEpochTooAndIsEligibleForNothing() {
        inSync(1, 2);
        PartitionImage before = now();
        PartitionImage after = damaged(3);
        assertThat(after.leader()).isEqualTo(1);
        assertThat(after.leaderEpoch()).isEqualTo(before.leaderEpoch() + 1);
        assertThat(after.inSyncReplicas()).containsExactly(1, 2);
        assertThat(after.eligibleLeaderReplicas()).isEmpty();
    }

    /** The third one may need just what the leader cannot give it. */
    @Test
    void whoCannotBeSparedLeadsNoMoreAndStaysInSync() {
        inSync(1, 2);
        PartitionImage after = damaged(1);
        assertThat(after.leader()).isEqualTo(2);
        assertThat(after.inSyncReplicas()).containsExactly(1, 2);
        assertThat(damaged(1)).as("nothing more can be done").isEqualTo(after);
    }

    @Test
    void theOnlyOneThatIsUpWithEverythingStaysWhatItIs() {
        cluster.report(2, NodeStatus.DOWN);
        cluster.report(3, NodeStatus.DOWN);
        PartitionImage before = now();
        assertThat(damaged(1)).isEqualTo(before);
    }

    @Test
    void whoIsAloneInSyncGivesWayToAnEligibleOneAndIsNotEligibleItself() {
        inSync(1, 2);
        inSync(1);
        PartitionImage after = damaged(1);
        assertThat(after.leader()).isEqualTo(2);
        assertThat(after.inSyncReplicas()).containsExactly(2);
        assertThat(after.eligibleLeaderReplicas()).doesNotContain(1);
    }
}
