package akkord.persistence.log.checkpoint;

import akkord.persistence.log.file.CheckedText;
import akkord.persistence.log.file.Force;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The high watermarks of a folder's logs, by {@code LogFiles.noteName}, in one file that is replaced atomically. A
 * stale, lower value is safe, so the file is written only on request. If it is lost, a new leader just has to establish
 * the high watermark again.
 */
public final class HighWatermarks {

    static final String FILE = "high-watermarks";

    private final Path file;
    private final Force force;
    private final Map<String, Long> offsets = new ConcurrentHashMap<>();
    private volatile boolean changed;
    private boolean closed;

    private HighWatermarks(Path file, Force force) {
        this.file = file;
        this.force = force;
    }

    public static HighWatermarks open(Path logsFolder, Force force) throws IOException {
        HighWatermarks read = new HighWatermarks(logsFolder.resolve(FILE), force);
        List<String> lines = CheckedText.read(read.file).lines();
        if (lines == null) return read;
        for (String line : lines) {
            int space = line.lastIndexOf(' ');
            if (space > 0) read.offsets.put(line.substring(0, space), Long.parseLong(line.substring(space + 1)));
        }
        return read;
    }

    /** The log's high watermark; 0 if none is stored. */
    public long of(String logName) {
        return offsets.getOrDefault(logName, 0L);
    }

    public void put(String logName, long offset) {
        Long before = offsets.put(logName, offset);
        if (before == null || before != offset) changed = true;
    }

    /** Removes the entry of a deleted log. */
    public void remove(String logName) {
        if (offsets.remove(logName) != null) changed = true;
    }

    /** Removes the entries of deleted logs. */
    public void removeIf(Predicate<String> isGone) {
        if (offsets.keySet().removeIf(isGone)) changed = true;
    }

    /** Stops all writes, since another process may open the folder next. */
    public synchronized void close() {
        closed = true;
    }

    /** Writes the file if anything in it is new. */
    public synchronized void write() throws IOException {
        if (!changed || closed) return;
        changed = false;
        List<String> lines = new ArrayList<>(offsets.size());
        new TreeMap<>(offsets).forEach((name, offset) -> lines.add(name + " " + offset));
        try {
            CheckedText.write(file, lines, force);
        } catch (IOException failed) {
            changed = true;
            throw failed;
        }
    }
}
