package akkord.persistence.log;

import akkord.persistence.log.checkpoint.TopicIdFile;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.removal.DamagedLogs;
import akkord.persistence.log.removal.DeletedLogs;
import akkord.persistence.log.removal.StrayLog;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The logs in one of a node's folders: opens them, checkpoints them together, and deletes those that are not open. What the logs
 * share is in {@link LogResources}. Any thread.
 */
public final class LogEnvironment implements AutoCloseable {

    /** The name of the logs' folder in a data folder. */
    public static final String FOLDER = "log";

    private final LogResources resources;
    private final Set<PartitionLog> open = ConcurrentHashMap.newKeySet();
    private final Scrubber scrubber;

    /** The {@link LogFiles#noteName} of the last log opened for each partition. An entry stays when the log is closed. */
    private final Map<TopicPartition, String> noteNames = new ConcurrentHashMap<>();

    /** Logs whose opening has not succeeded, so that they may not be recovered. */
    private final Set<TopicPartition> unopened = ConcurrentHashMap.newKeySet();

    /** These logs stay closed until the node restarts. They would look intact, because the page cache has what the disk lacks. */
    private final Map<TopicPartition, IOException> flushFailures = new ConcurrentHashMap<>();

    /** Once set, no file is touched: another process may have locked the folder. Guarded by {@link #noteNames}. */
    private boolean closed;

    private final PartitionLog.Registry registry = new PartitionLog.Registry() {
        @Override
        public void closed(PartitionLog log) {
            open.remove(log);
        }

        @Override
        public void deleteFiles(TopicPartition partition) throws IOException {
            LogEnvironment.this.deleteFiles(partition);
        }
    };

    private LogEnvironment(LogResources resources) {
        this.resources = resources;
        this.scrubber = new Scrubber(resources.folder(), resources.force(), open, resources.clock());
    }

    /** Opens or creates {@code <dataFolder>/log}. No log is opened yet. */
    public static LogEnvironment open(
            Path dataFolder, LogBounds bounds, BatchTimes batchTimes, Clock clock, PageCache pageCache)
            throws IOException {
        return open(dataFolder, bounds, batchTimes, clock, Force.DISK, pageCache);
    }

    /** The same with another implementation of {@code fsync}. Assumes that the page cache may have been lost. */
    public static LogEnvironment open(
            Path dataFolder, LogBounds bounds, BatchTimes batchTimes, Clock clock, Force force) throws IOException {
        return open(dataFolder, bounds, batchTimes, clock, force, PageCache.MAY_BE_LOST);
    }

    private static LogEnvironment open(
            Path dataFolder, LogBounds bounds, BatchTimes batchTimes, Clock clock, Force force, PageCache pageCache)
            throws IOException {
        Path folder = Files.createDirectories(dataFolder.resolve(FOLDER));
        // An earlier process may have died before the directory entries that it made were durable.
        force.folder(dataFolder);
        force.folder(folder);
        return new LogEnvironment(LogResources.open(folder, bounds, batchTimes, clock, force, pageCache));
    }

    /** Has a folder for each log. */
    public Path folder() {
        return resources.folder();
    }

    public Force force() {
        return resources.force();
    }

    public DamagedLogs damagedLogs() {
        return resources.damagedLogs();
    }

    LogResources resources() {
        return resources;
    }

    /** From now on small appends are flushed through a write-ahead log, which earlier releases would not replay. */
    public void enableWriteAheadLog() throws IOException {
        resources.writeAhead().enable();
    }

    // Opening

    /**
     * Creates a log, or recovers it from its files.
     *
     * @throws akkord.protocol.partition.DamagedLogException if bytes that had been flushed are missing or wrong, or the folder holds
     *     another topic's records
     */
    public PartitionLog openLog(TopicPartition partition, TopicId topicId, TopicSettings settings) throws IOException {
        IOException why = flushFailures.get(partition);
        if (why != null) throw new IOException("a flush of its folder failed: restart the node", why);
        String noteName = LogFiles.noteName(partition, topicId);
        synchronized (noteNames) {
            if (closed) throw new IOException("the node is stopping");
            // From here on the log's folder is not deleted as a stray.
            noteNames.put(partition, noteName);
        }
        unopened.add(partition);
        PartitionLog log = new PartitionLog(resources, registry, partition, topicId, settings);
        unopened.remove(partition);
        open.add(log);
        log.flushFailure().thenAccept(failed -> flushFailures.put(partition, failed));
        return log;
    }

    /** Whether that log is in this folder, or has a recovery point here. A log of an earlier topic of that name does not count. */
    public boolean holds(TopicPartition partition, TopicId topicId) throws IOException {
        if (resources.recoveryPoints().has(LogFiles.noteName(partition, topicId))) return true;
        Path log = LogFiles.folder(folder(), partition);
        if (!Files.exists(log)) return false;
        TopicId found = TopicIdFile.read(log);
        return found == null || found.equals(topicId);
    }

    /** The number of logs that were opened and not deleted since. */
    public int logs() {
        return noteNames.size();
    }

    /** Whether every requested log could be opened, and so is recovered. */
    public boolean isRecovered() {
        return unopened.isEmpty();
    }

    List<PartitionLog> openLogs() {
        return List.copyOf(open);
    }

    // Deleting

    /** Deletes the files of a log that is not open, if there are any. After {@link #close} it leaves that to the next start. */
    public void deleteFiles(TopicPartition partition) throws IOException {
        synchronized (noteNames) {
            if (closed) return;
        }
        resources.deletedLogs().delete(partition);
        damagedLogs().dropAll(partition);
        forget(partition);
    }

    /** Deletes the copy that a move has left of a log that is open in another folder. False if the log here is not such a copy. */
    public boolean deleteCopy(TopicPartition partition, TopicId topicId) throws IOException {
        Path log = LogFiles.folder(folder(), partition);
        if (!Files.exists(log) || !topicId.equals(TopicIdFile.read(log))) return true;
        if (!LogCopy.isMarked(log)) return false;
        resources.deletedLogs().delete(partition);
        forget(partition);
        return true;
    }

    /** Renames a log that is not open, for {@link DeletedLogs#empty} or the next start to delete. Returns its new path. */
    Path putAway(TopicPartition partition, TopicId topicId) throws IOException {
        Path away = resources.deletedLogs().putAway(partition, topicId);
        forget(partition);
        return away;
    }

    /** Forgets a log whose files are gone. The partition's next log may be created in another folder. */
    public void forget(TopicPartition partition) {
        noteNames.remove(partition);
        unopened.remove(partition);
        flushFailures.remove(partition);
    }

    /** The logs in this folder that were not opened: their partition has moved to other nodes, or their topic was deleted. */
    public List<StrayLog> strays() throws IOException {
        List<StrayLog> strays = new ArrayList<>();
        Set<String> requested = requestedFolders();
        for (String name : LogFiles.folders(folder(), StrayLog.FOLDER)) {
            if (requested.contains(name)) continue;
            StrayLog log = StrayLog.in(folder().resolve(name));
            if (log.setAside() || !noteNames.containsKey(log.partition())) strays.add(log);
        }
        return strays;
    }

    private Set<String> requestedFolders() {
        return noteNames.keySet().stream().map(TopicPartition::toString).collect(Collectors.toSet());
    }

    /** Deletes a stray log, unless it has been opened meanwhile or has no topic id. */
    public void delete(StrayLog stray) throws IOException {
        TopicId topic = stray.topic();
        if (topic == null) return;
        DeletedLogs deletedLogs = resources.deletedLogs();
        synchronized (noteNames) {
            if (closed) return;
            if (stray.folder().toString().endsWith(DamagedLogs.SUFFIX))
                damagedLogs().drop(stray.folder());
            else if (stray.setAside()) deletedLogs.deleteSetAside(stray.folder(), stray.partition(), topic);
            else if (!noteNames.containsKey(stray.partition())) deletedLogs.delete(stray.partition());
        }
    }

    /**
     * Removes the recovery points and high watermarks of logs that are neither here nor requested. An older version could leave
     * them behind, and a new log of that partition would then look damaged. Call it once all logs of the node are open.
     */
    public void forgetAbsent() {
        synchronized (noteNames) {
            Set<String> requested = requestedFolders();
            Predicate<String> isAbsent = note -> !requested.contains(LogFiles.partitionOf(note))
                    && !Files.exists(folder().resolve(LogFiles.partitionOf(note)));
            resources.recoveryPoints().removeIf(isAbsent);
            resources.highWatermarks().removeIf(isAbsent);
        }
    }

    // High watermarks

    /** The stored high watermark of the partition's last opened log; 0 if there is none. It may be lower than the true one. */
    public long highWatermark(TopicPartition partition) {
        String noteName = noteNames.get(partition);
        return noteName == null ? 0 : resources.highWatermarks().of(noteName);
    }

    /** The next {@link #writeHighWatermarks} or {@link #close} stores it. */
    public void noteHighWatermark(TopicPartition partition, long offset) {
        String noteName = noteNames.get(partition);
        if (noteName != null) resources.highWatermarks().put(noteName, offset);
    }

    public void writeHighWatermarks() throws IOException {
        resources.highWatermarks().write();
    }

    // All open logs

    /** Starts the background check of all logs for damage, which repeats until {@link #close}. */
    public void scrub(ScrubSettings settings, DamageListener findings) {
        scrubber.start(settings, findings);
    }

    /** The compaction of each open log of a compacted topic or a long queue. */
    public List<LogCompaction> compacted() {
        return open.stream()
                .filter(log -> log.settings().cleanupPolicy().compacts()
                        || log.compaction().isLongQueue())
                .map(PartitionLog::compaction)
                .toList();
    }

    /** Forces every log that has new records, and stores the recovery points. */
    public void checkpoint() throws IOException {
        forEachOpen(PartitionLog::checkpoint);
        // Shortens the replay after a crash.
        resources.writeAhead().drain();
        resources.deletedLogs().forget();
    }

    /** Forces all open logs, with what an earlier process wrote to them. False if a requested log is not open. */
    public boolean forceAll() throws IOException {
        Set<TopicPartition> forced = new HashSet<>();
        forEachOpen(log -> {
            log.force();
            forced.add(log.partition());
        });
        return forced.containsAll(noteNames.keySet());
    }

    @FunctionalInterface
    private interface Step {
        void run(PartitionLog log) throws IOException;
    }

    /** Runs the step for every log even if it fails for some, stores the recovery points, and then throws the first failure. */
    private void forEachOpen(Step step) throws IOException {
        IOException failure = null;
        // Logs that open meanwhile are left out: each would have the file of recovery points rewritten.
        for (PartitionLog log : openLogs()) {
            try {
                step.run(log);
            } catch (IOException failed) {
                if (failure == null) failure = failed;
                else failure.addSuppressed(failed);
            }
        }
        resources.recoveryPoints().write();
        if (failure != null) throw failure;
    }

    /**
     * Closes every open log with a checkpoint, so that the next start has nothing to recover.
     *
     * @throws IOException if some records are not on the disk, perhaps because of an earlier failed flush
     */
    @Override
    public void close() throws IOException {
        scrubber.close();
        try {
            forEachOpen(PartitionLog::close);
            writeHighWatermarks();
            resources.deletedLogs().forget();
            if (!flushFailures.isEmpty())
                throw new IOException("of " + flushFailures.keySet()
                        + " not all that was written is on the disk: a flush has failed");
        } finally {
            synchronized (noteNames) {
                closed = true;
            }
            resources.close();
        }
    }
}
