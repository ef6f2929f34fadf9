package akkord.protocol.metadata;

import static akkord.protocol.metadata.NodeStatus.DOWN;
import static akkord.protocol.metadata.NodeStatus.LEAVING;
import static akkord.protocol.metadata.NodeStatus.UNREACHABLE;
import static akkord.protocol.metadata.NodeStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When node 1 of three has caught up, and when it may stop. */
class RollingRestartTest {

    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final TopicId TOPIC = TopicId.random();

    private final Map<Integer, NodeStatus> statuses = new HashMap<>(Map.of(1, UP, 2, UP, 3, UP));
    private final CatchUp catchUp = new CatchUp(1);
    private Set<Integer> voters = Set.of(1, 2, 3);
    private int controller = 2;

    @Test
    void aNodeHasCaughtUpOnceEachReplicaHasBeenInSyncAndStaysSo() {
        assertThat(catchUp.isDone()).isFalse();
        catchUp.imageChanged(image(inSync(2, 3), inSync(2, 3)));
        assertThat(catchUp.replicasBehind()).isEqualTo(2);
        catchUp.imageChanged(image(inSync(2, 1), inSync(2, 3)));
        assertThat(catchUp.isDone()).isFalse();

        catchUp.imageChanged(image(inSync(2, 3), inSync(2, 1)));
        assertThat(catchUp.isDone()).isTrue();

        catchUp.imageChanged(image(inSync(2), inSync(2), inSync(2)));
        assertThat(catchUp.isDone()).isTrue();
    }

    @Test
    void catchingUpIgnoresPartitionsWithoutALeaderReplicasBeingAddedAndThoseOfOthers() {
        catchUp.imageChanged(image(
                new PartitionImage(PartitionImage.NO_LEADER, 0, 0, ALL, List.of(2)),
                new PartitionImage(2, 0, 0, ALL, List.of(2, 3), List.of(), List.of(), List.of(1), List.of()),
                new PartitionImage(2, 0, 0, List.of(2, 3), List.of(2))));
        assertThat(catchUp.isDone()).isTrue();
    }

    @Test
    void aNodeThatIsNotUpHasNotCaughtUp() {
        statuses.put(1, UNREACHABLE);
        catchUp.imageChanged(image());
        assertThat(catchUp.isDone()).isFalse();
    }

    @Test
    void aNodeCanStopIfEnoughOthersStayInSync() {
        assertThat(risks(inSync(1, 2, 3), inSync(2, 3))).isEmpty();
        assertThat(risks(inSync(1, 2, 3), inSync(1, 2)))
                .containsExactly(new StopRisk("partition t-1 would have 1 of 3 replicas in sync, and needs 2", true));
    }

    @Test
    void aNodeThatAPartitionIsWaitingForCannotStop() {
        assertThat(risks(inSync(2))).singleElement().matches(StopRisk::isTransient);
    }

    @Test
    void anInSyncReplicaOnANodeThatIsLeavingDoesNotCount() {
        voters = Set.of(2);
        statuses.put(3, LEAVING);
        assertThat(risks(inSync(1, 2, 3))).singleElement().matches(StopRisk::isTransient);
    }

    @Test
    void waitingDoesNotHelpAPartitionOrJournalThatCanNeverSpareAReplica() {
        voters = Set.of(1);
        assertThat(risks(
                        new PartitionImage(1, 0, 0, List.of(1), List.of(1)),
                        new PartitionImage(1, 0, 0, List.of(1, 2), List.of(1, 2))))
                .hasSize(3)
                .noneMatch(StopRisk::isTransient);
    }

    @Test
    void theJournalMustKeepAMajorityUnlessOneOfTwoVotersGivesUpItsVote() {
        statuses.put(3, DOWN);
        assertThat(risks()).containsExactly(new StopRisk("the journal would have 1 of 3 voters, and needs 2", true));
        voters = Set.of(1, 2);
        assertThat(risks()).isEmpty();
        voters = Set.of(2, 3);
        assertThat(risks()).isEmpty();
    }

    @Test
    void aNodeThatIsDownCanStopButNoneWithoutAController() {
        statuses.put(1, DOWN);
        assertThat(risks(inSync(2))).isEmpty();
        controller = -1;
        assertThat(risks()).singleElement().matches(StopRisk::isTransient);
    }

    private List<StopRisk> risks(PartitionImage... partitions) {
        return StopRisk.of(1, image(partitions), voters, topic -> 2);
    }

    /** The first one leads. */
    private static PartitionImage inSync(Integer... nodes) {
        return new PartitionImage(nodes[0], 0, 0, ALL, List.of(nodes));
    }

    private MetadataImage image(PartitionImage... partitions) {
        Map<Integer, NodeImage> nodes = new HashMap<>();
        statuses.forEach((id, status) -> nodes.put(id, new NodeImage(id, "", "", 0, 0, 0, null, "", status)));
        TopicImage topic = new TopicImage("t", TOPIC, false, Map.of(), List.of(partitions));
        return MetadataImage.of(1, "cluster", controller, nodes, Map.of("t", topic), Map.of());
    }
}
