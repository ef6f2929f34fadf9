package akkord.sharding.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All folders of a node: the main one, which holds its identity and state, and further ones for records. */
public final class DataFolders implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DataFolders.class);

    /** The feature level that further folders require: an older build would treat the logs in them as empty. */
    private static final int LEVEL_OF_FURTHER_FOLDERS = 2;

    private final DataFolder own;
    private final List<RecordFolder> further;
    private final Map<String, String> absent;

    private DataFolders(DataFolder own, List<RecordFolder> further, Map<String, String> absent) {
        this.own = own;
        this.further = List.copyOf(further);
        this.absent = Map.copyOf(absent);
    }

    /**
     * Creates new folders, locks all of them and checks that they belong to this node. A known record folder that is
     * now unusable does not prevent the start: the node runs without it.
     *
     * @throws DataFolderException if a folder is in use, belongs to another node or cluster, or is new and cannot be
     *     created
     */
    public static DataFolders open(Path path, List<Path> furtherPaths, int nodeId) {
        DataFolder own = DataFolder.open(path, nodeId);
        List<RecordFolder> further = new ArrayList<>();
        try {
            KnownFolders known = KnownFolders.read(path);
            for (Path one : furtherPaths) further.add(RecordFolder.open(own, one, nodeId, known.idOf(one)));
            refuseCopies(further);
            if (!further.isEmpty()) own.needs(LEVEL_OF_FURTHER_FOLDERS);
            known.write(further);
            further.forEach(folder -> tellTrouble(folder, path));
            return new DataFolders(own, further, known.without(further));
        } catch (IOException e) {
            new DataFolders(own, further, Map.of()).close();
            throw new DataFolderException("cannot write to the data folder " + path + ": " + DataFolder.reason(e), e);
        } catch (RuntimeException e) {
            new DataFolders(own, further, Map.of()).close();
            throw e;
        }
    }

    private static void refuseCopies(List<RecordFolder> folders) {
        Set<String> ids = new HashSet<>();
        for (RecordFolder folder : folders)
            if (!ids.add(folder.id()))
                throw new DataFolderException("the data folder " + folder.path()
                        + " is a copy of another one of this node: leave one of them out");
    }

    private static void tellTrouble(RecordFolder folder, Path own) {
        if (folder.trouble() == null) return;
        LOG.warn(
                "the data folder {} cannot be used ({}). The node starts without the replicas that are there: bring it back and"
                        + " restart the node. If its disk is lost, remove its line from {} first",
                folder.path(),
                folder.trouble(),
                own.resolve(KnownFolders.FILE));
    }

    /** The node's main folder. */
    public DataFolder own() {
        return own;
    }

    public Path path() {
        return own.path();
    }

    public List<RecordFolder> further() {
        return further;
    }

    /** The ids of folders that the node used before but that are no longer configured, by path. */
    public Map<String, String> absent() {
        return absent;
    }

    /** The cluster these folders' records belong to, null before the node was first in one. */
    public @Nullable String clusterId() {
        return own.clusterId();
    }

    /**
     * Stores the cluster id permanently.
     *
     * @throws DataFolderException if a folder belongs to another cluster
     */
    public void joined(String clusterId) {
        own.joined(clusterId);
        further.forEach(folder -> folder.joined(clusterId));
    }

    @Override
    public void close() {
        further.forEach(RecordFolder::close);
        own.close();
    }
}
