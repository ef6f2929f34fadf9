package akkord.persistence.journal.state;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The events and snapshots of one persistence id. Not thread-safe: {@link JournalState} guards it. */
public final class History {

    private static final byte[] NONE = {};

    private static final int EMPTY_BYTES = 320;
    private static final int ARRAY_BYTES = 28;
    /** An actor that has a history also has an entry in a directory. */
    private static final int LISTING_BYTES = 400;

    private long highest;
    private String lastWriter = "";
    private long lastFrom;
    private final ArrayList<byte[]> events = new ArrayList<>(1);
    private long eventBytes;
    private final TreeMap<Long, StoredSnapshot> snapshots = new TreeMap<>();

    /** @param highest the highest sequence number that a forgotten id may have used */
    History(long highest) {
        this.highest = highest;
    }

    /** {@code bytes} is Akka's serialized snapshot. */
    public record StoredSnapshot(long sequenceNr, long timestampMillis, byte[] bytes) {}

    /** One stored event and its number. */
    public record StoredEvent(long sequenceNr, byte[] bytes) {}

    long highest() {
        return highest;
    }

    long heapBytes() {
        long bytes = (isEmpty() ? EMPTY_BYTES : EMPTY_BYTES + LISTING_BYTES)
                + eventBytes
                + (long) ARRAY_BYTES * events.size();
        for (StoredSnapshot snapshot : snapshots.values()) bytes += 4 * ARRAY_BYTES + snapshot.bytes().length;
        return bytes;
    }

    long eventBytes() {
        return eventBytes;
    }

    /** The newest snapshot's bytes, as stored under this id. */
    byte[] snapshotBytes() {
        return snapshots.isEmpty() ? NONE : snapshots.lastEntry().getValue().bytes();
    }

    /** Whether nothing was ever written under this id. */
    boolean isBlank() {
        return highest == 0 && isEmpty();
    }

    /** Whether no event and no usable snapshot is left. */
    boolean isEmpty() {
        return events.isEmpty() && snapshots.values().stream().allMatch(snapshot -> isObsolete(snapshot.sequenceNr()));
    }

    /**
     * Whether a snapshot is obsolete because events after it were deleted. That happens only after a later snapshot or
     * when the whole history is deleted. An actor must not recover from such a snapshot, which remains if its node
     * crashed before deleting it or if it was saved late.
     */
    private boolean isObsolete(long snapshot) {
        // parts of snapshots have no events
        boolean hadEvents = lastFrom > 0;
        return hadEvents && snapshot < firstStored() - 1;
    }

    /**
     * Whether events that a replay from {@code from} needs were deleted, because a newer snapshot replaced them after
     * the actor loaded its own or found none. False for a replay from the start of a history that was deleted
     * completely.
     */
    boolean lacks(long from) {
        return isObsolete(from - 1)
                && (from > 1 || snapshots.values().stream().anyMatch(snapshot -> !isObsolete(snapshot.sequenceNr())));
    }

    Outcome write(Operation.Write write) {
        long last = write.from() + write.events().size() - 1;
        if (isRepeat(write, last)) return new Outcome(true, highest);
        if (write.from() != highest + 1) return new Outcome(false, highest);
        events.addAll(write.events());
        eventBytes += bytes(write.events());
        highest = last;
        lastWriter = write.writer();
        lastFrom = write.from();
        return new Outcome(true, highest);
    }

    /** Raft may apply a write again after its retry cache forgot it: same writer, same numbers, nothing since. */
    private boolean isRepeat(Operation.Write write, long last) {
        return last == highest && write.from() == lastFrom && write.writer().equals(lastWriter);
    }

    void deleteEvents(long to) {
        long first = firstStored();
        int count = (int) Math.max(0, Math.min(to, highest) - first + 1);
        eventBytes -= bytes(events.subList(0, count));
        events.subList(0, count).clear();
        events.trimToSize();
    }

    private static long bytes(List<byte[]> some) {
        long sum = 0;
        for (byte[] event : some) sum += event.length;
        return sum;
    }

    private long firstStored() {
        return highest - events.size() + 1;
    }

    List<StoredEvent> events(long from, long to, int countMax) {
        List<StoredEvent> found = new ArrayList<>();
        long first = firstStored();
        long last = Math.min(to, highest);
        for (long nr = Math.max(from, first); nr <= last && found.size() < countMax; nr++) {
            byte[] bytes = events.get((int) (nr - first));
            if (bytes.length > 0) found.add(new StoredEvent(nr, bytes));
        }
        return found;
    }

    void saveSnapshot(Operation.SaveSnapshot save) {
        snapshots.put(save.sequenceNr(), new StoredSnapshot(save.sequenceNr(), save.timestampMillis(), save.bytes()));
    }

    void deleteSnapshots(SnapshotRange range) {
        snapshots.values().removeIf(s -> range.holds(s.sequenceNr(), s.timestampMillis()));
    }

    @Nullable
    StoredSnapshot newestSnapshot(SnapshotRange range) {
        for (Map.Entry<Long, StoredSnapshot> entry : snapshots.descendingMap().entrySet()) {
            StoredSnapshot snapshot = entry.getValue();
            if (range.holds(snapshot.sequenceNr(), snapshot.timestampMillis()) && !isObsolete(snapshot.sequenceNr()))
                return snapshot;
        }
        return null;
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(highest);
        FieldEncoding.writeText(out, lastWriter);
        out.writeLong(lastFrom);
        FieldEncoding.writeAll(out, events);
        out.writeInt(snapshots.size());
        for (StoredSnapshot snapshot : snapshots.values()) {
            out.writeLong(snapshot.sequenceNr());
            out.writeLong(snapshot.timestampMillis());
            FieldEncoding.writeBytes(out, snapshot.bytes());
        }
    }

    static History readFrom(DataInputStream in) throws IOException {
        History history = new History(in.readLong());
        history.lastWriter = FieldEncoding.readText(in);
        history.lastFrom = in.readLong();
        history.events.addAll(FieldEncoding.readAll(in));
        history.eventBytes = bytes(history.events);
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            StoredSnapshot snapshot = new StoredSnapshot(in.readLong(), in.readLong(), FieldEncoding.readBytes(in));
            history.snapshots.put(snapshot.sequenceNr(), snapshot);
        }
        return history;
    }
}
