package akkord.protocol.replica;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionCommand;

/**
 * Fetches for all followers of a node: one connection for each leader's node, over which one request at a time asks
 * for all partitions that are led there. Any thread; nothing blocks.
 */
public interface ReplicaFetchers {

    /** For a node without others. */
    ReplicaFetchers NONE = new ReplicaFetchers() {
        @Override
        public void follow(
                TopicPartition partition, TopicId topicId, FetchPosition from, ActorRef<PartitionCommand> replica) {}

        @Override
        public void unfollow(TopicPartition partition) {}
    };

    /**
     * Fetches from that position, replacing any earlier request for the partition, and sends the result to {@code
     * replica}: {@code ReplicaRecords}, {@code Diverged}, {@code OutOfRange} or {@code FollowFailed}. Keeps fetching,
     * across connection failures, until records arrive or the fetch is refused; then waits for the next call. A
     * partition that was just refused is fetched again after a backoff.
     */
    void follow(TopicPartition partition, TopicId topicId, FetchPosition from, ActorRef<PartitionCommand> replica);

    /** Stops fetching the partition. A response in flight may still be delivered. */
    void unfollow(TopicPartition partition);
}
