package akkord.actors.balance;

import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Limits concurrent moves: admits a move only if each participating node has a free slot, and only one move per
 * partition.
 */
final class MoveSlots implements Predicate<Move> {
    /** Keeps the request within the size of a message between nodes. */
    private static final int MOVES_MAX = 500;

    private final int perNode;
    private final Map<Integer, Integer> taken = new HashMap<>();
    private final Set<PartitionId> admitted = new HashSet<>();

    /** A copy that is stopped because a node is down takes no slot. */
    MoveSlots(Survey survey) {
        this.perNode = survey.settings().movesPerNode();
        for (TopicImage topic : survey.image().topics().values())
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.balancing() || !partition.hasLeader()) continue;
                for (int node : partition.copyingReplicas())
                    if (survey.isUp(node)) take(List.of(partition.leader(), node));
            }
    }

    @Override
    public boolean test(Move move) {
        List<Integer> nodes = move.participants();
        if (admitted.size() == MOVES_MAX || nodes.stream().anyMatch(node -> taken.getOrDefault(node, 0) >= perNode))
            return false;
        if (!admitted.add(move.partition().id)) return false;
        take(nodes);
        return true;
    }

    private void take(List<Integer> nodes) {
        for (int node : nodes) taken.merge(node, 1, Integer::sum);
    }
}
