package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.LeaderEpochs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A door's order of records across partitions. Called under the dispatcher's lock, so it must not block. */
public interface Ordering {

    Ordering NONE = new Ordering() {
        @Override
        public List<Predecessor> predecessors(LogRecord record) {
            return List.of();
        }

        @Override
        public boolean willBeRead(TopicIdPartition partition) {
            return false;
        }
    };

    /**
     * A subscriber gets its records of the partition up to and including the offset first.
     *
     * @param lastEpoch excludes the records of later leader epochs, unless it is {@link EpochOffset#NO_EPOCH}
     */
    record Predecessor(TopicIdPartition partition, long offset, int lastEpoch) {

        public Predecessor(TopicIdPartition partition, long offset) {
            this(partition, offset, EpochOffset.NO_EPOCH);
        }

        /** All records of this and earlier epochs, for a writer that does not know where they end. */
        public static Predecessor endOfEpoch(TopicIdPartition partition, int epoch) {
            return new Predecessor(partition, Long.MAX_VALUE - 1, epoch);
        }

        long offsetIn(LeaderEpochs log) {
            return Math.min(offset, log.endOf(lastEpoch) - 1);
        }
    }

    /** The result of {@link #findEnds}. */
    interface Ends {
        /** The last records of the partitions that may have older values than a direct record. They may be newer than it. */
        List<Predecessor> of(SharedRecord direct);
    }

    List<Predecessor> predecessors(LogRecord record);

    /** Whether the record was written directly to its topic. It names no predecessors, but the door's later records name it. */
    default boolean isDirect(LogRecord record) {
        return false;
    }

    /** Finds ends that include all records that were acknowledged before this call. Called without the dispatcher's lock. */
    default CompletionStage<Ends> findEnds() {
        return CompletableFuture.completedFuture(direct -> List.of());
    }

    /** Whether records should wait for a partition that the dispatcher does not have yet. */
    boolean willBeRead(TopicIdPartition partition);

    /** Whether the record stops waiting for predecessors in a partition that stays unreadable. */
    default boolean mayOvertake(SharedRecord record, TopicIdPartition unreadable) {
        return true;
    }
}
