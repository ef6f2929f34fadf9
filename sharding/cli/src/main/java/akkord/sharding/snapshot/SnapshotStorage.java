package akkord.sharding.snapshot;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** The place where a node keeps one snapshot. A file appears whole or not at all. All methods block; any thread. */
public interface SnapshotStorage {

    /** Returns up to {@code length} bytes; empty if there is no such file. */
    Optional<ByteString> read(String name, long position, int length) throws IOException;

    void write(String name, ByteString bytes) throws IOException;

    void delete(String name) throws IOException;

    Set<String> names() throws IOException;
}
