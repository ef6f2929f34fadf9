package akkord.protocol.services.fanout;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Inbox;
import akkord.protocol.services.fanout.core.Match;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gets each record that matches one of its filters once, in the order of the record's partition. The door polls only while its client
 * can take more; a subscriber that is not polled holds bounded memory and loses nothing that retention keeps. One thread at a time.
 */
public final class Subscriber implements AutoCloseable {

    /** For a client whose subscription is ended by {@link #whenTooSlow}. */
    public static final Refusal TOO_SLOW = new Refusal(
            ErrorCode.POLICY_VIOLATION,
            "the subscriber is behind in too many partitions for this node's memory:"
                    + " read faster, use another node, or raise AKKORD_HEAP");

    /** A poll returns after so many records that the client may not see, so that its event loop serves others in between. */
    private static final int HIDDEN_PER_POLL_MAX = 100;

    private final FanOut fanOut;
    private final Inbox inbox;
    private final @Nullable TopicAccess access;
    private @Nullable Runnable onTooSlow;
    private volatile boolean isTooSlow;
    private volatile boolean hasRead;

    Subscriber(FanOut fanOut, Inbox inbox, @Nullable TopicAccess access) {
        this.fanOut = fanOut;
        this.inbox = inbox;
        this.access = access;
    }

    /**
     * Counts the partitions in which the subscriber is behind. If the node runs out of memory for them, the subscriber loses its
     * position, its polls and positions throw {@link #TOO_SLOW}, and {@code onTooSlow} runs once, on any thread.
     */
    public Subscriber whenTooSlow(Runnable onTooSlow) {
        this.onTooSlow = onTooSlow;
        fanOut.run(rules -> rules.watchOffsets(inbox, count -> fanOut.reader().countOffsets(this, count)));
        return this;
    }

    /** Whether a poll has returned a record since the last call. */
    boolean takeHasRead() {
        boolean result = hasRead;
        hasRead = false;
        return result;
    }

    boolean isTooSlow() {
        return isTooSlow;
    }

    /** Frees the memory without the door, whose threads may be far behind. The caller may hold a dispatcher's lock. */
    void endAsTooSlow(Executor executor) {
        isTooSlow = true;
        executor.execute(() -> {
            fanOut.run(rules -> rules.close(inbox));
            Objects.requireNonNull(onTooSlow).run();
        });
    }

    /** Checks after the call, because a closed inbox appears to have read everything. */
    private <T> T unlessTooSlow(T result) {
        if (isTooSlow) throw new RefusedException(TOO_SLOW);
        return result;
    }

    /** If the subscriber is behind, the filter also matches the older records that it has yet to read. */
    public void add(String filter) {
        fanOut.run(rules -> rules.addFilter(inbox, filter));
    }

    public void remove(String filter) {
        fanOut.run(rules -> rules.removeFilter(inbox, filter));
    }

    /**
     * The next record, or null. For a new subscriber and after null, its {@code onReady} is called when there may be a record. That
     * call comes on any thread, and must only schedule the next poll.
     *
     * @throws RuntimeException if the client has lost its right to the topic, its login has expired, or it was too slow;
     *     see {@link CallFailure#of}
     */
    public @Nullable Match poll() {
        Match match = next();
        if (match != null && !hasRead) hasRead = true;
        if (isTooSlow) throw new RefusedException(TOO_SLOW);
        return match;
    }

    private @Nullable Match next() {
        if (access != null && access.isThrottled()) return null;
        for (int hidden = 0; hidden < HIDDEN_PER_POLL_MAX; hidden++) {
            if (inbox.isDrained()) return null;
            Match match = fanOut.<@Nullable Match>call(rules -> rules.pollAndRest(inbox));
            if (access == null || match == null || access.admit(match.record())) return match;
        }
        Objects.requireNonNull(access).pollAgain();
        return null;
    }

    /** Drops the records that {@link #poll} would give now. */
    public void skipDue() {
        fanOut.run(rules -> rules.skipDue(inbox));
    }

    /** Reads a polled record again. Completes with null if it was deleted or lost. */
    public CompletionStage<@Nullable LogRecord> read(TopicIdPartition partition, EpochOffset offset) {
        return fanOut.read(partition, offset);
    }

    /** The position after all records that are committed now. */
    public CompletionStage<Map<TopicIdPartition, EpochOffset>> end() {
        return fanOut.sync().thenApply(synced -> fanOut.heads());
    }

    /** For each partition, the offset below which all matching records have been polled. */
    public Map<TopicIdPartition, EpochOffset> position() {
        return unlessTooSlow(fanOut.call(rules -> rules.position(inbox)));
    }

    /** Returns the part of the goal below which records have yet to be polled. */
    public Map<TopicIdPartition, EpochOffset> unreached(Map<TopicIdPartition, EpochOffset> goal) {
        return unlessTooSlow(fanOut.call(rules -> rules.unreached(inbox, goal)));
    }

    /** Whether the next record of this partition waits for a partition that stays unreadable. */
    public boolean isBlocked(TopicIdPartition partition) {
        return fanOut.call(rules -> rules.isBlocked(inbox, partition));
    }

    @Override
    public void close() {
        fanOut.run(rules -> rules.close(inbox));
        if (access != null) access.close();
    }
}
