package akkord.protocol.share;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.order.Unblocking;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of a share-partition's keeper. */
public sealed interface ShareCommand extends ShareMessage {

    /**
     * Acquires records for a member. Answered at once, with an empty list if none is available.
     *
     * @param recordsMax the most offsets to acquire
     * @param beginAt the group's start offset if it has never read the partition; -1 if unknown, and then {@link
     *     ShareReply.Acquired#hasBegun} says whether the caller must look it up
     */
    record Acquire(
            String memberId, ReadableLog readable, int recordsMax, long beginAt, ActorRef<ShareReply.Acquired> replyTo)
            implements ShareCommand {

        public static final long UNKNOWN = -1;
    }

    /**
     * Also acquires the available records in {@code rest}, which the member receives anyway because they share a batch
     * with those just acquired. Answered like {@link Acquire}. May exceed the limit on records in flight, so that no
     * batch is sent twice because of it.
     */
    record AcquireRest(String memberId, OffsetRange rest, ActorRef<ShareReply.Acquired> replyTo)
            implements ShareCommand {}

    /**
     * Returns acquired records that could not be sent; they become available without counting as delivered. Has no
     * reply. If it is lost, the records return when their locks expire.
     *
     * @param late set in place of {@code ranges}
     */
    record GiveBack(
            String memberId,
            List<OffsetRange> ranges,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            LateRanges late)
            implements ShareCommand {

        public GiveBack(String memberId, List<OffsetRange> ranges) {
            this(memberId, ranges, null);
        }
    }

    /** The records of a reply that came after its request had failed. Epoch and delivery counts tell them from a later acquisition. */
    record LateRanges(int leaderEpoch, List<ShareReply.AcquiredRange> ranges) {}

    /**
     * Applies the acknowledgements atomically. Answered once they are durable.
     *
     * @param batches in the order of their offsets, without overlaps
     */
    record Acknowledge(String memberId, List<AckBatch> batches, ActorRef<ShareReply.Acknowledged> replyTo)
            implements ShareCommand {}

    /** Releases all unacknowledged records of a member that is gone. They still count as delivered. */
    record ReleaseAll(String memberId, ActorRef<ShareReply.Released> replyTo) implements ShareCommand {}

    /**
     * Answered once {@code readable} has records to acquire: at once, or when other members release some. Not answered
     * after {@code withinMillis}.
     */
    record AwaitAvailable(ReadableLog readable, long withinMillis, ActorRef<ShareReply.Available> replyTo)
            implements ShareCommand {}

    /** Lists the ordering keys with the longest backlog. */
    record ListKeys(int countMax, ActorRef<ShareReply.KeysListed> replyTo) implements ShareCommand {}

    /** Releases or skips records that block their keys. */
    record Unblock(Unblocking which, ActorRef<ShareReply.Unblocked> replyTo) implements ShareCommand {}

    /** Reads the group's position. Changes nothing. */
    record ReadState(ActorRef<ShareReply.State> replyTo) implements ShareCommand {}

    /**
     * Resets the group's start to {@code offset}, whatever it has acknowledged. Records that members hold can no longer
     * be acknowledged.
     *
     * @param leaderEpoch the leader epoch of {@code offset}; if null, that of the group's first read counts
     * @param number null if the reset is not ordered by a number
     */
    record SetStart(
            long offset,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Integer leaderEpoch,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            RequestNumber number,

            ActorRef<ShareReply.StartSet> replyTo)
            implements ShareCommand {}

    /**
     * Deletes the state, as if the group had never read the partition.
     *
     * @param ifBegunMillis refuses unless this is still the {@link ShareReply.State#begunMillis}; null for no condition
     */
    record Forget(
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Long ifBegunMillis,

            ActorRef<ShareReply.Forgotten> replyTo)
            implements ShareCommand {
        public Forget(ActorRef<ShareReply.Forgotten> replyTo) {
            this(null, replyTo);
        }
    }

    /** The shard moves elsewhere, or the keeper has been idle for long. */
    enum Stop implements ShareCommand {
        STOP
    }
}
