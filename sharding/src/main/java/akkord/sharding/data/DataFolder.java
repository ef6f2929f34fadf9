package akkord.sharding.data;

import akkord.protocol.config.PrivateFiles;
import akkord.protocol.metadata.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A node's data folder, held by this process until closed, see {@link FolderLock}.
 */
public final class DataFolder implements AutoCloseable {

    /** The journal's folder. It is created when the node joins or forms a cluster. */
    private static final String JOURNAL = "journal";

    private final Path path;
    private final FolderLock lock;
    private volatile Identity identity;

    private DataFolder(Path path, FolderLock lock, Identity identity) {
        this.path = path;
        this.lock = lock;
        this.identity = identity;
    }

    /**
     * Creates the folder if necessary, locks it and checks that it belongs to this node.
     *
     * @throws DataFolderException if it cannot be created or read, is in use, or belongs to another node
     */
    public static DataFolder open(Path path, int nodeId) {
        FolderLock lock = null;
        try {
            PrivateFiles.createFolders(path);
            lock = lock(path);
            Identity identity = Identity.read(path);
            if (identity == null || isUnused(path, identity)) {
                identity = new Identity(nodeId, null, null);
                identity.write(path);
            }
            if (identity.folderId() != null)
                throw new DataFolderException("the data folder " + path + " holds only records of node "
                        + identity.nodeId() + ": name the node's own folder first");
            if (identity.nodeId() != nodeId)
                throw new DataFolderException("the data folder " + path + " belongs to node " + identity.nodeId()
                        + ", not to node " + nodeId
                        + ": start with --node-id " + identity.nodeId() + " or with another --data");
            return new DataFolder(path, lock, identity);
        } catch (IOException e) {
            close(lock);
            throw new DataFolderException("cannot use the data folder " + path + ": " + reason(e), e);
        } catch (RuntimeException e) {
            close(lock);
            throw e;
        }
    }

    /**
     * Keeps a node upgraded from 0.1.0, which ignored {@code log.dirs}, from starting empty in the folder that this
     * setting names.
     *
     * @param former the folder that 0.1.0 uses with the same settings
     * @throws DataFolderException if {@code former} holds a node from before the upgrade and {@code named} holds none
     */
    public static void checkNotLeftBehind(Path former, Path named) {
        if (Identity.isIn(named) || !Identity.isIn(former)) return;
        Path left = former.toAbsolutePath().normalize();
        try {
            Identity identity = Identity.read(left);
            if (identity == null || identity.format() > FeatureLevel.FIRST || isUnused(left, identity)) return;
        } catch (IOException e) {
            throw new DataFolderException("cannot read the data folder " + left + ": " + reason(e), e);
        }
        throw new DataFolderException("log.dirs names " + named + ", but 0.1.0 did not read that setting and has kept"
                + " its data in " + left
                + ": remove log.dirs or move that folder there; or begin a new node with --data "
                + named);
    }

    /** Whether the folder holds only the node id left by a refused start. That id does not bind the next start. */
    static boolean isUnused(Path path, Identity identity) {
        return identity.clusterId() == null && !Files.exists(path.resolve(JOURNAL));
    }

    public Path path() {
        return path;
    }

    /** The cluster this folder's records belong to, null before the node was first in one. */
    public @Nullable String clusterId() {
        return identity.clusterId();
    }

    /**
     * Stores the cluster id permanently.
     *
     * @throws DataFolderException if the folder belongs to another cluster
     */
    public void joined(String clusterId) {
        String known = identity.clusterId();
        if (clusterId.equals(known)) return;
        if (known != null) throw otherCluster(clusterId);
        write(identity.inCluster(clusterId));
    }

    /** The highest level that {@link #needs} was given. */
    public int featureLevel() {
        return identity.format();
    }

    /** From now on builds that do not know this feature level refuse the folder. @throws DataFolderException if it cannot be written */
    public void needs(int featureLevel) {
        if (featureLevel > identity.format()) write(identity.withFormat(featureLevel));
    }

    private void write(Identity changed) {
        try {
            changed.write(path);
            identity = changed;
        } catch (IOException e) {
            throw new DataFolderException("cannot write to the data folder " + path + ": " + reason(e), e);
        }
    }

    private DataFolderException otherCluster(String clusterId) {
        return new DataFolderException("the data folder " + path + " belongs to cluster " + identity.clusterId()
                + ", but this is cluster " + clusterId + ": start with another --data or --join");
    }

    @Override
    public void close() {
        close(lock);
    }

    /** Makes the folder private to this user, and locks it. */
    static FolderLock lock(Path path) throws IOException {
        // the log.dirs of a server.properties; Kafka would take our folders there for partitions
        if (Files.exists(path.resolve("meta.properties")) && Identity.read(path) == null)
            throw new DataFolderException(
                    "the data folder " + path + " holds the data of Apache Kafka, which Akkord does not read:"
                            + " name empty folders in log.dirs, and copy the topics with MirrorMaker");
        PrivateFiles.restrict(path);
        FolderLock lock = FolderLock.take(path);
        if (lock != null) return lock;
        OptionalLong holder = FolderLock.holder(path);
        throw new DataFolderException("the data folder " + path + " is in use"
                + (holder.isPresent() ? " by process " + holder.getAsLong() : "")
                + ": stop that node or start with another --data");
    }

    static void close(@Nullable FolderLock lock) {
        if (lock == null) return;
        try {
            lock.close();
        } catch (IOException e) {
            throw new DataFolderException("cannot release the data folder's lock: " + reason(e), e);
        }
    }

    static String reason(IOException e) {
        String message = e.getMessage();
        return e.getClass().getSimpleName().replace("Exception", "") + (message == null ? "" : " (" + message + ")");
    }
}
