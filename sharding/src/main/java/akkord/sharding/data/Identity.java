package akkord.sharding.data;

import akkord.protocol.metadata.FeatureLevel;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The node and cluster that own a folder, stored in {@code node.properties}.
 *
 * @param folderId the id of a {@link RecordFolder}; null for the node's main folder
 * @param format the {@link FeatureLevel} that a build must support to open the folder
 */
record Identity(
        int nodeId, @Nullable String clusterId, @Nullable String folderId, int format) {

    private static final String FILE = "node.properties";

    Identity(int nodeId, @Nullable String clusterId, @Nullable String folderId) {
        this(nodeId, clusterId, folderId, FeatureLevel.FIRST);
    }

    static boolean isIn(Path folder) {
        return Files.exists(folder.resolve(FILE));
    }

    /** Null when the folder has none yet. @throws DataFolderException if the file is malformed */
    static @Nullable Identity read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        if (!Files.exists(file)) return null;
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file)));
            String format = properties.getProperty("format", "");
            if (!format.matches("[1-9][0-9]{0,8}") || Integer.parseInt(format) > FeatureLevel.NEWEST)
                throw new DataFolderException(file + " has the format " + properties.getProperty("format")
                        + "; this version of Akkord reads formats up to " + FeatureLevel.NEWEST);
            return new Identity(
                    Integer.parseInt(properties.getProperty("node.id", "")),
                    properties.getProperty("cluster.id"),
                    properties.getProperty("folder.id"),
                    Integer.parseInt(format));
        } catch (IllegalArgumentException e) {
            throw new DataFolderException(file + " is damaged: it must name the node's id as node.id=N", e);
        }
    }

    Identity inCluster(String cluster) {
        return new Identity(nodeId, cluster, folderId, format);
    }

    Identity withFormat(int level) {
        return new Identity(nodeId, clusterId, folderId, level);
    }

    void write(Path folder) throws IOException {
        String text = "# whose data this is; written by the node\nformat=" + format + "\nnode.id=" + nodeId + "\n"
                + (clusterId == null ? "" : "cluster.id=" + clusterId + "\n")
                + (folderId == null ? "" : "folder.id=" + folderId + "\n");
        WholeFile.replace(folder, FILE, text);
    }
}
