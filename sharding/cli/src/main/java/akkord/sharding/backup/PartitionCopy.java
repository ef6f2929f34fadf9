package akkord.sharding.backup;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.client.ServerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Copies the batches of partitions into their files, up to the cut. Thread-safe. */
final class PartitionCopy {

    /**
     * @param startOffset the log's current start offset
     * @param bytes empty if there are no more batches, or the log starts after the requested offset
     */
    record Batches(ServerAddress node, long startOffset, ByteBuffer bytes) {}

    interface Source {
        Batches read(BackupTopic topic, BackupPartition partition, long offset)
                throws IOException, InterruptedException;
    }

    private final Source source;
    private final BackupFolder folder;
    private final @Nullable EarlierBackup earlier;
    private final BackupListener listener;
    private final Set<String> withCopiedMarkers = new HashSet<>();

    /** @param earlier null for a full backup */
    PartitionCopy(Source source, BackupFolder folder, @Nullable EarlierBackup earlier, BackupListener listener) {
        this.earlier = earlier;
        this.source = source;
        this.folder = folder;
        this.listener = listener;
    }

    /** @return the partition for the manifest, once its file is on the disk */
    BackupPartition copy(BackupTopic topic, BackupPartition cut) throws IOException, InterruptedException {
        if (cut.getStartOffset() >= cut.getEndOffset()) return cut;
        BackupPartition.Builder copied = cut.toBuilder();
        if (earlier != null) copied.addAllEarlier(earlier.link(topic, cut, source, folder));
        try (FileChannel file =
                FileChannel.open(folder.file(topic, cut), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (!fill(file, topic, copied)) file.truncate(0);
            file.force(true);
        }
        if (copied.getStartOffset() > cut.getStartOffset())
            synchronized (this) {
                listener.remark("the records of " + topic.getName() + "-" + cut.getPartition() + " below offset "
                        + copied.getStartOffset() + " were deleted meanwhile, and are left out");
            }
        return copied.build();
    }

    /**
     * Returns false if the copy must restart, because the log start moved past it or a compacted partition changed its
     * leader.
     */
    private boolean fill(FileChannel file, BackupTopic topic, BackupPartition.Builder partition)
            throws IOException, InterruptedException {
        CRC32C crc = new CRC32C();
        ServerAddress node = null;
        int pieces = partition.getEarlierCount();
        long offset = pieces == 0
                ? partition.getStartOffset()
                : partition.getEarlier(pieces - 1).getEndOffset();
        while (offset < partition.getEndOffset()) {
            Batches read = source.read(topic, partition.build(), offset);
            if (read.startOffset() > offset) {
                partition.setStartOffset(Math.min(read.startOffset(), partition.getEndOffset()));
                for (BackupPiece piece : partition.getEarlierList())
                    Files.delete(folder.file(topic, partition.build(), piece));
                partition.clearEarlier();
                return false;
            }
            // replicas compact independently: this one may have dropped the tombstone of a key copied from the other
            if (topic.getCompacted() && node != null && !node.equals(read.node())) return false;
            node = read.node();
            ByteBuffer bytes = read.bytes();
            if (!bytes.hasRemaining()) break;
            offset = RecordBatch.endOffset(bytes);
            count(topic, bytes);
            crc.update(bytes.duplicate());
            while (bytes.hasRemaining()) file.write(bytes);
        }
        partition.setBytes(file.size()).setCrc32C((int) crc.getValue());
        return true;
    }

    /** The topics in which the marker of a mirrored transaction was read. */
    synchronized Set<String> topicsWithCopiedMarkers() {
        return Set.copyOf(withCopiedMarkers);
    }

    private synchronized void count(BackupTopic topic, ByteBuffer bytes) {
        long records = 0;
        for (int at = 0; at < bytes.limit(); at += RecordBatch.sizeInBytes(bytes, at))
            if (!RecordBatch.isControl(bytes, at)) records += RecordBatch.recordCount(bytes, at);
            else if (CopiedBatches.isCopied(RecordBatch.producerId(bytes, at))) withCopiedMarkers.add(topic.getName());
        listener.copied(records, bytes.limit());
    }
}
