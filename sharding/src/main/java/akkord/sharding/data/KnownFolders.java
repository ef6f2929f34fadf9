package akkord.sharding.data;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The ids of a node's record folders by path, stored in {@code folders.properties} of its main folder. A listed folder
 * that is empty is treated as an unmounted disk. The operator removes the line of a lost disk.
 */
final class KnownFolders {

    static final String FILE = "folders.properties";

    private final Path own;
    private final Map<String, String> ids;

    private KnownFolders(Path own, Map<String, String> ids) {
        this.own = own;
        this.ids = ids;
    }

    /** @throws DataFolderException if the file cannot be read */
    static KnownFolders read(Path own) {
        Path file = own.resolve(FILE);
        Map<String, String> ids = new TreeMap<>();
        if (!Files.exists(file)) return new KnownFolders(own, ids);
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file)));
        } catch (IOException | IllegalArgumentException e) {
            throw new DataFolderException(
                    file + " is damaged: remove it, when all data folders are there (" + e.getMessage() + ")", e);
        }
        for (String path : properties.stringPropertyNames()) ids.put(path, properties.getProperty(path));
        return new KnownFolders(own, ids);
    }

    /** Null: no folder of that path was used before. */
    @Nullable
    String idOf(Path folder) {
        return ids.get(folder.toString());
    }

    /** The ids of the known folders that are not in {@code folders}, by path. */
    Map<String, String> without(List<RecordFolder> folders) {
        Map<String, String> others = new TreeMap<>(ids);
        for (RecordFolder folder : folders) others.values().remove(folder.id());
        for (RecordFolder folder : folders) others.remove(folder.path().toString());
        return others;
    }

    /**
     * Adds new folders to the file. A folder that is no longer configured stays listed, because it may hold replicas.
     */
    void write(List<RecordFolder> folders) throws IOException {
        Map<String, String> now = without(folders);
        for (RecordFolder folder : folders) now.put(folder.path().toString(), folder.id());
        if (now.equals(ids)) return;
        Properties properties = new Properties();
        properties.putAll(now);
        StringWriter text = new StringWriter();
        properties.store(text, "the node's further data folders; written by the node");
        WholeFile.replace(own, FILE, text.toString());
    }
}
