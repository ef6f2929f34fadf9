package akkord.persistence.folders;

import akkord.persistence.log.file.Force;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the folder of each log that is not in the node's own folder. Each note is an empty file in the node's own
 * folder, named {@code elsewhere/<topic id>-<partition>.<folder id>}. A rename is atomic, so a move is atomic even
 * across a crash, and it works on a full disk. Thread-safe.
 */
final class Places {

    static final String FOLDER = "elsewhere";

    private final Path logsFolder;
    private final Path notes;
    private final Force force;
    private final Map<String, String> folders = new ConcurrentHashMap<>();

    /** The keys whose last change may not be durable. */
    private final Set<String> unsure = ConcurrentHashMap.newKeySet();

    private Places(Path logsFolder, Force force) {
        this.logsFolder = logsFolder;
        this.notes = logsFolder.resolve(FOLDER);
        this.force = force;
    }

    static Places open(Path logsFolder, Force force) throws IOException {
        Places places = new Places(logsFolder, force);
        if (!Files.exists(places.notes)) return places;
        try (Stream<Path> names = Files.list(places.notes)) {
            names.map(note -> note.getFileName().toString())
                    .filter(name -> name.indexOf('.') > 0)
                    .forEach(name -> places.folders.put(
                            name.substring(0, name.indexOf('.')), name.substring(name.indexOf('.') + 1)));
        }
        return places;
    }

    /**
     * Returns the id of the log's folder; null for the node's own folder or a new log.
     *
     * @throws IOException if an earlier change failed, so the folder is unknown until the next start
     */
    @Nullable
    String of(TopicPartition partition, TopicId topicId) throws IOException {
        String key = key(partition, topicId);
        if (unsure.contains(key))
            throw new IOException("the folder of this log could not be recorded in " + notes
                    + ": restart the node when that disk works again");
        return folders.get(key);
    }

    boolean knowsOf(String folder) {
        return folders.containsValue(folder);
    }

    /** The file that records the log's folder. */
    Path note(TopicPartition partition, TopicId topicId) {
        String key = key(partition, topicId);
        return path(key, folders.getOrDefault(key, ""));
    }

    /**
     * Durably records the log's folder.
     *
     * @param folder null for the node's own folder
     */
    synchronized void put(TopicPartition partition, TopicId topicId, @Nullable String folder) throws IOException {
        String key = key(partition, topicId);
        String former = folders.get(key);
        if (Objects.equals(former, folder)) return;
        if (!Files.exists(notes)) {
            Files.createDirectory(notes);
            force.folder(logsFolder);
        }
        unsure.add(key);
        if (folder == null) Files.delete(path(key, String.valueOf(former)));
        else if (former == null) Files.write(path(key, folder), new byte[0]);
        else Files.move(path(key, former), path(key, folder), StandardCopyOption.ATOMIC_MOVE);
        force.folder(notes);
        unsure.remove(key);
        if (folder == null) folders.remove(key);
        else folders.put(key, folder);
    }

    /** Removes the note of a deleted log. Not forced: a note that reappears after a crash is harmless. */
    synchronized void remove(TopicPartition partition, TopicId topicId) throws IOException {
        String key = key(partition, topicId);
        String former = folders.get(key);
        if (former == null) return;
        Files.deleteIfExists(path(key, former));
        folders.remove(key);
    }

    /**
     * Removes the notes of deleted logs.
     *
     * @param isGone receives the log's {@link #key} and the folder's id
     */
    synchronized void removeIf(BiPredicate<String, String> isGone) throws IOException {
        for (Map.Entry<String, String> place : Map.copyOf(folders).entrySet()) {
            if (!isGone.test(place.getKey(), place.getValue())) continue;
            Files.deleteIfExists(path(place.getKey(), place.getValue()));
            folders.remove(place.getKey());
        }
    }

    /** Uses the topic's id, since its name may be too long for a file name. */
    static String key(TopicPartition partition, TopicId topicId) {
        return topicId + "-" + partition.partition();
    }

    private Path path(String key, String folder) {
        return notes.resolve(key + "." + folder);
    }
}
