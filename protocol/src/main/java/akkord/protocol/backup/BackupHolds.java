package akkord.protocol.backup;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.time.SteadyTime;
import com.typesafe.config.Config;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The holds that backups place on this node. They delay the ends of transactions, so that no backup has half of one,
 * and compaction, which would remove a key's record in favour of one too new for the backup. Every hold expires, so a
 * backup that dies leaves nothing behind. Thread-safe.
 */
public final class BackupHolds implements Extension {

    private static final int ID_CHARS_MAX = 64;

    private static final ExtensionId<BackupHolds> ID = new ExtensionId<>() {
        @Override
        public BackupHolds createExtension(ActorSystem<?> system) {
            return new BackupHolds(system.settings().config().getConfig("akkord.backup"), SteadyTime::millis);
        }
    };

    /** Counts the requests to end a transaction that this node has sent. */
    public record Ends(long sent, long unanswered) {}

    /** @param transactions completes when transactions may end again */
    private record Hold(CompletableFuture<Boolean> transactions, long compactionUntilMillis) {}

    private final Config bounds;
    private final LongSupplier clock;
    private final Map<String, Hold> holds = new HashMap<>();
    private long sent;
    private long unanswered;

    BackupHolds(Config bounds, LongSupplier clock) {
        this.bounds = bounds;
        this.clock = clock;
    }

    public static BackupHolds of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Replaces what that backup holds; 0 releases.
     *
     * @return the counts from before anything was released
     * @throws RefusedException there are too many backups
     */
    public synchronized Ends hold(String backup, long transactionsMillis, long compactionMillis) {
        if (backup.length() > ID_CHARS_MAX)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST, "a backup's id has at most " + ID_CHARS_MAX + " characters");
        forgetExpired();
        if (!holds.containsKey(backup) && holds.size() >= bounds.getInt("holds-max"))
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION,
                    holds.size() + " backups are being taken already (akkord.backup.holds-max): wait for one to end");
        Ends before = new Ends(sent, unanswered);
        CompletableFuture<Boolean> transactions = new CompletableFuture<>();
        if (transactionsMillis == 0) transactions.complete(true);
        else
            transactions.completeOnTimeout(
                    true, atMost("transactions-hold-max", transactionsMillis), TimeUnit.MILLISECONDS);
        Hold former = holds.put(
                backup, new Hold(transactions, clock.getAsLong() + atMost("compaction-hold-max", compactionMillis)));
        if (former != null) former.transactions().complete(true);
        return before;
    }

    /** As {@link #hold}, unless the hold has lapsed or this process never had it: the backup must find that out. */
    public synchronized Ends renew(String backup, long transactionsMillis, long compactionMillis) {
        forgetExpired();
        if (!holds.containsKey(backup)) return new Ends(sent, unanswered);
        return hold(backup, transactionsMillis, holdsCompaction(backup) ? compactionMillis : 0);
    }

    private long atMost(String bound, long millis) {
        return Math.min(millis, bounds.getDuration(bound).toMillis());
    }

    private void forgetExpired() {
        holds.values()
                .removeIf(hold -> hold.transactions().isDone() && hold.compactionUntilMillis() <= clock.getAsLong());
    }

    public synchronized boolean holdsCompaction(String backup) {
        Hold hold = holds.get(backup);
        return hold != null && hold.compactionUntilMillis() > clock.getAsLong();
    }

    public synchronized boolean allowCompaction() {
        return holds.keySet().stream().noneMatch(this::holdsCompaction);
    }

    /** Sends a request to end a transaction: now, or when no backup holds that back. */
    public <R> CompletionStage<R> endTransaction(Supplier<CompletionStage<R>> request) {
        CompletableFuture<Boolean> held = heldOrCounted();
        if (held != null) return held.thenCompose(released -> endTransaction(request));
        return CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((answer, failure) -> answered());
    }

    private synchronized @Nullable CompletableFuture<Boolean> heldOrCounted() {
        for (Hold hold : holds.values()) if (!hold.transactions().isDone()) return hold.transactions();
        sent++;
        unanswered++;
        return null;
    }

    private synchronized void answered() {
        unanswered--;
    }
}
