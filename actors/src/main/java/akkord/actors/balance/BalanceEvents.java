package akkord.actors.balance;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Writes the balancer's actions and obstacles to the cluster log, each once. */
final class BalanceEvents {
    private final Balancer.ClusterLog clusterLog;
    private boolean paused;
    private boolean moving;
    private Set<Integer> overdue = Set.of();
    private Set<Integer> drained = Set.of();
    private final Set<Integer> emptied = new HashSet<>();
    private Set<String> obstacles = Set.of();

    BalanceEvents(Balancer.ClusterLog clusterLog) {
        this.clusterLog = clusterLog;
    }

    void surveyed(Survey survey) {
        if (paused != survey.settings().paused()) {
            paused = !paused;
            clusterLog.tell(
                    paused ? "balance-paused" : "balance-resumed",
                    paused ? "the balancer is paused" : "the balancer has resumed",
                    Map.of());
        }
        long seconds = survey.settings().replaceAfterMillis() / 1000;
        for (int node : survey.overdue())
            if (!overdue.contains(node))
                tell(
                        "node-gone",
                        node,
                        "has been away for " + seconds
                                + " s and counts as gone: its replicas are made anew on other nodes");
        for (int node : survey.drained()) if (!drained.contains(node)) tell("node-draining", node, "is being drained");
        for (int node : drained)
            if (!survey.drained().contains(node) && !survey.isGone(node))
                tell("node-undrained", node, "takes replicas again");
        overdue = survey.overdue();
        drained = survey.drained();
    }

    /** @param movingNow whether moves are under way or about to begin */
    void planned(Plan plan, boolean movingNow) {
        Map<String, String> found = plan.obstacles();
        found.forEach((cause, sentence) -> {
            if (!obstacles.contains(cause)) clusterLog.tell("balance-blocked", sentence, Map.of());
        });
        obstacles = found.keySet();
        tellEmptied(plan);
        if (moving && !movingNow)
            clusterLog.tell("balance-ended", "the balancer's moves have ended: " + spread(plan), Map.of());
        moving = movingNow;
    }

    private void tellEmptied(Plan plan) {
        Set<Integer> empty = new TreeSet<>(drained);
        empty.addAll(overdue);
        for (PlannedPartition partition : plan.partitions)
            partition.image.replicas().forEach(empty::remove);
        emptied.retainAll(empty);
        for (int node : empty)
            if (emptied.add(node))
                tell(
                        "node-emptied",
                        node,
                        "holds no replica any more: if it is not to come back, "
                                + (plan.survey.isUp(node) ? "stop it and " : "") + "run `akkord cluster remove-node "
                                + node + "`");
    }

    private static String spread(Plan plan) {
        Spread spread = Spread.present(plan.partitions);
        List<String> parts = new ArrayList<>();
        for (Resource resource : Resource.ALL) {
            double most = plan.receivers.stream()
                    .mapToDouble(node -> spread.of(node, resource))
                    .max()
                    .orElse(0);
            double average = spread.average(plan.receivers, resource);
            if (average > 0)
                parts.add(String.format(
                        Locale.ROOT, "%s %s (%.2f)", resource.noun(), resource.text(most), most / average));
        }
        return "the most on one of " + plan.receivers.size() + " nodes (times the average): "
                + String.join(", ", parts);
    }

    void made(Move move) {
        String name = move.partition().name.toString();
        clusterLog.tell(
                "balance-move",
                name + " moves from " + move.from() + " to " + move.to() + ": " + move.reason(),
                Map.of("partition", name));
    }

    private void tell(String kind, int node, String what) {
        clusterLog.tell(kind, "node " + node + " " + what, Map.of("node", Integer.toString(node)));
    }
}
