package akkord.protocol.balance;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.ControllerMessage;
import akkord.protocol.domain.TopicId;
import java.util.List;

/** Between the balancers of the nodes: the one on the controller's node plans, all tell it what they carry. */
public sealed interface BalanceMessage extends ControllerMessage {
    /** Answered by one or more {@link Loads}. */
    record ReportLoads(ActorRef<BalanceMessage> replyTo) implements BalanceMessage {}

    /**
     * The replicas that a node leads or is copying, in parts that fit a message.
     *
     * @param capacityBytes what its logs take, and what is free on their disks
     * @param last whether no part follows
     */
    record Loads(int node, long capacityBytes, List<ReplicaLoad> replicas, boolean last) implements BalanceMessage {}

    /**
     * @param bytes of its log
     * @param read by consumers and followers
     * @param millis in which {@code written} and {@code read} bytes were counted; 0: they say nothing
     */
    record ReplicaLoad(
            TopicId topic,
            int partition,
            boolean leads,
            long bytes,
            long endOffset,
            long written,
            long read,
            long millis) {}

    /**
     * Changes nothing.
     *
     * @param drained the plan as if these nodes were drained, too
     */
    record DescribeBalance(List<Integer> drained, ActorRef<BalanceStatus> replyTo) implements BalanceMessage {}

    /** Even out the nodes now, whatever {@code balance.enable} and {@code balance.delay.ms} say. */
    record StartBalance(ActorRef<BalanceStatus> replyTo) implements BalanceMessage {}
}
