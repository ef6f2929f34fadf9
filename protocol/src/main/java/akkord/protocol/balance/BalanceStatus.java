package akkord.protocol.balance;

import akkord.protocol.controller.ControllerMessage;
import akkord.protocol.domain.TopicPartition;
import java.util.List;

/**
 * The distribution of load over the nodes, and the balancer's plan.
 *
 * @param waitsFor why the nodes are not being balanced now; or empty
 * @param moves the first moves, running ones first
 * @param complete false if more moves follow than were counted
 * @param bytes the bytes left to copy
 * @param millis the minimum time for copying them
 * @param obstacles one message for each move that is needed but impossible
 */
public record BalanceStatus(
        boolean paused,
        String waitsFor,
        List<NodeSpread> nodes,
        List<PlannedMove> moves,
        int moveCount,
        boolean complete,
        long bytes,
        long millis,
        int pinnedPartitions,
        List<String> obstacles)
        implements ControllerMessage {
    /**
     * @param rack empty: none
     * @param state up, away, gone, draining or drained
     */
    public record NodeSpread(int id, String rack, String state, NodeLoad now, NodeLoad planned) {}

    /** @param traffic bytes a second, in and out */
    public record NodeLoad(int leaders, int replicas, long bytes, long traffic) {}

    /**
     * @param from replicas, the preferred leader first
     * @param bytes left to copy
     */
    public record PlannedMove(
            TopicPartition partition,
            List<Integer> from,
            List<Integer> to,
            long bytes,
            boolean underWay,
            String reason) {}
}
