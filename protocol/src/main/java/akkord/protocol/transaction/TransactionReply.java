package akkord.protocol.transaction;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the coordinator of a transactional id answers. {@code why} is null when what was asked for was done. */
public sealed interface TransactionReply extends TransactionMessage {

    record ProducerGiven(@Nullable Refusal why, long producerId, short epoch) implements TransactionReply {

        public static ProducerGiven refused(Refusal why) {
            return new ProducerGiven(why, -1, (short) -1);
        }
    }

    /** All that was named is part of the transaction, or nothing of it. @param transaction its {@link TransactionNumber} */
    record Joined(@Nullable Refusal why, int transaction) implements TransactionReply {

        public static Joined refused(Refusal why) {
            return new Joined(why, TransactionNumber.NONE);
        }
    }

    /** The outcome is on record, and will reach everybody. @param producerId and epoch to go on with */
    record Ended(@Nullable Refusal why, long producerId, short epoch) implements TransactionReply {

        public static Ended refused(Refusal why) {
            return new Ended(why, -1, (short) -1);
        }
    }

    /**
     * @param phase DEAD: there is no such transactional id
     * @param startMillis when the open transaction began, -1 if there is none
     * @param partitions that are, or have to be told of the end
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
