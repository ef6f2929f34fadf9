package akkord.sharding.data;

import akkord.protocol.config.PrivateFiles;
import akkord.protocol.domain.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An additional folder for records, beside the {@link DataFolder}. It is either locked by this process or unusable. A
 * folder of another node prevents the start; a known folder that is now unusable does not.
 */
public final class RecordFolder implements AutoCloseable {

    private final Path path;
    private final String id;
    private final @Nullable FolderLock lock;
    private final @Nullable String trouble;
    private @Nullable Identity identity;

    private RecordFolder(
            Path path, String id, @Nullable FolderLock lock, @Nullable Identity identity, @Nullable String trouble) {
        this.path = path;
        this.id = id;
        this.lock = lock;
        this.identity = identity;
        this.trouble = trouble;
    }

    /**
     * Creates the folder if it is new, locks it and checks that it belongs to this node.
     *
     * @param own the node's main folder
     * @param knownId the id of the folder that had this path before, or null
     * @throws DataFolderException if it is in use, belongs to another node or cluster, or is new and cannot be created
     */
    static RecordFolder open(DataFolder own, Path path, int nodeId, @Nullable String knownId) {
        FolderLock lock = null;
        try {
            if (knownId == null) PrivateFiles.createFolders(path);
            else if (Identity.read(path) == null)
                return new RecordFolder(path, knownId, null, null, "it is empty or not there: is its disk mounted?");
            lock = DataFolder.lock(path);
            Identity identity = Identity.read(path);
            if (identity == null || (DataFolder.isUnused(path, identity) && !isOurs(identity, nodeId))) {
                identity =
                        new Identity(nodeId, own.clusterId(), TopicId.random().toString());
                identity.write(path);
            }
            refuseUnlessOurs(own, path, identity, nodeId);
            return new RecordFolder(path, Objects.requireNonNull(identity.folderId()), lock, identity, null);
        } catch (IOException e) {
            DataFolder.close(lock);
            if (knownId != null) return new RecordFolder(path, knownId, null, null, DataFolder.reason(e));
            throw new DataFolderException("cannot use the data folder " + path + ": " + DataFolder.reason(e), e);
        } catch (RuntimeException e) {
            DataFolder.close(lock);
            throw e;
        }
    }

    private static boolean isOurs(Identity identity, int nodeId) {
        return identity.nodeId() == nodeId && identity.folderId() != null;
    }

    private static void refuseUnlessOurs(DataFolder own, Path path, Identity identity, int nodeId) {
        if (identity.nodeId() != nodeId)
            throw new DataFolderException("the data folder " + path + " belongs to node " + identity.nodeId()
                    + ", not to node " + nodeId + ": name another one");
        if (identity.folderId() == null)
            throw new DataFolderException("the data folder " + path + " holds all of a node, not only records: name it"
                    + " first, or another one");
        String cluster = own.clusterId();
        if (cluster != null && identity.clusterId() != null && !cluster.equals(identity.clusterId()))
            throw otherCluster(path, identity, cluster);
    }

    private static DataFolderException otherCluster(Path path, Identity identity, String cluster) {
        return new DataFolderException("the data folder " + path + " belongs to cluster " + identity.clusterId()
                + ", but this is cluster " + cluster + ": name another one");
    }

    public Path path() {
        return path;
    }

    /** The folder's id, which stays the same if the folder is moved. */
    public String id() {
        return id;
    }

    /** Why the folder is unusable; null if it is usable. */
    public @Nullable String trouble() {
        return trouble;
    }

    /**
     * Stores the cluster id permanently.
     *
     * @throws DataFolderException if the folder belongs to another cluster
     */
    public void joined(String clusterId) {
        Identity known = identity;
        if (known == null || clusterId.equals(known.clusterId())) return;
        if (known.clusterId() != null) throw otherCluster(path, known, clusterId);
        try {
            identity = known.inCluster(clusterId);
            identity.write(path);
        } catch (IOException e) {
            throw new DataFolderException("cannot write to the data folder " + path + ": " + DataFolder.reason(e), e);
        }
    }

    @Override
    public void close() {
        DataFolder.close(lock);
    }
}
