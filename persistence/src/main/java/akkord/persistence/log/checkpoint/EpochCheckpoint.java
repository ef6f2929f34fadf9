package akkord.persistence.log.checkpoint;

import akkord.persistence.log.file.CheckedText;
import akkord.persistence.log.file.Force;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The start offset of each leader epoch in a log, stored in {@code leader-epoch-checkpoint}. Kept in memory and written
 * before the recovery point advances, so the file is correct below that point, and recovery reads later epochs from the
 * batches. An append in a new epoch does not wait for the file. Only the owner changes it; any thread may call {@link
 * #endOffset}.
 */
public final class EpochCheckpoint {

    public static final String FILE = "leader-epoch-checkpoint";

    private final Path folder;
    private final Force force;
    private final ConcurrentNavigableMap<Integer, Long> starts;
    private volatile boolean changed;

    private EpochCheckpoint(Path folder, Force force, ConcurrentNavigableMap<Integer, Long> starts) {
        this.folder = folder;
        this.force = force;
        this.starts = starts;
    }

    public static EpochCheckpoint empty(Path folder, Force force) {
        return new EpochCheckpoint(folder, force, new ConcurrentSkipListMap<>());
    }

    /** Null when the file is missing or damaged. */
    public static @Nullable EpochCheckpoint read(Path folder, Force force) throws IOException {
        List<String> lines = CheckedText.read(folder.resolve(FILE)).lines();
        if (lines == null) return null;
        ConcurrentNavigableMap<Integer, Long> starts = new ConcurrentSkipListMap<>();
        for (String line : lines) {
            String[] fields = line.split(" ");
            starts.put(Integer.parseInt(fields[0]), Long.parseLong(fields[1]));
        }
        return new EpochCheckpoint(folder, force, starts);
    }

    public int latestEpoch() {
        Map.Entry<Integer, Long> last = starts.lastEntry();
        return last == null ? -1 : last.getKey();
    }

    /** The first offset of the latest epoch; -1 if there is none. */
    public long latestEpochStart() {
        Map.Entry<Integer, Long> last = starts.lastEntry();
        return last == null ? -1 : last.getValue();
    }

    /**
     * Records that the batch at {@code offset} was written in {@code epoch}. Returns whether that starts a new epoch.
     */
    public boolean note(int epoch, long offset) {
        if (epoch <= latestEpoch()) return false;
        starts.put(epoch, offset);
        changed = true;
        return true;
    }

    /** Takes back what {@link #note} has just added. */
    public void forget(int epoch) {
        starts.remove(epoch);
        changed = true;
    }

    /** In which epoch the record at {@code offset} was written; -1 if that is not known. */
    public int epochAt(long offset) {
        int epoch = -1;
        for (Map.Entry<Integer, Long> start : starts.entrySet()) {
            if (start.getValue() > offset) break;
            epoch = start.getKey();
        }
        return epoch;
    }

    /** Where the largest epoch up to {@code epoch} ends. */
    public EpochEnd endOffset(int epoch, long logEndOffset) {
        if (epoch < 0 || epoch > latestEpoch()) return EpochEnd.UNKNOWN;
        if (epoch == latestEpoch()) return new EpochEnd(epoch, logEndOffset);
        Map.Entry<Integer, Long> at = starts.floorEntry(epoch);
        Map.Entry<Integer, Long> next = starts.higherEntry(epoch);
        if (at == null || next == null) return EpochEnd.UNKNOWN;
        return new EpochEnd(at.getKey(), next.getValue());
    }

    /** Forgets epochs that begin at {@code offset} or behind. */
    public void truncateFrom(long offset) {
        if (starts.values().removeIf(start -> start >= offset)) changed = true;
    }

    /** Removes all epochs and writes the file. */
    public void clear() throws IOException {
        starts.clear();
        write();
    }

    /** Removes the epochs that end before {@code logStartOffset}, and moves the first epoch's start up to it. */
    public void truncateBefore(long logStartOffset) {
        while (starts.size() > 1) {
            Map.Entry<Integer, Long> second = starts.higherEntry(starts.firstKey());
            if (second == null || second.getValue() > logStartOffset) break;
            starts.pollFirstEntry();
            changed = true;
        }
        if (!starts.isEmpty() && starts.firstEntry().getValue() < logStartOffset) {
            starts.put(starts.firstKey(), logStartOffset);
            changed = true;
        }
    }

    /** Makes all earlier changes durable. */
    public void writeIfChanged() throws IOException {
        if (changed) write();
    }

    public void write() throws IOException {
        // Cleared first, since the owner may add an epoch during the write.
        changed = false;
        List<String> lines = new ArrayList<>(starts.size());
        starts.forEach((epoch, start) -> lines.add(epoch + " " + start));
        try {
            CheckedText.write(folder.resolve(FILE), lines, force);
        } catch (IOException failed) {
            changed = true;
            throw failed;
        }
    }
}
