package akkord.actors.balance;

import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of one plan.
 *
 * @param overdue registered nodes that have been down for longer than {@code balance.replace.after.ms}
 */
record Survey(
        MetadataImage image,
        BalanceSettings settings,
        BalanceLimits limits,
        Set<Integer> drained,
        Set<Integer> overdue,
        LoadHistory loads,
        MoveHistory history,
        PlanRules rules) {
    boolean isUp(int node) {
        NodeImage known = image.nodes().get(node);
        return known != null && known.status() == NodeStatus.UP;
    }

    /** Whether the node is overdue or has been removed. */
    boolean isGone(int node) {
        return overdue.contains(node) || !image.nodes().containsKey(node);
    }

    /** The nodes that share the load, by id. */
    List<Integer> receivers() {
        return image.nodes().keySet().stream()
                .filter(node -> isUp(node) && !drained.contains(node))
                .sorted()
                .toList();
    }

    /** The nodes that are down but expected to return, by id. */
    List<Integer> awaited() {
        return image.nodes().keySet().stream()
                .filter(node -> !isUp(node) && !isGone(node) && !drained.contains(node))
                .sorted()
                .toList();
    }

    @Nullable
    String rack(int node) {
        NodeImage known = image.nodes().get(node);
        return known == null ? null : known.rack();
    }

    /** The number of replicas, except {@code leaving}, on the rack of {@code node}; 0 if the node has no rack. */
    int onRackOf(int node, List<Integer> replicas, int leaving) {
        String rack = rack(node);
        if (rack == null) return 0;
        int count = 0;
        for (int other : replicas) if (other != leaving && rack.equals(rack(other))) count++;
        return count;
    }
}
