package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.client.ServerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the stored batches of a cluster's partitions. Thread-safe. */
public interface BatchSource {

    /**
     * @param startOffset the log's current start offset
     * @param bytes never changed afterwards; empty if there are no more batches, or the log starts after the requested offset
     */
    record Batches(ServerAddress node, long startOffset, ByteBuffer bytes) {}

    /** A batch exceeds the reader's limit. */
    final class TooLargeException extends IOException {

        private static final long serialVersionUID = 1L;

        TooLargeException(String sentence) {
            super(sentence);
        }
    }

    /** Reads some batches from the offset on, below the partition's end offset. */
    Batches read(BackupTopic topic, BackupPartition partition, long offset) throws IOException, InterruptedException;
}
