package akkord.actors.balance;

import akkord.protocol.balance.BalanceStatus.NodeLoad;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** How much of each resource each node has. */
final class Spread {
    private final Map<Integer, double[]> amounts = new HashMap<>();

    /** The current load, with the actual leaders. An unfinished copy counts as an empty replica. */
    static Spread present(List<PlannedPartition> partitions) {
        Spread spread = new Spread();
        for (PlannedPartition partition : partitions)
            for (int node : partition.image.replicas()) {
                boolean copies = partition.image.copyingReplicas().contains(node);
                spread.add(
                        node,
                        copies ? PartitionLoad.NONE : partition.load,
                        node == partition.image.leader() ? 0 : 1,
                        1);
            }
        return spread;
    }

    /** @param sign 1 adds them, -1 takes them away */
    void add(PartitionLoad load, List<Integer> replicas, int sign) {
        for (int position = 0; position < replicas.size(); position++)
            add(replicas.get(position), load, position, sign);
    }

    private void add(int node, PartitionLoad load, int position, int sign) {
        double[] ofNode = amounts.computeIfAbsent(node, first -> new double[Resource.ALL.size()]);
        for (int index = 0; index < ofNode.length; index++)
            ofNode[index] += sign * Resource.ALL.get(index).of(load, position);
    }

    @SuppressWarnings("EnumOrdinal") // the planner's innermost loop
    double of(int node, Resource resource) {
        double[] ofNode = amounts.get(node);
        return ofNode == null ? 0 : ofNode[resource.ordinal()];
    }

    NodeLoad of(int node) {
        return new NodeLoad(
                (int) of(node, Resource.LEADERS),
                (int) of(node, Resource.REPLICAS),
                Math.round(of(node, Resource.BYTES)),
                Math.round(of(node, Resource.TRAFFIC)));
    }

    double average(List<Integer> nodes, Resource resource) {
        return nodes.stream().mapToDouble(node -> of(node, resource)).average().orElse(0);
    }

    /** The nodes that have or had a replica. */
    Set<Integer> nodes() {
        return amounts.keySet();
    }
}
