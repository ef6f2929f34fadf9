package akkord.persistence.store;

import java.io.IOException;
import java.util.List;

/**
 * Objects by key. The parts of a key are separated by slashes. An object appears whole or not at all. All methods block, and
 * any thread may call them.
 */
public interface ObjectStore extends AutoCloseable {

    /** Returns when the object is durable and the store has compared it with the content's checksum. */
    void put(String key, Content content) throws IOException;

    /** As {@link #put}, for an object that is soon replaced or deleted. A versioned bucket then keeps nothing of it. */
    default void putShortLived(String key, Content content) throws IOException {
        put(key, content);
    }

    /**
     * Declares that {@code folder} has objects from now on. A store whose contents can vanish without an error, such as a file system
     * that is unmounted, then fails every request while the folder is missing.
     */
    default void expect(String folder) {}

    /** Up to {@code length} bytes from {@code position} on; fewer if the object ends before. */
    byte[] get(String key, long position, int length) throws IOException;

    void copy(String fromKey, String toKey) throws IOException;

    /** Does nothing if there is no such object. */
    void delete(String key) throws IOException;

    /** Visits the keys below {@code folder}, which ends with a slash. The visitor may delete them. */
    void list(String folder, Visitor visitor) throws IOException;

    /** The names of the folders directly below {@code folder}, which is empty or ends with a slash. */
    List<String> folders(String folder) throws IOException;

    /** The object's full name, for messages. */
    String nameOf(String key);

    @Override
    default void close() {}

    /** Receives the keys of a listing. */
    interface Visitor {
        void visit(String key) throws IOException;
    }
}
