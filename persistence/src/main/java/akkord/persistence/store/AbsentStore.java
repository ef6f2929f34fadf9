package akkord.persistence.store;

import java.io.IOException;
import java.util.List;

/** The store of a node that has none. */
final class AbsentStore implements ObjectStore {

    private static StoreException absent() {
        return new StoreException(
                StoreException.Kind.MISCONFIGURED,
                "this node has no object store: set akkord.store.bucket or akkord.store.folder",
                null);
    }

    @Override
    public void put(String key, Content content) throws IOException {
        throw absent();
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        throw absent();
    }

    @Override
    public void copy(String fromKey, String toKey) throws IOException {
        throw absent();
    }

    @Override
    public void delete(String key) throws IOException {
        throw absent();
    }

    @Override
    public void list(String folder, Visitor visitor) throws IOException {
        throw absent();
    }

    @Override
    public List<String> folders(String folder) throws IOException {
        throw absent();
    }

    @Override
    public String nameOf(String key) {
        return key;
    }
}
