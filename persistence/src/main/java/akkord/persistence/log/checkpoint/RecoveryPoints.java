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
 * The recovery points of all logs of a node by {@link LogFiles#noteName}, in one file that is replaced whole. A log that is
 * not in it was made since it was last written, so nothing of it need be durable. When the file itself is lost or damaged
 * nothing is known of the logs that are there: each is scanned from its start, only a torn tail of a last segment is cut,
 * and the file names the partition, and no point, until the log has a new one.
 */
public final class RecoveryPoints {

    public static final String FILE = "recovery-points";

    private final Path file;
    private final Force force;
    private final Map<String, RecoveryPoint> points = new ConcurrentHashMap<>();
    /** Partitions of whose logs nothing is known. */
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
        // without the topic's id it might be of a former topic of that name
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

    /** Null when nothing is known of that log. */
    @Nullable
    public RecoveryPoint of(String logName) {
        RecoveryPoint point = points.get(logName);
        if (point != null) return point;
        return unknown.contains(LogFiles.partitionOf(logName)) ? null : RecoveryPoint.NOTHING_FORCED;
    }

    /**
     * The same, of a log that is about to be opened. A checkpoint names a log here before it notes epochs in its folder: one
     * that has such notes and is not named is not new, but has lost its point.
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

    /** Before a log is cut to {@code end}: returns when the file names nothing behind it. */
    public void lowerTo(String logName, RecoveryPoint end) throws IOException {
        RecoveryPoint point = of(logName);
        if (point == null || point.offset() <= end.offset()) return;
        long start = Math.min(point.logStartOffset(), end.offset());
        put(logName, end.withStart(start));
        write();
    }

    /** Written down by whoever writes next: a start inside a segment may be forgotten by a crash. */
    public synchronized void moveStart(String logName, long start) {
        RecoveryPoint point = points.get(logName);
        if (point != null) put(logName, point.withStart(start));
    }

    /** Of a log that is gone. */
    public synchronized void remove(String logName) {
        boolean noted = points.remove(logName) != null;
        newNames.remove(logName);
        if (unknown.remove(LogFiles.partitionOf(logName)) || noted) changed = true;
    }

    /** Of logs that are gone. */
    public synchronized void removeIf(Predicate<String> isGone) {
        boolean noted = points.keySet().removeIf(isGone);
        newNames.removeIf(isGone);
        if (unknown.removeIf(partition -> isGone.test(partition + LogFiles.NOTE_SEPARATOR)) || noted) changed = true;
    }

    /** Returns when the file has a line for this log; it gets one for every other, too, that was opened before the call. */
    public synchronized void writeName(String logName) throws IOException {
        if (newNames.contains(logName)) write();
    }

    /** From here on the file is that of whoever opens the folder next. */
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
