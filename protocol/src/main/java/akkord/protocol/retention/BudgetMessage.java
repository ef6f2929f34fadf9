package akkord.protocol.retention;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.ControllerMessage;
import akkord.protocol.domain.TopicId;
import akkord.protocol.partition.LogReader.StoredFile;
import java.util.List;

/**
 * The messages between the node that leads a topic's partition 0, which enforces the topic's size budget, and the other
 * partitions' leaders.
 */
public sealed interface BudgetMessage extends ControllerMessage {

    /** Requests the sizes and oldest segments of these partitions. A node omits those that it no longer leads. */
    record TellStored(TopicId topic, List<Integer> partitions, ActorRef<BudgetMessage> replyTo)
            implements BudgetMessage {}

    /** The answer to {@link TellStored}. */
    record Stored(TopicId topic, List<StoredPartition> partitions) implements BudgetMessage {}

    /** Deletes the oldest records of a topic that exceeds its budget. Has no reply. */
    record DeleteOldest(TopicId topic, List<DeleteBelow> partitions) implements BudgetMessage {}

    /**
     * @param bytes the size of the whole log
     * @param oldest the segments that could be deleted first, oldest first
     * @param hasMore whether more segments could be deleted after these
     */
    record StoredPartition(int partition, long bytes, List<StoredFile> oldest, boolean hasMore) {}

    record DeleteBelow(int partition, long offset) {}
}
