package akkord.protocol.producer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Lets the batches of one topic leave together (decision 121). A partition waits until the batches of the present round have ended, and
 * until as many writes have arrived as are expected. It never waits longer than its own last batch took. Not thread-safe.
 *
 * @param <P> a partition
 */
public final class WriteRounds<P> {

    /** Starts batches and timers. Its methods must not call the rounds. */
    public interface Effects<P> {
        /** Report each of the partitions with {@link #ended} or {@link #skipped}. */
        void leave(List<P> partitions);

        /** Calls {@link #timedOut} with the round after that time. */
        void startTimer(long nanos, Object round);
    }

    /** After a faster batch, a wait saves too little to be worth a timer. */
    private static final long SLOW_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    private final Effects<P> effects;
    private final Map<P, Long> lastBatchNanos = new HashMap<>();
    private final Set<P> underWay = new HashSet<>();
    private final Set<P> waiting = new LinkedHashSet<>();
    private int expectedWrites;

    /** Identifies the timers of the waiting partitions. */
    private Object round = new Object();

    public WriteRounds(Effects<P> effects) {
        this.effects = effects;
    }

    /** Whether a batch took long enough for its partition to wait afterwards. */
    public static boolean isSlow(long batchNanos) {
        return batchNanos >= SLOW_BATCH_NANOS;
    }

    /**
     * Call for each new write.
     *
     * @param wasIdle whether its partition had neither a batch under way nor a place in a round
     * @param hasRoom whether a further write could join the partition's next batch
     */
    public void arrived(P partition, boolean wasIdle, boolean hasRoom) {
        if (expectedWrites > 0) expectedWrites--;
        if (wasIdle) next(partition, hasRoom);
        else if (isComplete() || (!hasRoom && waiting.contains(partition))) leave();
    }

    /**
     * Call before a slow batch's writes are acknowledged.
     *
     * @param writes how many further writes its senders are likely to make at once
     */
    public void ending(P partition, int writes) {
        underWay.add(partition);
        expectedWrites += writes;
    }

    /** The partition's batch has ended. Its next one leaves through the effects, also if it is empty. */
    public void ended(P partition, long batchNanos, boolean hasRoom) {
        underWay.remove(partition);
        lastBatchNanos.put(partition, batchNanos);
        next(partition, hasRoom);
    }

    /** The partition was to leave, but has no writes. */
    public void skipped(P partition) {
        underWay.remove(partition);
        if (isComplete()) leave();
    }

    public void timedOut(Object of) {
        if (round.equals(of)) leave();
    }

    /** Whether the rounds may be dropped. */
    public boolean isIdle() {
        return underWay.isEmpty() && waiting.isEmpty();
    }

    private void next(P partition, boolean hasRoom) {
        long batchNanos = lastBatchNanos.getOrDefault(partition, 0L);
        boolean waits = hasRoom && isSlow(batchNanos);
        if (waits || isComplete()) waiting.add(partition);
        if (isComplete()) leave();
        // Senders that do not return in half of that time have probably nothing more to send.
        else if (waits) effects.startTimer(Math.min(batchNanos, WAIT_NANOS_MAX) / (underWay.isEmpty() ? 2 : 1), round);
        else {
            underWay.add(partition);
            effects.leave(List.of(partition));
        }
    }

    private boolean isComplete() {
        return underWay.isEmpty() && expectedWrites == 0;
    }

    /** The new round does not wait for a batch that has missed this one, because its leader may be gone. */
    private void leave() {
        if (waiting.isEmpty()) return;
        List<P> leaving = List.copyOf(waiting);
        underWay.clear();
        underWay.addAll(leaving);
        waiting.clear();
        expectedWrites = 0;
        round = new Object();
        effects.leave(leaving);
    }
}
