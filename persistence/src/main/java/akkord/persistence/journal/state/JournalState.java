package akkord.persistence.journal.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The journal's contents, by persistence id, in memory. Raft's applier thread changes it and many threads read it,
 * under one briefly held lock. Events are returned without copying and must not be modified.
 *
 * <p>An id whose events and snapshots were all deleted is forgotten after a while. Only one number is kept for all
 * forgotten ids, higher than any of their sequence numbers, and an unknown id continues from it. So a returning id
 * never reuses a sequence number, and a stale writer is rejected because its number is lower.
 */
public final class JournalState {

    private final Map<String, History> histories = new HashMap<>();
    private long forgottenTo;

    /** The estimated heap of the histories, by the type of their actors. Read without the lock. */
    private final Map<String, Long> heapBytes = new ConcurrentHashMap<>();

    public synchronized Outcome apply(Operation operation) {
        String id = operation.persistenceId();
        long before = heapBytesOf(id);
        Outcome outcome = change(operation);
        count(id, heapBytesOf(id) - before);
        return outcome;
    }

    /** The estimated heap of all events and snapshots whose persistence ids begin with {@code type|}. */
    public long heapBytes(String type) {
        return heapBytes.getOrDefault(type, 0L);
    }

    private long heapBytesOf(String persistenceId) {
        History history = histories.get(persistenceId);
        return history == null ? 0 : history.heapBytes() + 2L * persistenceId.length();
    }

    private void count(String persistenceId, long bytes) {
        String owner = SnapshotParts.owner(persistenceId);
        int typeEnd = owner.indexOf('|');
        if (typeEnd > 0) heapBytes.merge(owner.substring(0, typeEnd), bytes, Long::sum);
    }

    private Outcome change(Operation operation) {
        if (operation instanceof Operation.Write write) return write(write);
        if (operation instanceof Operation.SaveSnapshot save) {
            histories
                    .computeIfAbsent(save.persistenceId(), id -> new History(forgottenTo))
                    .saveSnapshot(save);
            return done(save.persistenceId());
        }
        if (operation instanceof Operation.DeleteEvents delete) {
            History history = histories.get(delete.persistenceId());
            if (history != null) history.deleteEvents(delete.to());
            return done(delete.persistenceId());
        }
        if (operation instanceof Operation.DeleteSnapshots delete) {
            History history = histories.get(delete.persistenceId());
            if (history != null) history.deleteSnapshots(delete.range());
            return done(delete.persistenceId());
        }
        return forget((Operation.Forget) operation);
    }

    private Outcome write(Operation.Write write) {
        History known = histories.get(write.persistenceId());
        History history = known == null ? new History(forgottenTo) : known;
        Outcome outcome = history.write(write);
        if (known == null && outcome.accepted() && !history.isBlank()) histories.put(write.persistenceId(), history);
        return outcome;
    }

    private Outcome forget(Operation.Forget forget) {
        History history = histories.get(forget.persistenceId());
        if (history != null && history.isEmpty() && history.highest() == forget.highestSequenceNr()) {
            histories.remove(forget.persistenceId());
            forgottenTo = Math.max(forgottenTo, history.highest() + 1);
        }
        return done(forget.persistenceId());
    }

    /**
     * Drops a history that was never written to, as loading a snapshot does, so that all nodes agree on the known ids.
     */
    private Outcome done(String persistenceId) {
        History history = histories.get(persistenceId);
        if (history != null && history.isBlank()) histories.remove(persistenceId);
        return new Outcome(true, highestSequenceNr(persistenceId));
    }

    /** If true, only versions that know {@link Operation.Forget} can read the log or this state. */
    public synchronized boolean hasForgotten() {
        return forgottenTo > 0;
    }

    /** Whether the id has no events or snapshots, and a {@code highestSequenceNr} that was read for it comes from forgotten ids. */
    public synchronized boolean hasNoHistory(String persistenceId, long highestSequenceNr) {
        return forgottenTo >= highestSequenceNr && !histories.containsKey(persistenceId);
    }

    public synchronized long highestSequenceNr(String persistenceId) {
        History history = histories.get(persistenceId);
        return history == null ? forgottenTo : history.highest();
    }

    /** Whether the id's events are larger than {@code bytesMin} and than its newest snapshot. */
    public synchronized boolean eventsOutweighSnapshot(String persistenceId, long bytesMin) {
        History history = histories.get(persistenceId);
        return history != null
                && history.eventBytes() > bytesMin
                && history.eventBytes() > snapshotBytes(persistenceId, history);
    }

    private long snapshotBytes(String persistenceId, History history) {
        byte[] stored = history.snapshotBytes();
        long sum = stored.length;
        for (int number = 0; number < SnapshotParts.count(stored); number++) {
            History part = histories.get(SnapshotParts.id(persistenceId, number));
            if (part != null) sum += part.snapshotBytes().length;
        }
        return sum;
    }

    /** See {@link History#lacks}. */
    public synchronized boolean lacks(String persistenceId, long from) {
        History history = histories.get(persistenceId);
        return history != null && history.lacks(from);
    }

    public synchronized List<History.StoredEvent> events(String persistenceId, long from, long to, int countMax) {
        History history = histories.get(persistenceId);
        return history == null ? List.of() : history.events(from, to, countMax);
    }

    public synchronized Optional<History.StoredSnapshot> newestSnapshot(String persistenceId, SnapshotRange range) {
        History history = histories.get(persistenceId);
        return history == null ? Optional.empty() : Optional.ofNullable(history.newestSnapshot(range));
    }

    /** The ids without events or usable snapshots, each with its highest sequence number. */
    public synchronized Map<String, Long> empty() {
        Map<String, Long> found = new HashMap<>();
        histories.forEach((id, history) -> {
            if (history.isEmpty()) found.put(id, history.highest());
        });
        return found;
    }

    /** The ids that have events or usable snapshots. */
    public synchronized Set<String> kept() {
        Set<String> found = new HashSet<>();
        histories.forEach((id, history) -> {
            if (!history.isEmpty()) found.add(id);
        });
        return found;
    }

    /** The history is encoded under this lock, for the applier may change it at any time. */
    public synchronized byte[] encoded(String persistenceId) {
        History history = histories.get(persistenceId);
        return StateFile.encodeOne(
                new StateFile.Contents(forgottenTo, history == null ? Map.of() : Map.of(persistenceId, history)));
    }

    public synchronized void replaceWith(StateFile.Contents loaded) {
        histories.clear();
        histories.putAll(loaded.histories());
        forgottenTo = loaded.forgottenTo();
        heapBytes.clear();
        for (String id : histories.keySet()) count(id, heapBytesOf(id));
    }

    /** Sorted by id, so that equal states give equal files. For the applier only: it shares the histories. */
    public synchronized StateFile.Contents contents() {
        return new StateFile.Contents(forgottenTo, new TreeMap<>(histories));
    }
}
