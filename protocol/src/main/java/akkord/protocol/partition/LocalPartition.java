package akkord.protocol.partition;

import akka.actor.typed.ActorRef;
import akkord.protocol.metrics.TopicTraffic;

/** A partition replica on this node: its actor, and the state that can be read without a message. */
public interface LocalPartition {

    ActorRef<PartitionCommand> actor();

    PartitionView view();

    /** How far all replicas of the partition have compacted, as far as this one knows. */
    default CompactionProgress compaction() {
        return CompactionProgress.NONE;
    }

    /** For a leader: the highest log start offset that a follower has reported in this epoch. */
    default long followersStartOffset() {
        return 0;
    }

    /** The counters for reads of this replica. */
    default TopicTraffic traffic() {
        return TopicTraffic.UNREPORTED;
    }

    /** The lease of this node, which says whether the role in a view is still valid. */
    default LeaderLease lease() {
        return LeaderLease.UNLIMITED;
    }

    /** The offset from which retention and compaction leave the records alone, because the topic's table lacks them. */
    default long heldFrom() {
        return Long.MAX_VALUE;
    }

    /** As {@link #heldFrom}, for the retention of a tiered partition, which also keeps the copies that the copy ledger may not know. */
    default long retainedFrom() {
        return heldFrom();
    }
}
