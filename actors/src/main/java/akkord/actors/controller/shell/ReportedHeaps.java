package akkord.actors.controller.shell;

import akkord.actors.controller.NodeHeaps;
import akkord.protocol.memory.StateBudget;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.memory.core.StateLimits;
import java.util.HashMap;
import java.util.Map;

/**
 * The nodes' budgets for state, as they have reported them to this controller. The other kinds of state are taken to be as large on
 * each node as on this one. A node that has reported nothing is no limit.
 */
final class ReportedHeaps implements NodeHeaps {

    private final int ownNode;
    private final StateBudget own;
    private final Map<Integer, Long> reported = new HashMap<>();

    ReportedHeaps(int ownNode, StateBudget own) {
        this.ownNode = ownNode;
        this.own = own;
    }

    void report(int node, long stateBytesMax) {
        reported.put(node, stateBytesMax);
    }

    @Override
    public long bytesMax(int node, StateKind kind) {
        if (node == ownNode) return own.bytesMax(kind);
        long total = reported.getOrDefault(node, 0L);
        return total == 0
                ? StateLimits.UNLIMITED
                : new StateLimits(total, StateLimits.UNLIMITED).of(kind, own::heldBytes, 0);
    }
}
