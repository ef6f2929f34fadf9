package akkord.actors.balance;

import akkord.protocol.domain.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The cluster as it will be after the moves that were planned so far. */
final class Plan {
    final Survey survey;
    final List<PlannedPartition> partitions;
    final List<Integer> receivers;
    final Spread spread = new Spread();

    private final Predicate<Move> admission;
    private final List<Move> moves = new ArrayList<>();
    private final Map<String, List<TopicPartition>> obstacles = new TreeMap<>();

    /**
     * Bytes per node, counting every copy at full size. A replica that is moving away counts until its move has ended.
     */
    private final Map<Integer, Long> heldBytes = new HashMap<>();

    private boolean complete = true;

    /** @param admission whether there is room for one more move; asked once for each */
    Plan(Survey survey, Predicate<Move> admission) {
        this.survey = survey;
        this.admission = admission;
        this.partitions = PlannedPartition.all(survey);
        this.receivers = survey.receivers();
        for (PlannedPartition partition : partitions) {
            spread.add(partition.load, partition.replicas(), 1);
            hold(partition, partition.image.replicas());
        }
    }

    private void hold(PlannedPartition partition, List<Integer> nodes) {
        for (int node : nodes) heldBytes.merge(node, partition.load.bytes(), Long::sum);
    }

    /** Returns false, and changes nothing, if the move has to wait. */
    boolean add(Move move) {
        if (!admission.test(move)) {
            complete = false;
            return false;
        }
        PlannedPartition partition = move.partition();
        spread.add(partition.load, partition.replicas(), -1);
        spread.add(partition.load, move.to(), 1);
        hold(partition, move.added());
        partition.place(move.to());
        moves.add(move);
        return true;
    }

    List<Move> moves() {
        return moves;
    }

    /** Whether no move has had to wait. */
    boolean isComplete() {
        return complete;
    }

    void obstruct(PlannedPartition partition, String why) {
        obstacles.computeIfAbsent(why, first -> new ArrayList<>()).add(partition.name);
    }

    /** A message for each obstacle, keyed by its cause. */
    Map<String, String> obstacles() {
        Map<String, String> sentences = new TreeMap<>();
        obstacles.forEach((why, names) -> sentences.put(
                why, names.get(0) + (names.size() > 1 ? " and " + (names.size() - 1) + " more " : " ") + why));
        return sentences;
    }

    /** Uses the current averages, which moves among the receivers do not change. */
    List<Imbalance> imbalances() {
        return Resource.ALL.stream()
                .map(resource -> Imbalance.of(resource, spread.average(receivers, resource), survey))
                .toList();
    }

    /** Whether a receiver may be given a copy. */
    boolean hasRoom(int node, PlannedPartition partition) {
        double bytes = (double) heldBytes.getOrDefault(node, 0L) + partition.load.bytes();
        return bytes < survey.loads().capacityBytes(node) * survey.limits().diskFillMax()
                && !survey.history().isAvoided(node);
    }

    /** Whether the copies under way no longer fit: logs have grown since they began, or something else has taken the space. */
    boolean wouldBeFull(int node) {
        return heldBytes.getOrDefault(node, 0L) >= survey.loads().capacityBytes(node);
    }
}
