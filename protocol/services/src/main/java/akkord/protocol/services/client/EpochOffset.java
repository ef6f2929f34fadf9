package akkord.protocol.services.client;

import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;

/**
 * An offset in a partition's log as the leader of one epoch had it. A log that loses its tail gives the same offsets to new records in a
 * later epoch, so an offset alone does not tell which records a reader has passed (decision 100).
 */
public record EpochOffset(long offset, int epoch) {

    /** For an offset whose epoch is not known, such as one that 0.3.0 has stored. It is taken as valid in every epoch. */
    public static final int NO_EPOCH = -1;

    public static final EpochOffset ZERO = new EpochOffset(0, 0);

    /** The position after all records of this and earlier epochs. The next leader knows its offset. */
    public static EpochOffset endOf(int epoch) {
        return new EpochOffset(Long.MAX_VALUE, epoch);
    }

    /** The position after a partition's response, with an epoch if the response has one. */
    public static EpochOffset after(PartitionRecords response) {
        return new EpochOffset(
                response.getNextOffset(), response.hasLeaderEpoch() ? response.getLeaderEpoch() : NO_EPOCH);
    }

    public static EpochOffset of(Position position) {
        return new EpochOffset(position.getOffset(), position.hasLeaderEpoch() ? position.getLeaderEpoch() : NO_EPOCH);
    }

    public static EpochOffset of(GroupOffset stored) {
        return new EpochOffset(stored.getOffset(), stored.hasLeaderEpoch() ? stored.getLeaderEpoch() : NO_EPOCH);
    }

    public boolean isEndOfEpoch() {
        return offset == Long.MAX_VALUE;
    }

    public boolean hasEpoch() {
        return epoch != NO_EPOCH;
    }

    /** Whether a reader at this position has passed the record. */
    public boolean hasPassed(long recordOffset, int recordEpoch) {
        return recordOffset < offset && includes(recordEpoch);
    }

    /** Whether this position has passed all records that the goal has passed, including lost ones. */
    public boolean hasReached(EpochOffset goal) {
        return goal.offset == 0 || hasPassed(goal.offset - 1, goal.epoch);
    }

    /** Whether the log to which this offset refers can have records of that epoch. */
    public boolean includes(int recordEpoch) {
        return !hasEpoch() || recordEpoch <= epoch;
    }

    /** The position that has passed only the records that both have passed. */
    public EpochOffset min(EpochOffset other) {
        return new EpochOffset(
                Math.min(offset, other.offset), other.hasEpoch() && includes(other.epoch) ? other.epoch : epoch);
    }

    /** The position of the later epoch, or within one epoch that of the higher offset. */
    public EpochOffset later(EpochOffset other) {
        if (hasEpoch() && other.hasEpoch() && epoch != other.epoch) return epoch > other.epoch ? this : other;
        return offset >= other.offset ? this : other;
    }
}
