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
 * Which logs are not in the node's own folder, and where they are: each as the name of an empty file there,
 * {@code elsewhere/<topic id>-<partition>.<folder id>}. One step changes a name, so a log that is copied to another folder has
 * moved at one moment, whatever ends the node; and a name fits on a full disk. Any thread.
 */
final class Places {

    static final String FOLDER = "elsewhere";

    private final Path logsFolder;
    private final Path notes;
    private final Force force;
    private final Map<String, String> folders = new ConcurrentHashMap<>();

    /** Changed, but nobody knows whether for good. */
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

    /** The id of its folder; null: the node's own, or none yet. @throws IOException that is known with the next start */
    @Nullable
    String of(TopicPartition partition, TopicId topicId) throws IOException {
        String key = key(partition, topicId);
        if (unsure.contains(key))
            throw new IOException("in which folder its log is could not be written down in " + notes
                    + ": restart the node when that disk is well");
        return folders.get(key);
    }

    boolean knowsOf(String folder) {
        return folders.containsValue(folder);
    }

    /** The file that says so. */
    Path note(TopicPartition partition, TopicId topicId) {
        String key = key(partition, topicId);
        return path(key, folders.getOrDefault(key, ""));
    }

    /**
     * Returns when that is written down for good.
     *
     * @param folder null: the node's own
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

    /** Of a log that is gone. Should the note come back it does no harm. */
    synchronized void remove(TopicPartition partition, TopicId topicId) throws IOException {
        String key = key(partition, topicId);
        String former = folders.get(key);
        if (former == null) return;
        Files.deleteIfExists(path(key, former));
        folders.remove(key);
    }

    /** Of logs that are gone. @param isGone by what {@link #key} gives, and the folder's id */
    synchronized void removeIf(BiPredicate<String, String> isGone) throws IOException {
        for (Map.Entry<String, String> place : Map.copyOf(folders).entrySet()) {
            if (!isGone.test(place.getKey(), place.getValue())) continue;
            Files.deleteIfExists(path(place.getKey(), place.getValue()));
            folders.remove(place.getKey());
        }
    }

    /** Without the topic's name, which may be too long. */
    static String key(TopicPartition partition, TopicId topicId) {
        return topicId + "-" + partition.partition();
    }

    private Path path(String key, String folder) {
        return notes.resolve(key + "." + folder);
    }
}
