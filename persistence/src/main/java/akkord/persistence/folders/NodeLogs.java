package akkord.persistence.folders;

import akkord.persistence.log.DamageListener;
import akkord.persistence.log.LogCompaction;
import akkord.persistence.log.LogEnvironment;
import akkord.persistence.log.PartitionLog;
import akkord.persistence.log.ScrubSettings;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.removal.DamagedLogs;
import akkord.persistence.log.removal.StrayLog;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.LogFolders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of a node, in all its folders. Each folder has its own checkpoints, so a failed folder takes only its own logs offline.
 * {@link FolderIndex} finds a log's folder, {@link LogMoves} copies between folders, and {@link SetAsideLogs} keeps damaged logs.
 * Any thread.
 */
public final class NodeLogs implements LogFolders, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLogs.class);

    /**
     * A data folder besides the node's own.
     *
     * @param id stored in the folder, so that it is recognised under another path
     * @param path has a folder for each log
     * @param logs null if the folder cannot be used
     * @param failure why it cannot be used
     */
    public record Further(
            String id,
            Path path,
            @Nullable LogEnvironment logs,
            @Nullable String failure) {}

    /** Called once for each folder that fails, on any thread. */
    @FunctionalInterface
    public interface FolderListener {
        void failed(Path folder, String why, int logs);
    }

    private final FolderIndex index;
    private final LogMoves moves;
    private final SetAsideLogs setAside;
    private final Map<TopicPartition, PlacedLog> open = new ConcurrentHashMap<>();
    private volatile @Nullable FolderWatch watch;
    private volatile @Nullable HangWatch hangWatch;

    private final PlacedLog.Listener logListener = new PlacedLog.Listener() {
        @Override
        public void closed(PlacedLog log) {
            open.remove(log.partition(), log);
        }

        @Override
        public void writeFailed() {
            FolderWatch running = watch;
            if (running != null) running.checkSoon();
        }
    };

    private NodeLogs(FolderIndex index, DiskRate rate) {
        this.index = index;
        this.moves = new LogMoves(rate);
        this.setAside = new SetAsideLogs(index);
    }

    /**
     * @param own the node's own folder, which also records the folder of each log
     * @param rate limits the copying of logs between folders
     */
    public static NodeLogs of(LogEnvironment own, List<Further> further, DiskRate rate) throws IOException {
        return of(own, further, List.of(), rate);
    }

    /** The same. @param absent folders that are no longer configured; those that still have logs count as failed */
    public static NodeLogs of(LogEnvironment own, List<Further> further, List<Further> absent, DiskRate rate)
            throws IOException {
        Places places = Places.open(own.folder(), own.force());
        List<Volume> folders = new ArrayList<>();
        folders.add(new Volume(null, own.folder(), own, null));
        Stream.concat(further.stream(), absent.stream().filter(one -> places.knowsOf(one.id())))
                .forEach(one -> folders.add(new Volume(one.id(), one.path(), one.logs(), one.failure())));
        return new NodeLogs(new FolderIndex(folders, places), rate);
    }

    /** For a node with a single folder. */
    public static NodeLogs of(LogEnvironment only) {
        try {
            return of(only, List.of(), DiskRate.of(() -> Double.MAX_VALUE));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    // One log

    /**
     * Opens a log in its folder, or creates it in the folder with the most free space.
     *
     * @throws FolderFailedException if the log is in a folder that cannot be used
     * @throws akkord.protocol.partition.DamagedLogException if bytes that had been flushed are missing or wrong, or the log was on a
     *     lost disk
     */
    public PlacedLog open(TopicPartition partition, TopicId topicId, TopicSettings settings) throws IOException {
        Volume folder = index.of(partition, topicId, settings.segmentBytes());
        PartitionLog log = folder.logs().openLog(partition, topicId, settings);
        index.removeCopies(partition, topicId, folder);
        PlacedLog placed = new PlacedLog(index, moves, logListener, partition, topicId, settings, folder, log);
        index.opened(partition, folder);
        open.put(partition, placed);
        // The folder may have failed while the log was being opened.
        String why = folder.failure();
        if (why != null) placed.folderFailed(new FolderFailedException(folder.path, why));
        return placed;
    }

    /** Deletes the files of a log that is not open, if there are any. */
    public void deleteFiles(TopicPartition partition) throws IOException {
        index.delete(partition);
    }

    /** See {@link LogEnvironment#highWatermark}. */
    public long highWatermark(TopicPartition partition) {
        LogEnvironment logs = environmentOf(partition);
        return logs == null ? 0 : logs.highWatermark(partition);
    }

    /** The next {@link #writeHighWatermarks} or {@link #close} stores it. */
    public void noteHighWatermark(TopicPartition partition, long offset) {
        LogEnvironment logs = environmentOf(partition);
        if (logs != null) logs.noteHighWatermark(partition, offset);
    }

    private @Nullable LogEnvironment environmentOf(TopicPartition partition) {
        Volume folder = index.lastOpenedIn(partition);
        return folder == null ? null : folder.logsIfOpened();
    }

    // Damaged logs

    /** See {@link DamagedLogs#setAside}. */
    public long setAside(TopicPartition partition, TopicId topicId) throws IOException {
        return setAside.setAside(partition, topicId);
    }

    public boolean isSetAside(TopicPartition partition, TopicId topicId) {
        return setAside.contains(partition, topicId);
    }

    /** See {@link DamagedLogs#drop}. */
    public long dropSetAside(TopicPartition partition, TopicId topicId) throws IOException {
        return setAside.drop(partition, topicId);
    }

    /** See {@link DamagedLogs#keep}. */
    public Path keepSetAside(TopicPartition partition, TopicId topicId) throws IOException {
        return setAside.keep(partition, topicId);
    }

    /** See {@link LogEnvironment#scrub}. Each folder is read at the full configured rate. */
    public void scrub(ScrubSettings settings, DamageListener findings) {
        for (Volume folder : index.all()) {
            LogEnvironment logs = folder.logsIfOpened();
            if (logs != null) logs.scrub(settings, findings);
        }
    }

    // All logs

    public Collection<PartitionLog> openLogs() {
        return open.values().stream().map(PlacedLog::log).toList();
    }

    /** The compaction of each open log of a compacted topic. */
    public List<LogCompaction> compacted() {
        return index.usable().stream()
                .flatMap(logs -> logs.compacted().stream())
                .toList();
    }

    /** Forces every log that has new records, and stores the recovery points. */
    public void checkpoint() throws IOException {
        for (Volume folder : index.all()) folder.forgetGrown(this::sizeBytes);
        inEachUsable(LogEnvironment::checkpoint);
    }

    /** See {@link LogEnvironment#enableWriteAheadLog}. */
    public void enableWriteAheadLogs() throws IOException {
        inEachUsable(LogEnvironment::enableWriteAheadLog);
    }

    private long sizeBytes(TopicPartition partition) {
        PlacedLog log = open.get(partition);
        return log == null ? 0 : log.log().reader().sizeBytes();
    }

    public void writeHighWatermarks() throws IOException {
        inEachUsable(LogEnvironment::writeHighWatermarks);
    }

    /** See {@link LogEnvironment#forceAll}. Also false if a folder has failed. */
    public boolean forceAll() throws IOException {
        boolean[] all = {noFolderHasFailed()};
        inEachUsable(logs -> all[0] &= logs.forceAll());
        return all[0];
    }

    /** Whether every requested log could be opened, and so is recovered. */
    public boolean isRecovered() {
        return noFolderHasFailed() && index.usable().stream().allMatch(LogEnvironment::isRecovered);
    }

    private boolean noFolderHasFailed() {
        return index.all().stream().allMatch(folder -> folder.failure() == null);
    }

    /** See {@link LogEnvironment#strays}. */
    public List<StrayLog> strays() throws IOException {
        List<StrayLog> strays = new ArrayList<>();
        inEachUsable(logs -> strays.addAll(logs.strays()));
        return strays;
    }

    /** See {@link LogEnvironment#delete(StrayLog)}. */
    public void delete(StrayLog stray) throws IOException {
        inEachUsable(logs -> {
            if (stray.folder().startsWith(logs.folder())) logs.delete(stray);
        });
    }

    /** See {@link LogEnvironment#forgetAbsent}. */
    public void forgetAbsent() throws IOException {
        index.forgetAbsent();
        inEachUsable(LogEnvironment::forgetAbsent);
    }

    private interface Step {
        void run(LogEnvironment logs) throws IOException;
    }

    /** Runs the step in every usable folder even if it fails in some, and then throws the first failure. */
    private void inEachUsable(Step step) throws IOException {
        IOException failure = null;
        for (Volume folder : index.all()) {
            if (folder.failure() != null) continue;
            try {
                step.run(folder.logs());
            } catch (IOException failed) {
                if (failure == null) failure = failed;
                else failure.addSuppressed(failed);
            }
        }
        if (failure != null) throw failure;
    }

    // Folders

    /**
     * Checks the folders at this interval, and after each failed write. A folder that fails takes its logs offline.
     *
     * @param hangs gets a folder after each {@code timeout} for which its check has not returned; never if that is zero
     */
    public void watch(Duration interval, FolderListener listener, Duration timeout, Consumer<Path> hangs) {
        HangWatch checks = new HangWatch(timeout, hangs);
        hangWatch = checks;
        watch = new FolderWatch(interval, () -> checkFolders(checks, listener));
    }

    private void checkFolders(HangWatch checks, FolderListener listener) {
        for (Volume folder : index.all()) {
            String why = folder.failure() == null ? checks.trouble(folder.path) : null;
            if (why == null) continue;
            folder.fail(why);
            List<PlacedLog> there =
                    open.values().stream().filter(log -> log.folder() == folder).toList();
            listener.failed(folder.path, why, there.size());
            there.forEach(log -> log.folderFailed(new FolderFailedException(folder.path, why)));
        }
    }

    @Override
    public List<LogFolders.Folder> all() {
        return index.all().stream()
                .map(folder -> new LogFolders.Folder(folder.path, folder.failure()))
                .toList();
    }

    @Override
    public @Nullable Path of(TopicPartition partition) {
        Volume folder = index.lastOpenedIn(partition);
        return folder == null ? null : folder.path;
    }

    @Override
    public List<Move> moves() {
        return open.values().stream()
                .map(PlacedLog::move)
                .filter(Objects::nonNull)
                .map(move -> Objects.requireNonNull(move).described())
                .toList();
    }

    @Override
    public void prefer(TopicPartition partition, Path folder) {
        index.prefer(partition, folder);
    }

    /**
     * Closes every open log with a checkpoint, so that the next start has nothing to recover.
     *
     * @throws IOException if some records are not on the disk, perhaps because of an earlier failed flush
     */
    @Override
    public void close() throws IOException {
        FolderWatch running = watch;
        if (running != null) running.close();
        HangWatch checks = hangWatch;
        if (checks != null) checks.close();
        moves.close();
        IOException failure = null;
        for (Volume folder : index.all()) {
            LogEnvironment logs = folder.logsIfOpened();
            try {
                if (logs != null) logs.close();
            } catch (IOException failed) {
                if (folder.failure() != null) LOG.info("the failed folder {} could not be closed cleanly", folder.path);
                else if (failure == null) failure = failed;
                else failure.addSuppressed(failed);
            }
        }
        if (failure != null) throw failure;
    }
}
