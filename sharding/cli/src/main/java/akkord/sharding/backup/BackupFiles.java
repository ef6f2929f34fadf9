package akkord.sharding.backup;

import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;

/** The files that a restore reads: those of a folder or of a snapshot. */
public interface BackupFiles {

    String SCHEMAS = "schemas";
    String SECURITY = "security";
    String MIRRORS = "mirrors";

    BatchFile batches(BackupTopic topic, BackupPartition partition);

    /** Opens a file that is not a partition's, with the checksum that the manifest gives. */
    InputStream open(String name, int crc32c) throws IOException;

    static int checksum(ByteString bytes) {
        CRC32C crc = new CRC32C();
        bytes.asReadOnlyByteBufferList().forEach(crc::update);
        return (int) crc.getValue();
    }

    /** The size of all files of a partition. */
    static long bytes(BackupPartition partition) {
        return partition.getBytes()
                + partition.getEarlierList().stream()
                        .mapToLong(BackupPiece::getBytes)
                        .sum();
    }
}
