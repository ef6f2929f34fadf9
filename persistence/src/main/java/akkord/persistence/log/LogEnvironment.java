package akkord.persistence.log;

import akkord.persistence.log.checkpoint.HighWatermarks;
import akkord.persistence.log.checkpoint.RecoveryPoints;
import akkord.persistence.log.checkpoint.TopicIdFile;
import akkord.persistence.log.file.FileCache;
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

/** What all logs of a node share. Any thread. */
public final class LogEnvironment implements AutoCloseable {

    /** Under the data folder. */
    public static final String FOLDER = "log";

    private final Path folder;
    private final LogBounds bounds;
    private final FileCache files;
    private final Flusher flusher;
    private final RecoveryPoints recoveryPoints;
    private final HighWatermarks highWatermarks;
    private final DeletedLogs deletedLogs;
    private final DamagedLogs damagedLogs;
    private final BatchTimes batchTimes;
    private final Clock clock;
    private final Force force;
    private final PageCache pageCache;
    private final Set<PartitionLog> open = ConcurrentHashMap.newKeySet();

    /** Whose log was last opened, also when it is closed by now. */
    private final Map<TopicPartition, TopicId> topics = new ConcurrentHashMap<>();

    /** What a loss of power has left of them may still be there. */
    private final Set<TopicPartition> unopened = ConcurrentHashMap.newKeySet();

    /** The folder may be another's by now. Guarded by {@link #topics}. */
    private boolean closed;

    private final Scrubber scrubber;

    /** Opened again they would look well: the kernel shows what it could not write. Kept until the node restarts. */
    private final Map<TopicPartition, IOException> flushFailures = new ConcurrentHashMap<>();

    private LogEnvironment(
            Path folder,
            LogBounds bounds,
            FileCache files,
            Flusher flusher,
            RecoveryPoints recoveryPoints,
            HighWatermarks highWatermarks,
            DeletedLogs deletedLogs,
            DamagedLogs damagedLogs,
            BatchTimes batchTimes,
            Clock clock,
            Force force,
            PageCache pageCache) {
        this.folder = folder;
        this.bounds = bounds;
        this.files = files;
        this.flusher = flusher;
        this.recoveryPoints = recoveryPoints;
        this.highWatermarks = highWatermarks;
        this.deletedLogs = deletedLogs;
        this.damagedLogs = damagedLogs;
        this.batchTimes = batchTimes;
        this.clock = clock;
        this.force = force;
        this.pageCache = pageCache;
        this.scrubber = new Scrubber(folder, force, open, clock);
    }

    /** Opens {@code <dataFolder>/log}, making it if need be. No log is opened yet. */
    public static LogEnvironment open(
            Path dataFolder, LogBounds bounds, BatchTimes batchTimes, Clock clock, PageCache pageCache)
            throws IOException {
        return open(dataFolder, bounds, batchTimes, clock, Force.DISK, pageCache);
    }

    /** The same, with another way to the disk, of which nothing is known. */
    public static LogEnvironment open(
            Path dataFolder, LogBounds bounds, BatchTimes batchTimes, Clock clock, Force force) throws IOException {
        return open(dataFolder, bounds, batchTimes, clock, force, PageCache.MAY_BE_LOST);
    }

    private static LogEnvironment open(
            Path dataFolder, LogBounds bounds, BatchTimes batchTimes, Clock clock, Force force, PageCache pageCache)
            throws IOException {
        Path folder = Files.createDirectories(dataFolder.resolve(FOLDER));
        // Whoever made this folder, or one in it, may have died before the name was durable.
        force.folder(dataFolder);
        force.folder(folder);
        RecoveryPoints recoveryPoints = RecoveryPoints.open(folder, force);
        HighWatermarks highWatermarks = HighWatermarks.open(folder, force);
        DeletedLogs deletedLogs = new DeletedLogs(folder, recoveryPoints, highWatermarks);
        deletedLogs.finish();
        LogCopy.removeUnfinished(folder);
        return new LogEnvironment(
                folder,
                bounds,
                new FileCache(bounds.openFilesMax()),
                new Flusher(),
                recoveryPoints,
                highWatermarks,
                deletedLogs,
                DamagedLogs.open(folder, recoveryPoints, highWatermarks, force),
                batchTimes,
                clock,
                force,
                pageCache);
    }

    /**
     * Opens or makes a log, recovering what a crash has left.
     *
     * @throws akkord.protocol.partition.DamagedLogException bytes that were durable once are missing or wrong, or
     *     the folder holds another topic's records
     */
    public PartitionLog openLog(TopicPartition partition, TopicId topicId, TopicSettings settings) throws IOException {
        IOException why = flushFailures.get(partition);
        if (why != null) throw new IOException("a flush of its folder failed: restart the node", why);
        synchronized (topics) {
            if (closed) throw new IOException("the node is stopping");
            // from here on its folder is nobody's stray
            topics.put(partition, topicId);
        }
        unopened.add(partition);
        PartitionLog log = PartitionLog.open(this, partition, topicId, settings);
        unopened.remove(partition);
        open.add(log);
        log.flushFailure().thenAccept(failed -> flushFailures.put(partition, failed));
        return log;
    }

    /** Whether that log is in this folder, or should be by what is noted of it; not if it is known to be of a former topic. */
    public boolean holds(TopicPartition partition, TopicId topicId) throws IOException {
        if (recoveryPoints.has(LogFiles.noteName(partition, topicId))) return true;
        Path log = LogFiles.folder(folder, partition);
        if (!Files.exists(log)) return false;
        TopicId found = TopicIdFile.read(log);
        return found == null || found.equals(topicId);
    }

    /**
     * Of a log that is open in another folder: what a move has left here goes. False: there is something that no move has
     * left.
     */
    public boolean deleteCopy(TopicPartition partition, TopicId topicId) throws IOException {
        Path log = LogFiles.folder(folder, partition);
        if (!Files.exists(log) || !topicId.equals(TopicIdFile.read(log))) return true;
        if (!LogCopy.isMarked(log)) return false;
        deletedLogs.delete(partition);
        forget(partition);
        return true;
    }

    /** Logs that were opened and not deleted since. */
    public int logs() {
        return topics.size();
    }

    /** Begins to look through all logs for damage, again and again, until this closes. */
    public void scrub(ScrubSettings settings, DamageListener findings) {
        scrubber.start(settings, findings);
    }

    /** Whether every log that was asked for was opened, and so recovered. */
    public boolean isRecovered() {
        return unopened.isEmpty();
    }

    /** Removes the files of a log that is not open, whatever their state; none is fine. Once this is closed the next start does. */
    public void deleteFiles(TopicPartition partition) throws IOException {
        synchronized (topics) {
            if (closed) return;
        }
        deletedLogs.delete(partition);
        damagedLogs.dropAll(partition);
        forget(partition);
    }

    /** The next log of that partition may be made in another folder. */
    public void forget(TopicPartition partition) {
        topics.remove(partition);
        unopened.remove(partition);
        flushFailures.remove(partition);
    }

    /** Of a log that is not open: as if its files were gone. They are after {@link DeletedLogs#empty}, or with the next start. */
    Path putAway(TopicPartition partition, TopicId topicId) throws IOException {
        Path away = deletedLogs.putAway(partition, topicId);
        forget(partition);
        return away;
    }

    /** Logs that are here and were not opened: this node has lost them to others, or their topic is gone. */
    public List<StrayLog> strays() throws IOException {
        List<StrayLog> strays = new ArrayList<>();
        for (String name : LogFiles.folders(folder, StrayLog.FOLDER)) {
            StrayLog log = StrayLog.in(folder.resolve(name));
            if (log.setAside() || !topics.containsKey(log.partition())) strays.add(log);
        }
        return strays;
    }

    /**
     * Forgets what was noted of logs that are neither here nor asked for, as a version has left it that deleted a log before its
     * notes: a replica that comes back would be held to it. To be called once all logs of this node are open.
     */
    public void forgetAbsent() {
        synchronized (topics) {
            Set<String> asked =
                    topics.keySet().stream().map(TopicPartition::toString).collect(Collectors.toSet());
            Predicate<String> isAbsent = note -> !asked.contains(LogFiles.partitionOf(note))
                    && !Files.exists(folder.resolve(LogFiles.partitionOf(note)));
            recoveryPoints.removeIf(isAbsent);
            highWatermarks.removeIf(isAbsent);
        }
    }

    /** Removes its files, unless it was opened meanwhile or does not say whose records it holds. */
    public void delete(StrayLog stray) throws IOException {
        TopicId topic = stray.topic();
        if (topic == null) return;
        synchronized (topics) {
            if (closed) return;
            if (stray.folder().toString().endsWith(DamagedLogs.SUFFIX)) damagedLogs.drop(stray.folder());
            else if (stray.setAside()) deletedLogs.deleteSetAside(stray.folder(), stray.partition(), topic);
            else if (!topics.containsKey(stray.partition())) deletedLogs.delete(stray.partition());
        }
    }

    /**
     * How far the log that was last opened of this partition was known to be committed when that was last written
     * down; lower is safe, and 0 if never.
     */
    public long highWatermark(TopicPartition partition) {
        TopicId topic = topics.get(partition);
        return topic == null ? 0 : highWatermarks.of(LogFiles.noteName(partition, topic));
    }

    /** Of the same log. To be written down with the next {@link #writeHighWatermarks}, or when this closes. */
    public void noteHighWatermark(TopicPartition partition, long offset) {
        TopicId topic = topics.get(partition);
        if (topic != null) highWatermarks.put(LogFiles.noteName(partition, topic), offset);
    }

    public void writeHighWatermarks() throws IOException {
        highWatermarks.write();
    }

    /** The compaction of each open log whose topic wants it. */
    public List<LogCompaction> compacted() {
        return open.stream()
                .filter(log -> log.settings().cleanupPolicy().compacts())
                .map(PartitionLog::compaction)
                .toList();
    }

    /** Forces every log that has something new, and writes down how far each is safe. */
    public void checkpoint() throws IOException {
        forEachOpen(PartitionLog::checkpoint);
        deletedLogs.forget();
    }

    /** Forces all that is in the logs, whoever wrote it. False: of one that could not be opened nobody can tell. */
    public boolean forceAll() throws IOException {
        Set<TopicPartition> forced = new HashSet<>();
        forEachOpen(log -> {
            log.force();
            forced.add(log.partition());
        });
        return forced.containsAll(topics.keySet());
    }

    @FunctionalInterface
    private interface Step {
        void run(PartitionLog log) throws IOException;
    }

    /** One log in trouble must not keep the others from being remembered; the first trouble is thrown at the end. */
    private void forEachOpen(Step step) throws IOException {
        IOException trouble = null;
        // those that are opened meanwhile wait for the next time: each would have the names of all written anew
        for (PartitionLog log : List.copyOf(open)) {
            try {
                step.run(log);
            } catch (IOException failed) {
                if (trouble == null) trouble = failed;
                else trouble.addSuppressed(failed);
            }
        }
        recoveryPoints.write();
        if (trouble != null) throw trouble;
    }

    /**
     * Closes every log that is still open; the next start scans nothing.
     *
     * @throws IOException not everything is on the disk, also because of a flush that failed earlier
     */
    @Override
    public void close() throws IOException {
        scrubber.close();
        try {
            forEachOpen(PartitionLog::close);
            highWatermarks.write();
            deletedLogs.forget();
            if (!flushFailures.isEmpty())
                throw new IOException("of " + flushFailures.keySet()
                        + " not all that was written is on the disk: a flush has failed");
        } finally {
            synchronized (topics) {
                closed = true;
            }
            deletedLogs.close();
            recoveryPoints.close();
            highWatermarks.close();
            flusher.close();
            files.close();
        }
    }

    public DamagedLogs damagedLogs() {
        return damagedLogs;
    }

    /** In which each log has a folder of its own. */
    public Path folder() {
        return folder;
    }

    LogBounds bounds() {
        return bounds;
    }

    FileCache files() {
        return files;
    }

    Flusher flusher() {
        return flusher;
    }

    RecoveryPoints recoveryPoints() {
        return recoveryPoints;
    }

    HighWatermarks highWatermarks() {
        return highWatermarks;
    }

    DeletedLogs deletedLogs() {
        return deletedLogs;
    }

    BatchTimes batchTimes() {
        return batchTimes;
    }

    public Force force() {
        return force;
    }

    PageCache pageCache() {
        return pageCache;
    }

    Clock clock() {
        return clock;
    }

    void closed(PartitionLog log) {
        open.remove(log);
    }

    /** Those that are open now. */
    List<PartitionLog> openLogs() {
        return List.copyOf(open);
    }
}
