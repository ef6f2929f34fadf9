package akkord.persistence.log.producers;

import akkord.persistence.log.producers.ProducerVerdict.Refused;
import akkord.protocol.batch.CopyProducer;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.memory.StateAccount;
import akkord.protocol.memory.StateBudget;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.transaction.TransactionNumber;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps a producer's batches in order on the leader when one was refused, here or by another node, while later ones are
 * in flight. {@link ProducerTable} knows the next sequence of a known producer, but accepts any sequence from an
 * unknown one, so the refused first batch would be lost.
 *
 * <p>A batch after a gap is therefore refused once, with a retriable error. Clients retry in order, and only after the
 * responses to their earlier batches. So if the same batch is the first to come back, no earlier one is outstanding,
 * and the table decides. The retry must use the same connection: on another one, the client may have resent it after a
 * timeout, without having seen any response. A retry on other connections is accepted only after the client has kept
 * sending it for a long time.
 *
 * <p>The first refusal avoids OUT_OF_ORDER_SEQUENCE_NUMBER: some clients then bump their epoch, after which duplicates
 * of their in-flight batches cannot be detected.
 *
 * <p>Reads no clock. Not thread-safe.
 */
public final class ProducerOrder {

    /** The most producers with a refused batch that are remembered; the oldest are dropped. */
    static final int PRODUCERS_MAX = 10_000;

    /** So many are part of a replica's own size. Further ones need room in the budget for producers. */
    private static final int FEW_PRODUCERS = 4;

    private static final int PRODUCER_BYTES = 200;

    /**
     * How long a refused batch that is not retried blocks later ones, and how long its retries on other connections are
     * refused.
     */
    static final long HELD_UP_MILLIS_MAX = 10_000;

    private static final int HALF_OF_ALL_SEQUENCES = 1 << 30;
    private static final long NOT_STARTED = -1;

    /** A producer's first refused batch that has not been retried yet. */
    private static final class Missing {
        final short epoch;
        final int sequence;
        final Object connection;
        long holdsUpSinceMillis = NOT_STARTED;
        long onOthersSinceMillis = NOT_STARTED;
        long idleSinceMillis = NOT_STARTED;

        Missing(short epoch, int sequence, Object connection) {
            this.epoch = epoch;
            this.sequence = sequence;
            this.connection = connection;
        }
    }

    private final Map<Long, Missing> missing = new LinkedHashMap<>();
    private final StateAccount memory;
    private int leaderEpoch = -1;

    public ProducerOrder() {
        this(StateBudget.unlimited());
    }

    /** @param budget counts the refused producers until {@link #release} */
    ProducerOrder(StateBudget budget) {
        this.memory = budget.open(StateKind.PRODUCERS, 0);
    }

    /** Any thread. */
    void release() {
        memory.close();
    }

    /** Forgets the refusals that an earlier call has seen at least {@code idleMillis} ago. */
    void expire(long nowMillis, long idleMillis) {
        for (Missing first : missing.values())
            if (first.idleSinceMillis == NOT_STARTED) first.idleSinceMillis = nowMillis;
        missing.values().removeIf(first -> nowMillis - first.idleSinceMillis >= idleMillis);
        count();
    }

    private void count() {
        memory.set((long) PRODUCER_BYTES * Math.max(0, missing.size() - FEW_PRODUCERS));
    }

    /**
     * Call for every request before it can be refused. A new leader epoch clears the refusals, since another leader may
     * have refused the client meanwhile.
     */
    public void inLeaderEpoch(int epoch) {
        if (epoch != leaderEpoch) missing.clear();
        leaderEpoch = epoch;
        count();
    }

    /** For batches that begin no transaction. */
    public ProducerVerdict judge(
            ProducerTable known, ByteBuffer batches, Object connection, int currentEpoch, long nowMillis) {
        return judge(known, batches, TransactionNumber.NONE, connection, currentEpoch, nowMillis);
    }

    /**
     * Like {@link ProducerTable#stage}, but refuses the batches if an earlier one is missing.
     *
     * @param transaction the transaction that the batches may begin
     * @param connection the connection on which they arrived
     * @param currentEpoch this replica's current leader epoch
     */
    public ProducerVerdict judge(
            ProducerTable known,
            ByteBuffer batches,
            int transaction,
            Object connection,
            int currentEpoch,
            long nowMillis) {
        inLeaderEpoch(currentEpoch);
        int at = batches.position();
        long producerId = RecordBatch.producerId(batches, at);
        if (producerId < 0) return known.stage(batches, transaction, nowMillis);

        if (producerId == CopyProducer.ID) return judgeCopies(known, batches, connection, nowMillis);
        int sequence = RecordBatch.baseSequence(batches, at);
        short epoch = RecordBatch.producerEpoch(batches, at);
        boolean isRetry = !missing.isEmpty() && isRetry(producerId, epoch, sequence, connection, nowMillis);
        if (sequence != 0 && !isRetry && !known.knows(batches)) return tooEarly(producerId, sequence);
        ProducerVerdict verdict = known.stage(batches, transaction, nowMillis);
        if (verdict instanceof Refused refused)
            return refused.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && !isRetry
                    ? tooEarly(producerId, sequence)
                    : refused;
        if (!missing.isEmpty()) missing.remove(producerId);
        return verdict;
    }

    /** Accepts copies only in the leader epoch that has claimed them, because a later leader may have written them again. */
    private ProducerVerdict judgeCopies(ProducerTable known, ByteBuffer batches, Object connection, long nowMillis) {
        if (connection != CopyProducer.CONNECTION)
            return new Refused(
                    ErrorCode.INVALID_RECORD,
                    "producer id " + CopyProducer.ID + " is reserved; ask for an id with InitProducerId");
        if (RecordBatch.producerEpoch(batches, batches.position()) != CopyProducer.epoch(leaderEpoch))
            return new Refused(ErrorCode.FENCED_LEADER_EPOCH, "the copies were claimed in another leader epoch");
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
            known.stageJudged(batches, at, nowMillis);
        return ProducerVerdict.Fits.FITS;
    }

    private boolean isRetry(long producerId, short epoch, int sequence, Object connection, long nowMillis) {
        Missing first = missing.get(producerId);
        if (first == null || first.epoch != epoch) return false;
        if (first.sequence == sequence) {
            if (first.onOthersSinceMillis == NOT_STARTED) first.onOthersSinceMillis = nowMillis;
            return first.connection.equals(connection) || isLong(first.onOthersSinceMillis, nowMillis);
        }
        if (first.holdsUpSinceMillis == NOT_STARTED) first.holdsUpSinceMillis = nowMillis;
        if (isLong(first.holdsUpSinceMillis, nowMillis)) missing.remove(producerId);
        return false;
    }

    /** Also true if the clock was set back, so that this cannot prolong the wait. */
    private static boolean isLong(long sinceMillis, long nowMillis) {
        long heldUpMillis = nowMillis - sinceMillis;
        return heldUpMillis < 0 || heldUpMillis >= HELD_UP_MILLIS_MAX;
    }

    private static Refused tooEarly(long producerId, int sequence) {
        return new Refused(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "what producer " + producerId + " has sent before sequence " + sequence
                        + " was refused or has not come yet; send that first, then this again");
    }

    /** Records that this batch was refused, for any reason, and that the client will retry it. */
    public void refused(long producerId, short epoch, int sequence, Object connection) {
        if (producerId < 0) return;
        Missing first = missing.get(producerId);
        boolean isBehind =
                first != null && (epoch < first.epoch || (epoch == first.epoch && isBefore(first.sequence, sequence)));
        if (isBehind) return;
        Missing now = new Missing(epoch, sequence, connection);
        if (first != null && first.epoch == epoch && first.sequence == sequence)
            now.onOthersSinceMillis = first.onOthersSinceMillis;
        if (first != null) missing.remove(producerId);
        else if (isFull()) missing.remove(missing.keySet().iterator().next());
        missing.put(producerId, now);
        count();
    }

    private boolean isFull() {
        return missing.size() >= PRODUCERS_MAX
                || (missing.size() >= FEW_PRODUCERS && memory.roomBySizeBytes() < PRODUCER_BYTES);
    }

    /** Compares sequence numbers, which wrap from 2147483647 to 0. */
    private static boolean isBefore(int sequence, int other) {
        int ahead = (other - sequence) & Integer.MAX_VALUE;
        return ahead > 0 && ahead < HALF_OF_ALL_SEQUENCES;
    }
}
