package akkord.protocol.transaction;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of a transactional id's coordinator. {@code why} is null on success. */
public sealed interface TransactionReply extends TransactionMessage {

    record ProducerGiven(@Nullable Refusal why, long producerId, short epoch) implements TransactionReply {

        public static ProducerGiven refused(Refusal why) {
            return new ProducerGiven(why, -1, (short) -1);
        }
    }

    /**
     * Either all requested partitions or groups are part of the transaction, or none.
     *
     * @param transaction its {@link TransactionNumber}
     */
    record Joined(@Nullable Refusal why, int transaction) implements TransactionReply {

        public static Joined refused(Refusal why) {
            return new Joined(why, TransactionNumber.NONE);
        }
    }

    /**
     * The outcome is stored, and will reach all partitions and groups.
     *
     * @param producerId the id with which the producer continues, in {@code epoch}
     */
    record Ended(@Nullable Refusal why, long producerId, short epoch) implements TransactionReply {

        public static Ended refused(Refusal why) {
            return new Ended(why, -1, (short) -1);
        }
    }

    /**
     * @param phase DEAD if there is no such transactional id
     * @param startMillis when the open transaction began; -1 if there is none
     * @param partitions those in the open transaction, or those that still need its marker
     */
    record Described(
            TransactionPhase phase,
            long producerId,
            short epoch,
            int timeoutMillis,
            long startMillis,
            List<TopicIdPartition> partitions,
            List<String> groups)
            implements TransactionReply {}

    /** Where the coordinator runs. */
    record Located(int node) implements TransactionReply {
        /** The reply of a coordinator that is stopping. */
        public static final Located NOWHERE = new Located(-1);
    }
}
