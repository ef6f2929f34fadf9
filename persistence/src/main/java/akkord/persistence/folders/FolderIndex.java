package akkord.persistence.folders;

import akkord.persistence.log.LogEnvironment;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the folder of each log, and chooses the folder for a new log. Thread-safe. */
final class FolderIndex {

    private static final Logger LOG = LoggerFactory.getLogger(FolderIndex.class);

    private final List<Volume> folders;
    private final Volume own;
    private final Places places;

    /** The partitions whose logs were requested, whether or not they could be opened. */
    private final Map<TopicPartition, TopicId> asked = new ConcurrentHashMap<>();

    /** The folder of each log that was opened. An entry stays when the log is closed. */
    private final Map<TopicPartition, Volume> opened = new ConcurrentHashMap<>();

    /** Where the next log of a partition is to be made. */
    private final Map<TopicPartition, Path> preferred = new ConcurrentHashMap<>();

    /** @param folders the first is the node's own */
    FolderIndex(List<Volume> folders, Places places) {
        this.folders = List.copyOf(folders);
        this.own = folders.get(0);
        this.places = places;
    }

    List<Volume> all() {
        return folders;
    }

    /** The logs of the folders that have not failed. */
    List<LogEnvironment> usable() {
        return folders.stream()
                .filter(folder -> folder.failure() == null)
                .flatMap(folder -> Stream.ofNullable(folder.logsIfOpened()))
                .toList();
    }

    Volume at(Path path) throws IOException {
        for (Volume folder : folders) if (folder.path.equals(path)) return folder;
        throw new IOException(path + " is none of this node's folders");
    }

    void opened(TopicPartition partition, Volume folder) {
        opened.put(partition, folder);
    }

    /** Null if the log was never opened, or has been deleted. */
    @Nullable
    Volume lastOpenedIn(TopicPartition partition) {
        return opened.get(partition);
    }

    /**
     * Returns the folder that holds the log, or chooses one for a new log.
     *
     * @param bytes the expected size of a new log
     * @throws DamagedLogException if the log was on a lost disk
     */
    Volume of(TopicPartition partition, TopicId topicId, long bytes) throws IOException {
        asked.put(partition, topicId);
        String noted = places.of(partition, topicId);
        if (noted != null) return noted(noted, partition, topicId);
        if (folders.size() == 1 || own.logs().holds(partition, topicId)) return own;
        Volume found = findInOtherFolders(partition, topicId);
        return found != null ? found : choose(partition, topicId, bytes);
    }

    private Volume noted(String id, TopicPartition partition, TopicId topicId) throws DamagedLogException {
        for (Volume folder : folders) if (id.equals(folder.id)) return folder;
        throw new DamagedLogException(
                places.note(partition, topicId),
                0,
                "the records of " + partition + " were on a disk that is lost. If no other node has them, remove this"
                        + " file, and the log begins anew, without them");
    }

    /** Forgets a log that was on a lost disk, so that it can be created again. False if it was not on a lost disk. */
    boolean forgetLost(TopicPartition partition, TopicId topicId) throws IOException {
        String noted = places.of(partition, topicId);
        if (noted == null || folders.stream().anyMatch(folder -> noted.equals(folder.id))) return false;
        // Delete the note durably: if it reappeared after a crash, the new log would count as lost.
        places.put(partition, topicId, null);
        return true;
    }

    /** Searches the other folders for a log that has no note, as after the node's own folder was replaced. */
    private @Nullable Volume findInOtherFolders(TopicPartition partition, TopicId topicId) throws IOException {
        for (Volume folder : folders) {
            if (folder == own || folder.failure() != null || !folder.logs().holds(partition, topicId)) continue;
            places.put(partition, topicId, folder.id);
            return folder;
        }
        return null;
    }

    /** Synchronized, so that each choice sees the space reserved by the previous one. */
    private synchronized Volume choose(TopicPartition partition, TopicId topicId, long bytes) throws IOException {
        List<Volume> usable =
                folders.stream().filter(folder -> folder.failure() == null).toList();
        Path wanted = preferred.get(partition);
        Volume chosen = usable.stream()
                .filter(folder -> folder.path.equals(wanted))
                .findFirst()
                .orElseGet(() -> usable.get(
                        Placement.choose(usable.stream().map(Volume::room).toList())));
        places.put(partition, topicId, chosen.id);
        preferred.remove(partition);
        chosen.promise(partition, bytes);
        return chosen;
    }

    void prefer(TopicPartition partition, Path folder) {
        preferred.put(partition, folder);
    }

    /** Durably records the log's new folder. After an exception, the folder is unknown until the next start. */
    void moved(TopicPartition partition, TopicId topicId, Volume to) throws IOException {
        places.put(partition, topicId, to.id);
        opened.put(partition, to);
    }

    /** Deletes the copies that a move left in folders other than {@code here}, where the log was opened. */
    void removeCopies(TopicPartition partition, TopicId topicId, Volume here) throws IOException {
        for (Volume folder : folders) {
            if (folder == here || folder.failure() != null) continue;
            if (!folder.logs().deleteCopy(partition, topicId))
                LOG.warn(
                        "{} is in {} and in {}, too, where it is not used: remove it there if it is not needed",
                        partition,
                        here.path,
                        folder.path);
        }
    }

    /** Removes the files of a log that is not open, and forgets it. */
    void delete(TopicPartition partition) throws IOException {
        opened.remove(partition);
        TopicId topicId = asked.get(partition);
        for (Volume folder : folders) {
            if (folder.failure() != null) continue;
            LogEnvironment logs = folder.logs();
            if (folders.size() == 1 || topicId == null || logs.holds(partition, topicId)) logs.deleteFiles(partition);
        }
        if (topicId != null) deleted(partition, topicId);
    }

    /** Forgets a log whose files have been deleted. */
    void deleted(TopicPartition partition, TopicId topicId) throws IOException {
        opened.remove(partition);
        asked.remove(partition, topicId);
        for (Volume folder : folders) {
            folder.forget(partition);
            LogEnvironment logs = folder.logsIfOpened();
            if (logs != null && folder.failure() == null) logs.damagedLogs().drop(partition, topicId);
        }
        places.remove(partition, topicId);
    }

    /**
     * Drops the notes of logs that were not requested, except those in failed folders, which may come back. Call it
     * after all logs of this node have been requested.
     */
    void forgetAbsent() throws IOException {
        var wanted = asked.entrySet().stream()
                .map(log -> Places.key(log.getKey(), log.getValue()))
                .collect(Collectors.toSet());
        var failed = folders.stream()
                .filter(folder -> folder.failure() != null)
                .map(folder -> String.valueOf(folder.id))
                .collect(Collectors.toSet());
        places.removeIf((log, folder) -> !wanted.contains(log) && !failed.contains(folder));
    }
}
