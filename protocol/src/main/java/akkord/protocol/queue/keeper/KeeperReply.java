package akkord.protocol.queue.keeper;

import akkord.protocol.domain.Refusal;
import akkord.protocol.order.KeyReport;
import akkord.protocol.queue.QueueCounts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of a queue's keeper. */
public sealed interface KeeperReply extends KeeperMessage {

    /** May answer any command. COORDINATOR_NOT_AVAILABLE means that the command can be repeated. */
    record Refused(Refusal why) implements KeeperReply {}

    /**
     * @param grant the number of the consumer's latest grant
     * @param offers the messages of that grant in the order of delivery; empty if the consumer has received it before
     * @param leaseMillis for how long after the request was sent no other consumer gets this one's messages
     * @param ready how many messages are ready after the grant; null if the consumer has left
     * @param takeovers for {@link Sync.Grants#takeovers}
     * @param leaderEpoch of a leader whose log has all the granted messages; null when {@code ready} is
     */
    record Synced(
            long grant,
            List<Offer> offers,
            long leaseMillis,
            @Nullable Long ready,
            int takeovers,
            @Nullable Integer leaderEpoch)
            implements KeeperReply {

        public Synced(long grant, List<Offer> offers, long leaseMillis) {
            this(grant, offers, leaseMillis, null, 0, null);
        }
    }

    /**
     * @param start every message below it is finished, so the log may delete it
     * @param end the keeper knows the log below it
     * @param leaderEpoch of the leader that reported last; -1 if none has
     * @param isFull whether the keeper takes no more reports until some of its timers have fired
     */
    record Position(long start, long end, int leaderEpoch, boolean isFull) implements KeeperReply {}

    record Counted(QueueCounts counts) implements KeeperReply {}

    /** A write may store this much. It is less than requested only if the queue is full. */
    record Room(long messages, long bodyBytes) implements KeeperReply {}

    record KeysListed(KeyReport report) implements KeeperReply {}

    record Unblocked(List<Long> offsets) implements KeeperReply {}

    record Purged(long count) implements KeeperReply {}

    record Listed(List<Offer> offers) implements KeeperReply {}

    /**
     * @param offsets the unfinished messages from the requested offset to {@code below}, in the stored form of {@code OffsetSet}
     * @param isLast whether the keeper knows no later message
     * @param leaderEpoch of the leader that reported last
     */
    record Unfinished(byte[] offsets, long below, boolean isLast, int leaderEpoch) implements KeeperReply {

        /** Keeps the bitmap at half the size of a message between nodes. */
        public static final int RANGE_MAX = 1 << 20;
    }

    record Done() implements KeeperReply {}
}
