package akkord.sharding.backup;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.backup.cluster.BatchSource;
import com.google.protobuf.ByteString;
import java.io.IOException;

/** Where a {@link Backup} writes: a folder or a snapshot. */
public interface BackupDestination {

    /** The largest batch to read; 0 for any. */
    int batchBytesMax();

    int partitionsAtATime();

    /** Prepares the writing, and marks the topics whose records are not to be copied. */
    BackupContents begin(BackupContents cut) throws IOException;

    /** Copies the partition's batches, and returns it as the manifest will have it. Any thread. */
    BackupPartition copy(BatchSource source, BackupTopic topic, BackupPartition cut)
            throws IOException, InterruptedException;

    /** Drops the records of a topic that was deleted during the copy. */
    void discard(BackupTopic topic) throws IOException;

    /** Stores a file that is not a partition's. */
    void write(String name, ByteString bytes) throws IOException;

    /** Writes the manifest, which completes the backup. */
    void finish(BackupContents contents) throws IOException;
}
