package akkord.actors.partition.core;

import static akkord.actors.partition.core.CoreFixture.opened;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.core.ReplicaEffect.Follow;
import akkord.actors.partition.core.ReplicaEffect.RestartAt;
import akkord.protocol.config.CleanupPolicy;
import akkord.protocol.config.Durability;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.FetchPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How replicas agree on their compaction progress, and when a compacted log is obsolete. */
class ReplicaCompactionTest {

    private final CoreFixture replica = opened(Durability.PAGE_CACHE, 100, 3, 100);

    @Test
    void theLeaderWaitsForEveryReplicaInSyncOrNot() {
        replica.leads(5, 1, 2);
        replica.on(new ReplicaEvent.Compacted(new CompactionProgress(90, 70)));
        report(2, 1, 80);
        assertThat(all()).isEqualTo(new CompactionProgress(0, 70));
        report(3, 1, 60);
        assertThat(all()).isEqualTo(new CompactionProgress(60, 70));
    }

    @Test
    void reportsOfAnEarlierLeaderEpochDoNotCount() {
        allHaveCompacted();
        replica.leads(6, 1, 2, 3);
        assertThat(all().compactedBelow()).isZero();
    }

    @Test
    void aLateReportOfAWipedNodesEarlierProcessDoesNotCount() {
        allHaveCompacted();
        report(3, 2, 0);
        report(3, 1, 90);
        assertThat(all().compactedBelow()).isZero();
    }

    @Test
    void aNewReplicaCountsFromItsFirstFetchBeforeTheLeaderIsAssignedIt() {
        allHaveCompacted();
        report(4, 1, 0);
        assertThat(all().compactedBelow()).isZero();
    }

    @Test
    void aFollowerFetchesAgainToReportItsProgress() {
        replica.follows(2, 5);
        CompactionProgress own = new CompactionProgress(90, 70);
        replica.on(new ReplicaEvent.Compacted(own));
        assertThat(replica.effects).containsExactly(new Follow(new FetchPosition(2, 5, 100, 3, 0, own)));
    }

    @Test
    void aNodeThatStartsWithACompactedLogWhileItIsBeingAddedCopiesItAnew() {
        compacts();
        beingAdded(2, 5, 9);
        assertThat(replica.effects).hasAtLeastOneElementOfType(RestartAt.class).noneMatch(Follow.class::isInstance);
        replica.on(new ReplicaEvent.LogCut(0, 0, -1));
        assertThat(replica.effects).containsExactly(new Follow(CoreFixture.position(2, 5, 0, -1)));
    }

    @Test
    void theOldLogIsKeptWhileThereIsNoLeaderToCopyFrom() {
        compacts();
        beingAdded(PartitionImage.NO_LEADER, 5, 9);
        assertThat(replica.effects).noneMatch(RestartAt.class::isInstance);
        beingAdded(2, 6, 10);
        assertThat(replica.effects).hasAtLeastOneElementOfType(RestartAt.class);
    }

    @Test
    void aCopyContinuesUnderANewLeaderUnlessTheNodeHasMissedADecision() {
        beingAdded(2, 5, 9);
        assertThat(replica.effects).as("not compacted").noneMatch(RestartAt.class::isInstance);
        compacts();
        beingAdded(3, 6, 10);
        assertThat(replica.effects).noneMatch(RestartAt.class::isInstance);
        beingAdded(3, 7, 12);
        assertThat(replica.effects).hasAtLeastOneElementOfType(RestartAt.class);
    }

    private void compacts() {
        replica.core.cleanupPolicy(new CleanupPolicy(false, true));
    }

    private void beingAdded(int leader, int leaderEpoch, int partitionEpoch) {
        List<Integer> none = List.of();
        PartitionImage image = new PartitionImage(
                leader, leaderEpoch, partitionEpoch, List.of(1, 2, 3), List.of(2, 3), none, none, List.of(1), none);
        replica.on(new ReplicaEvent.Assigned(image, 1));
    }

    private void allHaveCompacted() {
        replica.leads(5, 1, 2, 3);
        replica.on(new ReplicaEvent.Compacted(new CompactionProgress(90, 0)));
        report(2, 1, 90);
        report(3, 1, 90);
        assertThat(all().compactedBelow()).isEqualTo(90);
    }

    private void report(int node, long nodeEpoch, long compactedBelow) {
        replica.on(new ReplicaEvent.FollowerFetched(
                node, nodeEpoch, 5, compactedBelow, 0, new CompactionProgress(compactedBelow, 0)));
    }

    private CompactionProgress all() {
        return replica.core.compaction().all();
    }
}
