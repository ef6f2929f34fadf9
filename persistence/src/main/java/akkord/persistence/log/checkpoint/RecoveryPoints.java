package akkord.persistence.log.checkpoint;

import akkord.persistence.log.file.CheckedText;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The recovery points of a folder's logs, by {@link LogFiles#noteName}, in one file that is replaced atomically. A log
 * without an entry was created after the last write, so none of it need be durable. If the file is lost or damaged, the
 * points of the existing logs are unknown: each log is scanned from its start, only a torn tail of its last segment may
 * be truncated, and the file lists the partition without a point until it has a new one.
 */
public final class RecoveryPoints {

    public static final String FILE = "recovery-points";

    private final Path file;
    private final Force force;
    private final Map<String, RecoveryPoint> points = new ConcurrentHashMap<>();
    /** The partitions whose recovery points were lost. */
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();

    private boolean changed;
    /** Logs that have no line in the file yet. */
    private final Set<String> newNames = new HashSet<>();

    private boolean closed;

    private RecoveryPoints(Path file, Force force) {
        this.file = file;
        this.force = force;
    }

    public static RecoveryPoints open(Path logsFolder, Force force) throws IOException {
        Path file = logsFolder.resolve(FILE);
        RecoveryPoints points = new RecoveryPoints(file, force);
        CheckedText.Content content = CheckedText.read(file);
        List<String> lines = content.lines();
        if (lines != null) lines.forEach(points::parse);
        else points.lost(logsFolder, content.present());
        return points;
    }

    private void lost(Path logsFolder, boolean present) throws IOException {
        unknown.addAll(LogFiles.partitionFolders(logsFolder));
        changed = true;
        if (unknown.isEmpty()) write();
        else
            LogFiles.LOG.warn(
                    "{} is {}: every log is read from its start to its end", file, present ? "damaged" : "missing");
    }

    private void parse(String line) {
        String[] fields = line.split(" ");
        // An entry without a topic id may belong to an earlier topic with that name.
        if (!fields[0].contains(LogFiles.NOTE_SEPARATOR)) unknown.add(fields[0]);
        else
            points.put(
                    fields[0],
                    new RecoveryPoint(
                            Long.parseLong(fields[1]),
                            Long.parseLong(fields[2]),
                            Long.parseLong(fields[3]),
                            Integer.parseInt(fields[4])));
    }

    public boolean has(String logName) {
        return points.containsKey(logName);
    }

    /** The log's recovery point; null if it was lost. */
    @Nullable
    public RecoveryPoint of(String logName) {
        RecoveryPoint point = points.get(logName);
        if (point != null) return point;
        return unknown.contains(LogFiles.partitionOf(logName)) ? null : RecoveryPoint.NOTHING_FORCED;
    }

    /**
     * Like {@link #of}, for a log that is about to be opened. A checkpoint adds the log here before it writes the log's
     * epoch file, so a log with an epoch file but no entry is not new: it has lost its recovery point.
     */
    public synchronized @Nullable RecoveryPoint opening(String logName, Path folder) {
        RecoveryPoint point = of(logName);
        if (point == null || points.containsKey(logName)) return point;
        if (Files.exists(folder.resolve(EpochCheckpoint.FILE))) {
            unknown.add(LogFiles.partitionOf(logName));
            changed = true;
            return null;
        }
        put(logName, point);
        return point;
    }

    public synchronized void put(String logName, RecoveryPoint point) {
        RecoveryPoint former = points.put(logName, point);
        if (former == null) newNames.add(logName);
        if (unknown.remove(LogFiles.partitionOf(logName)) || !point.equals(former)) changed = true;
    }

    /** Durably lowers the recovery point, before the log is truncated to {@code end}. */
    public void lowerTo(String logName, RecoveryPoint end) throws IOException {
        RecoveryPoint point = of(logName);
        if (point == null || point.offset() <= end.offset()) return;
        long start = Math.min(point.logStartOffset(), end.offset());
        put(logName, end.withStart(start));
        write();
    }

    /** Stored by the next {@link #write}, so a crash may lose a log start that is inside a segment. */
    public synchronized void moveStart(String logName, long start) {
        RecoveryPoint point = points.get(logName);
        if (point != null) put(logName, point.withStart(start));
    }

    /** Removes the entry of a deleted log. */
    public synchronized void remove(String logName) {
        boolean noted = points.remove(logName) != null;
        newNames.remove(logName);
        if (unknown.remove(LogFiles.partitionOf(logName)) || noted) changed = true;
    }

    /** Removes the entries of deleted logs. */
    public synchronized void removeIf(Predicate<String> isGone) {
        boolean noted = points.keySet().removeIf(isGone);
        newNames.removeIf(isGone);
        if (unknown.removeIf(partition -> isGone.test(partition + LogFiles.NOTE_SEPARATOR)) || noted) changed = true;
    }

    /**
     * Writes the file if it has no entry for this log yet. The write also covers all other logs opened before the call.
     */
    public synchronized void writeName(String logName) throws IOException {
        if (newNames.contains(logName)) write();
    }

    /** Stops all writes, since another process may open the folder next. */
    public synchronized void close() {
        closed = true;
    }

    /** Writes the file if anything in it is new. */
    public synchronized void write() throws IOException {
        if (!changed || closed) return;
        List<String> lines = new ArrayList<>(points.size() + unknown.size());
        lines.addAll(unknown);
        points.forEach((name, p) -> lines.add(
                name + " " + p.logStartOffset() + " " + p.offset() + " " + p.segmentBase() + " " + p.position()));
        CheckedText.write(file, lines, force);
        changed = false;
        newNames.clear();
    }
}
