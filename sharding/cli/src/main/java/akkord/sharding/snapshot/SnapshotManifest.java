package akkord.sharding.snapshot;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.sharding.backup.BackupFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The stored form of a snapshot's manifest: a version, a CRC32C, and the message {@code BackupContents}. */
final class SnapshotManifest {

    /** It is written twice, because nothing can be restored without it. */
    static final List<String> FILES = List.of("manifest", "manifest-copy");

    static final int BYTES_MAX = 128 << 20;

    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private SnapshotManifest() {}

    static ByteString encode(BackupContents contents) {
        ByteString body = contents.toByteString();
        return header(body).concat(body);
    }

    /** Empty if the bytes are damaged, or of another version. */
    static Optional<BackupContents> decode(ByteString stored) throws IOException {
        ByteString body = stored.substring(Math.min(HEADER_BYTES, stored.size()));
        return stored.startsWith(header(body)) ? Optional.of(BackupContents.parseFrom(body)) : Optional.empty();
    }

    private static ByteString header(ByteString body) {
        return ByteString.copyFrom(ByteBuffer.allocate(HEADER_BYTES)
                .putInt(VERSION)
                .putInt(BackupFiles.checksum(body))
                .flip());
    }

    /** Names a file that is not a partition's by its checksum, so that a new version leaves that of the last manifest alone. */
    static String fileOf(String name, int crc32c) {
        return name + "-" + HexFormat.of().toHexDigits(crc32c);
    }
}
