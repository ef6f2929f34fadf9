package akkord.protocol.partition;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;

/**
 * Tells whether a replica's role as leader can still be trusted. While a node is paused or cut off, the controller elects other
 * leaders, and the node's replicas keep their old role until the news arrives. Any thread; each call reads the clock.
 */
public interface LeaderLease {

    /** For a node that has no peers yet. */
    LeaderLease UNLIMITED = new LeaderLease() {
        @Override
        public boolean confirms(PartitionView view) {
            return true;
        }

        @Override
        public boolean hasExpired(PartitionView view) {
            return false;
        }
    };

    /**
     * Whether no other node can have replaced the leader of {@code view} unnoticed. Ask before a response that a client takes as
     * final: an error that depends on the log's contents, or the end of the log.
     */
    boolean confirms(PartitionView view);

    /** Whether the leader must refuse writes: it has been replaced, or has gone unconfirmed for so long that it probably has. */
    boolean hasExpired(PartitionView view);

    /** The retriable error that replaces a final response. */
    static Refusal unconfirmed(TopicPartition partition) {
        return new Refusal(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "this node was paused or cut off, and cannot confirm that it still leads " + partition
                        + "; refresh the metadata and retry");
    }
}
