package akkord.protocol.balance;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.ControllerMessage;
import akkord.protocol.domain.TopicId;
import java.util.List;

/** The messages between the nodes' balancers. The one on the controller's node plans; all report their loads to it. */
public sealed interface BalanceMessage extends ControllerMessage {
    /** Answered by one or more {@link Loads}. */
    record ReportLoads(ActorRef<BalanceMessage> replyTo) implements BalanceMessage {}

    /**
     * The replicas that a node leads or is copying, in parts that fit a message.
     *
     * @param capacityBytes the size of the node's logs plus the free space on their disks
     * @param last whether this is the last part
     */
    record Loads(int node, long capacityBytes, List<ReplicaLoad> replicas, boolean last) implements BalanceMessage {}

    /**
     * @param bytes the size of the replica's log
     * @param read the bytes read by consumers and followers
     * @param millis the period in which {@code written} and {@code read} were counted; 0 if they are unknown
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
     * Requests the balance status without changing anything.
     *
     * @param drained nodes that the plan should also treat as drained
     */
    record DescribeBalance(List<Integer> drained, ActorRef<BalanceStatus> replyTo) implements BalanceMessage {}

    /** Even out the nodes now, whatever {@code balance.enable} and {@code balance.delay.ms} say. */
    record StartBalance(ActorRef<BalanceStatus> replyTo) implements BalanceMessage {}
}
