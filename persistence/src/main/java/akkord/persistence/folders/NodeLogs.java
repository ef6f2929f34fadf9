package akkord.persistence.folders;

import akkord.persistence.log.DamageListener;
import akkord.persistence.log.LogCompaction;
import akkord.persistence.log.LogCopy;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All logs of a node, in all its folders. Each folder keeps what is known of its own logs; one that fails takes nothing with it
 * but these. Any thread.
 */
public final class NodeLogs implements LogFolders, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLogs.class);

    private final FolderIndex index;
    private final DiskRate rate;
    private final CopyingThread copying = new CopyingThread();
    private final Map<TopicPartition, PlacedLog> open = new ConcurrentHashMap<>();

    /** Of logs that were opened, also when they are closed by now. */
    private final Map<TopicPartition, Volume> where = new ConcurrentHashMap<>();

    private volatile @Nullable FolderWatch watch;

    /**
     * A folder besides the node's own.
     *
     * @param id kept in it, whatever its path
     * @param path in which each log has a folder of its own
     * @param logs null: it cannot be used
     * @param failure why not
     */
    public record Further(
            String id,
            Path path,
            @Nullable LogEnvironment logs,
            @Nullable String failure) {}

    private NodeLogs(FolderIndex index, DiskRate rate) {
        this.index = index;
        this.rate = rate;
    }

    /**
     * @param own of the node's own folder, where it is also kept in which folder each log is
     * @param rate bounds how fast logs are copied from folder to folder
     */
    public static NodeLogs of(LogEnvironment own, List<Further> further, DiskRate rate) throws IOException {
        return of(own, further, List.of(), rate);
    }

    /** The same. @param absent which the node was not told of this time: they count as failed if there are logs in them */
    public static NodeLogs of(LogEnvironment own, List<Further> further, List<Further> absent, DiskRate rate)
            throws IOException {
        Places places = Places.open(own.folder(), own.force());
        List<Volume> folders = new ArrayList<>();
        folders.add(new Volume(null, own.folder(), own, null));
        Stream.concat(further.stream(), absent.stream().filter(one -> places.knowsOf(one.id())))
                .forEach(one -> folders.add(new Volume(one.id(), one.path(), one.logs(), one.failure())));
        return new NodeLogs(new FolderIndex(folders, places), rate);
    }

    /** A node with a single folder. */
    public static NodeLogs of(LogEnvironment only) {
        try {
            return of(only, List.of(), DiskRate.of(() -> Double.MAX_VALUE));
        } catch (IOException unreadable) {
            throw new java.io.UncheckedIOException(unreadable);
        }
    }

    /**
     * Opens a log where it is, or makes one where most space is left.
     *
     * @throws FolderFailedException it is in a folder that cannot be used
     * @throws akkord.protocol.partition.DamagedLogException bytes that were durable once are missing or wrong, or the whole
     *     folder is not the node's any more
     */
    public PlacedLog open(TopicPartition partition, TopicId topicId, TopicSettings settings) throws IOException {
        Volume folder = index.of(partition, topicId, settings.segmentBytes());
        PartitionLog log = folder.logs().openLog(partition, topicId, settings);
        index.removeCopies(partition, topicId, folder);
        PlacedLog placed = new PlacedLog(this, partition, topicId, settings, folder, log);
        where.put(partition, folder);
        open.put(partition, placed);
        // it may have failed since it was asked
        String why = folder.failure();
        if (why != null) placed.folderFailed(new FolderFailedException(folder.path, why));
        return placed;
    }

    /** Removes the files of a log that is not open, whatever their state; none is fine. */
    public void deleteFiles(TopicPartition partition) throws IOException {
        where.remove(partition);
        index.delete(partition);
    }

    void closed(PlacedLog log) {
        open.remove(log.partition(), log);
    }

    void deleted(TopicPartition partition, TopicId topicId) throws IOException {
        where.remove(partition);
        index.deleted(partition, topicId);
    }

    // Moves

    Volume folder(Path path) throws IOException {
        for (Volume folder : index.all()) if (folder.path.equals(path)) return folder;
        throw new IOException(path + " is none of this node's folders");
    }

    DiskRate rate() {
        return rate;
    }

    void catchUp(LogMove move) {
        copying.run("copying a log", move::catchUp);
    }

    void remove(LogMove unfinished) {
        copying.run("removing the unfinished copy of a log", unfinished.copy()::remove);
    }

    void moved(TopicPartition partition, TopicId topicId, Volume to) throws IOException {
        index.moved(partition, topicId, to);
        where.put(partition, to);
    }

    /** A source that cannot be removed is found by whoever opens the log next. */
    void succeeded(LogMove move, PartitionLog log) {
        try {
            LogCopy.Leftover rest = move.copy().succeededBy(log);
            copying.run("deleting the files of a log that has moved", rest::delete);
        } catch (IOException trouble) {
            LOG.warn("{} has moved, but what is left of it in its former folder cannot be removed yet", log, trouble);
        }
    }

    // Damage

    /** See {@link DamagedLogs#setAside}. */
    public long setAside(TopicPartition partition, TopicId topicId) throws IOException {
        if (index.forgetLost(partition, topicId)) return 0;
        LogEnvironment logs = index.of(partition, topicId, 0).logs();
        long bytes = logs.damagedLogs().setAside(partition, topicId);
        logs.forget(partition);
        return bytes;
    }

    /** Whatever its folder: the log may be made anew in another one. */
    public boolean isSetAside(TopicPartition partition, TopicId topicId) {
        return setAsideIn(partition, topicId) != null;
    }

    private @Nullable DamagedLogs setAsideIn(TopicPartition partition, TopicId topicId) {
        for (Volume folder : index.all()) {
            LogEnvironment logs = folder.logsLeft();
            if (logs != null && logs.damagedLogs().isSetAside(partition, topicId)) return logs.damagedLogs();
        }
        return null;
    }

    /** See {@link DamagedLogs#drop}. In all folders: a copy in another one may have been damaged, too. */
    public long dropSetAside(TopicPartition partition, TopicId topicId) throws IOException {
        DamagedLogs there = setAsideIn(partition, topicId);
        return there == null ? 0 : there.drop(partition, topicId) + dropSetAside(partition, topicId);
    }

    /** See {@link DamagedLogs#keep}. */
    public Path keepSetAside(TopicPartition partition, TopicId topicId) throws IOException {
        DamagedLogs there = setAsideIn(partition, topicId);
        if (there == null) throw new IOException("nothing of " + partition + " is set aside");
        return there.keep(partition, topicId);
    }

    /** See {@link LogEnvironment#scrub}. Each folder by itself, as fast as is allowed. */
    public void scrub(ScrubSettings settings, DamageListener findings) {
        for (Volume folder : index.all()) {
            LogEnvironment logs = folder.logsLeft();
            if (logs != null) logs.scrub(settings, findings);
        }
    }

    // All logs at once

    private interface Step {
        void run(LogEnvironment logs) throws IOException;
    }

    /** One folder in trouble must not keep the others from it; the first trouble is thrown at the end. */
    private void inEach(Step step) throws IOException {
        IOException trouble = null;
        for (Volume folder : index.all()) {
            if (folder.failure() != null) continue;
            try {
                step.run(folder.logs());
            } catch (IOException failed) {
                if (trouble == null) trouble = failed;
                else trouble.addSuppressed(failed);
            }
        }
        if (trouble != null) throw trouble;
    }

    /** Those that are open now. */
    public Collection<PartitionLog> openLogs() {
        return open.values().stream().map(PlacedLog::log).toList();
    }

    /** The compaction of each open log whose topic wants it. */
    public List<LogCompaction> compacted() {
        return index.all().stream()
                .filter(folder -> folder.failure() == null)
                .map(Volume::logsLeft)
                .filter(Objects::nonNull)
                .flatMap(logs -> Objects.requireNonNull(logs).compacted().stream())
                .toList();
    }

    /** Forces every log that has something new, and writes down how far each is safe. */
    public void checkpoint() throws IOException {
        for (Volume folder : index.all()) folder.forgetGrown(this::sizeBytes);
        inEach(LogEnvironment::checkpoint);
    }

    private long sizeBytes(TopicPartition partition) {
        PlacedLog log = open.get(partition);
        return log == null ? 0 : log.log().reader().sizeBytes();
    }

    /** Of the log that was opened last; see {@link LogEnvironment#highWatermark}. */
    public long highWatermark(TopicPartition partition) {
        LogEnvironment logs = environmentOf(partition);
        return logs == null ? 0 : logs.highWatermark(partition);
    }

    /** To be written down with the next {@link #writeHighWatermarks}, or when this closes. */
    public void noteHighWatermark(TopicPartition partition, long offset) {
        LogEnvironment logs = environmentOf(partition);
        if (logs != null) logs.noteHighWatermark(partition, offset);
    }

    private @Nullable LogEnvironment environmentOf(TopicPartition partition) {
        Volume folder = where.get(partition);
        return folder == null ? null : folder.logsLeft();
    }

    public void writeHighWatermarks() throws IOException {
        inEach(LogEnvironment::writeHighWatermarks);
    }

    /** Forces all that is in the logs, whoever wrote it. False: of one that could not be opened nobody can tell. */
    public boolean forceAll() throws IOException {
        boolean[] all = {isWhole()};
        inEach(logs -> all[0] &= logs.forceAll());
        return all[0];
    }

    private boolean isWhole() {
        return index.all().stream().allMatch(folder -> folder.failure() == null);
    }

    /** Whether every log that was asked for was opened, and so recovered. */
    public boolean isRecovered() {
        return isWhole()
                && index.all().stream()
                        .map(Volume::logsLeft)
                        .filter(Objects::nonNull)
                        .map(Objects::requireNonNull)
                        .allMatch(LogEnvironment::isRecovered);
    }

    /** See {@link LogEnvironment#strays}. */
    public List<StrayLog> strays() throws IOException {
        List<StrayLog> strays = new ArrayList<>();
        inEach(logs -> strays.addAll(logs.strays()));
        return strays;
    }

    /** See {@link LogEnvironment#forgetAbsent}. */
    public void forgetAbsent() throws IOException {
        index.forgetAbsent();
        inEach(LogEnvironment::forgetAbsent);
    }

    /** Removes its files, unless it was opened meanwhile or does not say whose records it holds. */
    public void delete(StrayLog stray) throws IOException {
        inEach(logs -> {
            if (stray.folder().startsWith(logs.folder())) logs.delete(stray);
        });
    }

    // Folders

    /** Who is told, once, that a folder has failed. Any thread. */
    @FunctionalInterface
    public interface FolderListener {
        void failed(Path folder, String why, int logs);
    }

    /** From now on folders are looked after: one that nothing can be kept in any more takes its logs offline, and only them. */
    public void watch(Duration interval, FolderListener listener) {
        watch = new FolderWatch(interval, () -> check(listener));
    }

    /** Something could not be written: maybe nothing can. */
    void trouble() {
        FolderWatch looks = watch;
        if (looks != null) looks.lookSoon();
    }

    private void check(FolderListener listener) {
        for (Volume folder : index.all()) {
            String why = folder.failure() == null ? FolderCheck.trouble(folder.path) : null;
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
        Volume folder = where.get(partition);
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
     * Closes every log that is still open; the next start scans nothing.
     *
     * @throws IOException not everything is on the disk, also because of a flush that failed earlier
     */
    @Override
    public void close() throws IOException {
        FolderWatch looks = watch;
        if (looks != null) looks.close();
        rate.close();
        copying.close();
        IOException trouble = null;
        for (Volume folder : index.all()) {
            LogEnvironment logs = folder.logsLeft();
            try {
                if (logs != null) logs.close();
            } catch (IOException failed) {
                if (folder.failure() != null) LOG.info("{} could not be closed well, as it has failed", folder.path);
                else if (trouble == null) trouble = failed;
                else trouble.addSuppressed(failed);
            }
        }
        if (trouble != null) throw trouble;
    }
}
