package akkord.actors.balance;

import akkord.protocol.balance.BalanceStatus;
import akkord.protocol.balance.BalanceStatus.NodeSpread;
import akkord.protocol.balance.BalanceStatus.PlannedMove;
import akkord.protocol.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Summarizes a plan for operators: the load before and after, the moves, and the estimated time for the busiest node.
 */
final class PlanSummary {
    /** The most moves, and the most obstacles, to list, so that the summary fits a message between nodes. */
    private static final int LISTED_MAX = 100;

    private final Plan plan;
    private final Survey survey;
    private final List<PlannedMove> moves = new ArrayList<>();
    private final Map<Integer, Long> sentBytes = new HashMap<>();
    private final Map<Integer, Long> receivedBytes = new HashMap<>();
    private final Map<Integer, Long> movesByNode = new HashMap<>();

    PlanSummary(Plan plan) {
        this.plan = plan;
        this.survey = plan.survey;
        for (PlannedPartition partition : plan.partitions) if (partition.image.balancing()) addUnderWay(partition);
        for (Move move : plan.moves()) {
            moves.add(new PlannedMove(
                    move.partition().name,
                    move.from(),
                    move.to(),
                    copy(move.partition(), move.added()),
                    false,
                    move.reason()));
            move.participants().forEach(node -> movesByNode.merge(node, 1L, Long::sum));
        }
    }

    private void addUnderWay(PlannedPartition partition) {
        PartitionImage image = partition.image;
        List<Integer> from = image.targetReplicas();
        for (int index = 0; index < image.addingReplicas().size(); index++) {
            int added = image.addingReplicas().get(index);
            from = index < image.removingReplicas().size()
                    ? PlannedPartition.exchange(
                            from, added, image.removingReplicas().get(index))
                    : from.stream().filter(node -> node != added).toList();
        }
        moves.add(new PlannedMove(
                partition.name,
                from,
                image.targetReplicas(),
                copy(partition, image.copyingReplicas()),
                true,
                survey.history().reason(partition.id)));
    }

    /** Adds the bytes that these nodes still have to copy to the totals, and returns them. */
    private long copy(PlannedPartition partition, List<Integer> nodes) {
        long all = 0;
        for (int node : nodes) {
            long bytes = Math.max(0, partition.load.bytes() - survey.history().copiedBytes(partition.id, node));
            receivedBytes.merge(node, bytes, Long::sum);
            all += bytes;
        }
        sentBytes.merge(partition.image.leader(), all, Long::sum);
        return all;
    }

    BalanceStatus status(String waitsFor) {
        return new BalanceStatus(
                survey.settings().paused(),
                waitsFor,
                nodes(),
                moves.stream().limit(LISTED_MAX).toList(),
                moves.size(),
                plan.isComplete(),
                moves.stream().mapToLong(PlannedMove::bytes).sum(),
                millis(),
                (int) plan.partitions.stream()
                        .filter(partition -> partition.image.pinned())
                        .count(),
                plan.obstacles().values().stream().limit(LISTED_MAX).toList());
    }

    /** Estimates the duration: by the copy rate for large partitions, and by the number of steps for small ones. */
    private long millis() {
        double copying = 1000.0
                * Math.max(most(sentBytes), most(receivedBytes))
                / survey.settings().bytesPerSecond();
        double steps = Math.ceil(most(movesByNode) / (double) survey.settings().movesPerNode());
        return (long) Math.max(copying, steps * survey.limits().stepMillis());
    }

    private static long most(Map<Integer, Long> byNode) {
        return byNode.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    private List<NodeSpread> nodes() {
        Spread present = Spread.present(plan.partitions);
        Set<Integer> ids = new TreeSet<>(survey.image().nodes().keySet());
        ids.addAll(present.nodes());
        return ids.stream()
                .map(id -> new NodeSpread(
                        id,
                        Objects.requireNonNullElse(survey.rack(id), ""),
                        state(id, present),
                        present.of(id),
                        plan.spread.of(id)))
                .toList();
    }

    private String state(int node, Spread present) {
        if (survey.drained().contains(node)) return present.nodes().contains(node) ? "draining" : "drained";
        if (survey.isGone(node)) return "gone";
        return survey.isUp(node) ? "up" : "away";
    }
}
