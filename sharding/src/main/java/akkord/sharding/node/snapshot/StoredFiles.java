package akkord.sharding.node.snapshot;

import akkord.persistence.store.Content;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreException;
import akkord.sharding.snapshot.SnapshotStorage;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot's files in a folder of an object store.
 *
 * @param folder ends with a slash
 */
record StoredFiles(ObjectStore store, String folder, Guard guard) implements SnapshotStorage {

    /** Throws if this node may not change the files now. */
    interface Guard {
        void check() throws IOException;
    }

    @Override
    public Optional<ByteString> read(String name, long position, int length) throws IOException {
        try {
            return Optional.of(UnsafeByteOperations.unsafeWrap(store.get(folder + name, position, length)));
        } catch (StoreException failed) {
            if (failed.kind() == StoreException.Kind.BAD_OBJECT) return Optional.empty();
            throw failed;
        }
    }

    @Override
    public void write(String name, ByteString bytes) throws IOException {
        guard.check();
        store.putShortLived(folder + name, Content.of(bytes.toByteArray()));
    }

    @Override
    public void delete(String name) throws IOException {
        guard.check();
        store.delete(folder + name);
    }

    @Override
    public Set<String> names() throws IOException {
        Set<String> names = new HashSet<>();
        store.list(folder, key -> names.add(key.substring(folder.length())));
        return names;
    }
}
