package akkord.protocol.services.queue.temporary.core;

import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.queue.MessageTerms;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The ready and delayed messages of a queue, indexed by id, priority, due time and expiry. */
final class WaitingMessages {

    private static final Comparator<StoredMessage> BY_PRIORITY = Comparator.<StoredMessage>comparingInt(
                    message -> -message.priority)
            .thenComparingLong(message -> message.id);
    private static final Comparator<StoredMessage> BY_DUE_TIME = Comparator.<StoredMessage>comparingLong(
                    message -> message.dueMillis)
            .thenComparingLong(message -> message.id);
    private static final Comparator<StoredMessage> BY_EXPIRY = Comparator.<StoredMessage>comparingLong(
                    message -> message.expiresMillis)
            .thenComparingLong(message -> message.id);

    private final NavigableMap<Long, StoredMessage> ready = new TreeMap<>();
    /** The ready messages with a priority above 0. */
    private final NavigableSet<StoredMessage> urgent = new TreeSet<>(BY_PRIORITY);

    private final NavigableSet<StoredMessage> delayed = new TreeSet<>(BY_DUE_TIME);
    private final NavigableSet<StoredMessage> expiring = new TreeSet<>(BY_EXPIRY);

    /** The keys of {@link #ready}, for subtracting skipped messages quickly. Null until a consumer has skipped one. */
    private @Nullable OffsetSet readyIds;

    private long readyBodyBytes;

    void add(StoredMessage message, long nowMillis) {
        if (message.expiresMillis != MessageTerms.NEVER) expiring.add(message);
        if (message.dueMillis > nowMillis) delayed.add(message);
        else addReady(message);
    }

    /** Makes the delayed messages ready whose time has come. */
    void promoteDue(long nowMillis) {
        while (!delayed.isEmpty() && delayed.first().dueMillis <= nowMillis) {
            StoredMessage due = delayed.first();
            delayed.remove(due);
            addReady(due);
        }
    }

    /** Removes the ready message with the highest priority, and among those the oldest. Null if all are skipped. */
    @Nullable
    StoredMessage takeNext(OffsetSet skipped) {
        for (StoredMessage message : urgent) if (!skipped.contains(message.id)) return remove(message);
        if (skipped.isEmpty()) return ready.isEmpty() ? null : takeOldest();
        if (readyIds == null) {
            readyIds = new OffsetSet();
            for (long id : ready.keySet()) readyIds.add(id);
        }
        OffsetSet wanted = readyIds.between(0, Long.MAX_VALUE);
        wanted.removeAll(skipped);
        StoredMessage oldest = ready.get(wanted.first());
        return oldest == null ? null : remove(oldest);
    }

    /** The id of the oldest ready message; {@link Long#MAX_VALUE} if there is none. */
    long firstReadyId() {
        return ready.isEmpty() ? Long.MAX_VALUE : ready.firstKey();
    }

    /** One message must be ready. */
    StoredMessage takeOldest() {
        return remove(ready.firstEntry().getValue());
    }

    /** Null if no message has expired. A message may still be delivered in the millisecond of its expiry. */
    @Nullable
    StoredMessage takeExpired(long nowMillis) {
        return expiring.isEmpty() || expiring.first().expiresMillis >= nowMillis ? null : remove(expiring.first());
    }

    List<StoredMessage> takeAll() {
        List<StoredMessage> all = new ArrayList<>(ready.values());
        all.addAll(delayed);
        all.forEach(this::remove);
        return all;
    }

    /** The ready message with the lowest id that is at least {@code id}. */
    @Nullable
    StoredMessage ceiling(long id) {
        Map.Entry<Long, StoredMessage> found = ready.ceilingEntry(id);
        return found == null ? null : found.getValue();
    }

    long nextExpiryMillis() {
        return expiring.isEmpty() ? MessageTerms.NEVER : expiring.first().expiresMillis;
    }

    int readyCount() {
        return ready.size();
    }

    long readyBodyBytes() {
        return readyBodyBytes;
    }

    int delayedCount() {
        return delayed.size();
    }

    /** When the next message is due or expired; {@link MessageTerms#NEVER} if none will be. */
    long nextChangeMillis() {
        return Math.min(
                delayed.isEmpty() ? MessageTerms.NEVER : delayed.first().dueMillis,
                expiring.isEmpty() ? MessageTerms.NEVER : expiring.first().expiresMillis + 1);
    }

    private void addReady(StoredMessage message) {
        ready.put(message.id, message);
        readyBodyBytes += message.bodyBytes;
        if (readyIds != null) readyIds.add(message.id);
        if (message.priority > 0) urgent.add(message);
    }

    private StoredMessage remove(StoredMessage message) {
        if (readyIds != null) readyIds.remove(message.id);
        if (ready.remove(message.id) == null) delayed.remove(message);
        else {
            readyBodyBytes -= message.bodyBytes;
            if (message.priority > 0) urgent.remove(message);
        }
        if (message.expiresMillis != MessageTerms.NEVER) expiring.remove(message);
        return message;
    }
}
