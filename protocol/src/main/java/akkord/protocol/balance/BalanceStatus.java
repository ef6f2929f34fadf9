package akkord.protocol.balance;

import akkord.protocol.controller.ControllerMessage;
import akkord.protocol.domain.TopicPartition;
import java.util.List;

/**
 * The spread, and the plan.
 *
 * @param waitsFor why the nodes are not being evened out now, in a sentence; or empty
 * @param moves the first of them, those under way before the others
 * @param complete false: more moves follow than were counted
 * @param bytes left to copy
 * @param millis how long that takes at least
 * @param obstacles what should move and cannot, a sentence each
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
