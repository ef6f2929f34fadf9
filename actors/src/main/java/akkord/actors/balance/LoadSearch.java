package akkord.actors.balance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Balances the load greedily: repeatedly picks the move of one replica or leadership that lowers the {@link Imbalance}
 * of all resources most, until none does. It stops at the first move that has to wait, since worse moves made in its
 * place would be undone later.
 */
final class LoadSearch {
    /** In a large cluster, the best move among this many partitions is good enough. */
    private static final int SAMPLE = 128;

    /** Moving a leadership is preferred, because it copies no data. */
    private static final double LEADER_BONUS = 2;

    /** Among similar moves, prefers one that also spreads its topic. */
    private static final double TOPIC_BONUS = 0.05;

    private final Plan plan;
    private final Survey survey;
    private final List<PlannedPartition> partitions;
    private final List<Imbalance> imbalances;
    private int cursor;
    private @Nullable Candidate best;

    /** {@code to} takes the place of {@code from}. */
    private record Candidate(PlannedPartition partition, int from, int to, double rank) {}

    LoadSearch(Plan plan, List<PlannedPartition> movable) {
        this.plan = plan;
        this.survey = plan.survey;
        this.imbalances = plan.imbalances();
        this.partitions = new ArrayList<>(movable);
        if (movable.size() > SAMPLE)
            Collections.shuffle(partitions, new Random(survey.image().version()));
    }

    void run() {
        while (!isEven()) {
            Candidate next = search();
            if (next == null) return;
            List<Integer> replicas = next.partition().replicas();
            if (!plan.add(new Move(
                    next.partition(),
                    replicas,
                    PlannedPartition.exchange(replicas, next.from(), next.to()),
                    true,
                    reason(next)))) return;
        }
    }

    private boolean isEven() {
        for (Imbalance imbalance : imbalances)
            for (int node : plan.receivers)
                if (!imbalance.tolerates(plan.spread.of(node, imbalance.resource()))) return false;
        return true;
    }

    private @Nullable Candidate search() {
        best = null;
        for (int seen = 0; seen < partitions.size() && (seen < SAMPLE || best == null); seen++) {
            PlannedPartition partition = partitions.get(cursor);
            cursor = (cursor + 1) % partitions.size();
            for (int from : partition.replicas())
                for (int to : plan.receivers) if (from != to) consider(partition, from, to);
        }
        return best;
    }

    private void consider(PlannedPartition partition, int from, int to) {
        boolean copies = !partition.replicas().contains(to);
        boolean leads = partition.replicas().get(0) == from;
        if (!copies && !leads) return;
        double gain = 0;
        for (Imbalance imbalance : imbalances) gain += gain(imbalance, partition, from, to);
        if (!survey.rules().isWorthAMove(gain)) return;
        double rank = gain * (copies ? topicBonus(partition, from, to) : LEADER_BONUS);
        if (best != null && rank <= best.rank()) return;
        if (leads && survey.history().hasLostLead(partition.id, to)) return;
        if (!copies || mayCopy(partition, from, to)) best = new Candidate(partition, from, to, rank);
    }

    private boolean mayCopy(PlannedPartition partition, int from, int to) {
        return survey.onRackOf(to, partition.replicas(), from) <= survey.onRackOf(from, partition.replicas(), from)
                && plan.hasRoom(to, partition)
                && !survey.history().hasLostReplica(partition.id, to);
    }

    private double gain(Imbalance imbalance, PlannedPartition partition, int from, int to) {
        Resource resource = imbalance.resource();
        List<Integer> replicas = partition.replicas();
        double moved =
                resource.of(partition.load, replicas.indexOf(from)) - resource.of(partition.load, replicas.indexOf(to));
        if (moved == 0) return 0;
        return imbalance.gain(plan.spread.of(from, resource), -moved)
                + imbalance.gain(plan.spread.of(to, resource), moved);
    }

    private static double topicBonus(PlannedPartition partition, int from, int to) {
        double given = partition.replicasOfTopicOn(from);
        double taken = partition.replicasOfTopicOn(to) + 1;
        return 1 + TOPIC_BONUS * (given - taken) / (given + taken);
    }

    /** Describes the resource that the move improves most. */
    private String reason(Candidate move) {
        Resource resource = Collections.max(
                        imbalances,
                        Comparator.comparingDouble(
                                imbalance -> gain(imbalance, move.partition(), move.from(), move.to())))
                .resource();
        return resource.noun() + ": node " + move.from() + " has "
                + resource.text(plan.spread.of(move.from(), resource)) + ", node " + move.to() + " has "
                + resource.text(plan.spread.of(move.to(), resource));
    }
}
