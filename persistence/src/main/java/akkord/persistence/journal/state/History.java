package akkord.persistence.journal.state;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What is kept of one persistence id. Not safe for several threads: {@link JournalState} guards it. */
public final class History {

    private static final byte[] NONE = {};

    private long highest;
    private String lastWriter = "";
    private long lastFrom;
    private final ArrayList<byte[]> events = new ArrayList<>(1);
    private long eventBytes;
    private final TreeMap<Long, StoredSnapshot> snapshots = new TreeMap<>();

    /** @param highest sequence number that may have been used before, by an id that is forgotten */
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

    long eventBytes() {
        return eventBytes;
    }

    /** Of the newest one, as it is stored under this id. */
    byte[] snapshotBytes() {
        return snapshots.isEmpty() ? NONE : snapshots.lastEntry().getValue().bytes();
    }

    /** Whether nothing was ever written under this id. */
    boolean isBlank() {
        return highest == 0 && isEmpty();
    }

    /** Whether all that counts was deleted but the highest sequence number. */
    boolean isEmpty() {
        return events.isEmpty() && snapshots.values().stream().allMatch(snapshot -> isOver(snapshot.sequenceNr()));
    }

    /**
     * Events that came after a snapshot are deleted only when a later one is there, or with all that there was. So nobody goes on from
     * a snapshot that was to be deleted next, when its node ended, or that came late.
     */
    private boolean isOver(long snapshot) {
        // parts of snapshots have no events
        boolean hadEvents = lastFrom > 0;
        return hadEvents && snapshot < firstStored() - 1;
    }

    /**
     * Whether events from that number on were deleted that whoever replays them needs: another snapshot has replaced them since it
     * read its own, or found none. Nobody needs those of one that has ended.
     */
    boolean lacks(long from) {
        return isOver(from - 1)
                && (from > 1 || snapshots.values().stream().anyMatch(snapshot -> !isOver(snapshot.sequenceNr())));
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
            if (range.holds(snapshot.sequenceNr(), snapshot.timestampMillis()) && !isOver(snapshot.sequenceNr()))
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
