package akkord.sharding.backup;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.backup.cluster.BatchSource;
import akkord.sharding.client.ServerAddress;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Writes a backup into a folder, with one new file for each partition. Thread-safe. */
final class FolderDestination implements BackupDestination {

    private static final int PARTITIONS_AT_A_TIME = 4;

    private final BackupFolder folder;
    private final @Nullable EarlierBackup earlier;
    private final BackupListener listener;
    private final Set<String> withCopiedMarkers = new HashSet<>();

    /** @param earlier null for a full backup */
    FolderDestination(BackupFolder folder, @Nullable EarlierBackup earlier, BackupListener listener) {
        this.earlier = earlier;

        this.folder = folder;
        this.listener = listener;
    }

    @Override
    public int batchBytesMax() {
        return 0;
    }

    @Override
    public int partitionsAtATime() {
        return PARTITIONS_AT_A_TIME;
    }

    /** Drops the fields that only snapshots need, and that older versions cannot read. */
    @Override
    public BackupContents begin(BackupContents cut) throws IOException {
        folder.create();
        BackupContents.Builder contents = cut.toBuilder();
        for (BackupTopic.Builder topic : contents.getTopicsBuilderList())
            topic.getPartitionsBuilderList()
                    .forEach(partition -> partition.clearLeaderEpoch().clearLogBytes());
        return contents.build();
    }

    @Override
    public void discard(BackupTopic topic) throws IOException {
        listener.remark("the topic " + topic.getName() + " was deleted meanwhile, and is left out");
        folder.deleteFiles(topic);
    }

    @Override
    public void write(String name, ByteString bytes) throws IOException {
        Files.write(folder.file(name), bytes.toByteArray(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    }

    @Override
    public void finish(BackupContents contents) throws IOException {
        folder.finish(contents);
    }

    @Override
    public BackupPartition copy(BatchSource source, BackupTopic topic, BackupPartition cut)
            throws IOException, InterruptedException {
        if (cut.getStartOffset() >= cut.getEndOffset()) return cut;
        BackupPartition.Builder copied = cut.toBuilder();
        if (earlier != null) copied.addAllEarlier(earlier.link(topic, cut, source, folder));
        try (FileChannel file =
                FileChannel.open(folder.file(topic, cut), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (!fill(source, file, topic, copied)) file.truncate(0);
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
    private boolean fill(BatchSource source, FileChannel file, BackupTopic topic, BackupPartition.Builder partition)
            throws IOException, InterruptedException {
        CRC32C crc = new CRC32C();
        ServerAddress node = null;
        int pieces = partition.getEarlierCount();
        long offset = pieces == 0
                ? partition.getStartOffset()
                : partition.getEarlier(pieces - 1).getEndOffset();
        while (offset < partition.getEndOffset()) {
            BatchSource.Batches read = source.read(topic, partition.build(), offset);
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
