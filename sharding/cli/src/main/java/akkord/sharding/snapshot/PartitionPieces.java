package akkord.sharding.snapshot;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.backup.BackupFiles;
import akkord.sharding.backup.cluster.BatchSource;
import akkord.sharding.client.ServerAddress;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/** Brings one partition's files in a snapshot up to a new cut. It reads only the new batches where that gives the same records. */
final class PartitionPieces {

    private final SnapshotStorage files;
    private final BatchSource source;
    private final BackupTopic topic;
    private final BackupPartition.Builder partition;
    private final int pieceBytes;
    private final List<BackupPiece> pieces = new ArrayList<>();

    /** @param pieceBytes the size up to which a file grows */
    PartitionPieces(SnapshotStorage files, BatchSource source, BackupTopic topic, BackupPartition cut, int pieceBytes) {
        this.files = files;
        this.source = source;
        this.topic = topic;
        this.partition = cut.toBuilder();
        this.pieceBytes = pieceBytes;
    }

    /** @param earlier the partition in the last snapshot; without files if there is none to build on */
    BackupPartition update(BackupPartition earlier) throws IOException, InterruptedException {
        if (partition.getStartOffset() >= partition.getEndOffset()) return partition.build();
        earlier.getEarlierList().stream()
                .filter(piece -> piece.getEndOffset() > partition.getStartOffset())
                .forEach(pieces::add);
        if (!pieces.isEmpty() && (isBloated() || !continues(earlier))) pieces.clear();
        while (!copyRest()) pieces.clear();
        return partition.addAllEarlier(pieces).build();
    }

    /** Whether compaction has made the log much smaller than its files. */
    private boolean isBloated() {
        return topic.getCompacted()
                && pieces.stream().mapToLong(BackupPiece::getBytes).sum() > 2 * partition.getLogBytes() + pieceBytes;
    }

    /** A log with the same batch in the same leader epoch is identical up to it. An unclean election may have replaced that batch. */
    private boolean continues(BackupPartition earlier) throws IOException, InterruptedException {
        if (earlier.getStartOffset() > partition.getStartOffset() || earlier.getEndOffset() > partition.getEndOffset())
            return false;
        if (earlier.getLeaderEpoch() == partition.getLeaderEpoch()) return true;
        ByteBuffer batch =
                source.read(topic, earlier, last().getEndOffset() - 1).bytes();
        return batch.hasRemaining() && checksumOfLast(batch) == last().getLastBatchCrc32C();
    }

    /** Returns false if the copy must begin anew. */
    private boolean copyRest() throws IOException, InterruptedException {
        // A gap in the new batches may have been the tombstone or marker of a record in the earlier files.
        boolean needsEveryOffset = topic.getCompacted() && !pieces.isEmpty();
        long offset = pieces.isEmpty() ? partition.getStartOffset() : last().getEndOffset();
        ByteString unwritten = ByteString.EMPTY;
        BackupPiece.Builder piece = BackupPiece.newBuilder();
        ServerAddress node = null;
        while (offset < partition.getEndOffset()) {
            BatchSource.Batches read = source.read(topic, partition.build(), offset);
            if (read.startOffset() > offset) {
                partition.setStartOffset(Math.min(read.startOffset(), partition.getEndOffset()));
                return false;
            }
            // Replicas compact independently.
            if (topic.getCompacted() && node != null && !node.equals(read.node())) return false;
            if (needsEveryOffset && !isDense(read.bytes(), offset)) return false;
            if (!read.bytes().hasRemaining()) break;
            node = read.node();
            offset = RecordBatch.endOffset(read.bytes());
            piece.setEndOffset(offset).setLastBatchCrc32C(checksumOfLast(read.bytes()));
            unwritten = unwritten.concat(
                    UnsafeByteOperations.unsafeWrap(read.bytes().duplicate()));
            if (unwritten.size() >= pieceBytes) {
                write(unwritten, piece);
                unwritten = ByteString.EMPTY;
            }
        }
        return unwritten.isEmpty() || mergeAndWrite(unwritten, piece);
    }

    /** Merges with the last files of a similar size, which keeps a slow partition's files few. Returns false if one of them is damaged. */
    private boolean mergeAndWrite(ByteString batches, BackupPiece.Builder piece) throws IOException {
        ByteString merged = batches;
        while (!pieces.isEmpty() && last().getBytes() <= Math.min(2L * merged.size(), pieceBytes - merged.size())) {
            BackupPiece before = pieces.remove(pieces.size() - 1);
            ByteString bytes =
                    files.read(before.getFile(), 0, (int) before.getBytes()).orElse(ByteString.EMPTY);
            if (BackupFiles.checksum(bytes) != before.getCrc32C()) return false;
            merged = bytes.concat(merged);
        }
        write(merged, piece);
        return true;
    }

    private void write(ByteString batches, BackupPiece.Builder piece) throws IOException {
        piece.setFile("records-" + UUID.randomUUID()).setBytes(batches.size()).setCrc32C(BackupFiles.checksum(batches));
        files.write(piece.getFile(), batches);
        pieces.add(piece.build());
    }

    private BackupPiece last() {
        return pieces.get(pieces.size() - 1);
    }

    private static boolean isDense(ByteBuffer batches, long from) {
        long next = from;
        for (int at = 0; at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            if (RecordBatch.baseOffset(batches, at) != next) return false;
            next += RecordBatch.recordCount(batches, at);
        }
        return next > from && next == RecordBatch.endOffset(batches);
    }

    private static int checksumOfLast(ByteBuffer batches) {
        int at = 0;
        while (at + RecordBatch.sizeInBytes(batches, at) < batches.limit()) at += RecordBatch.sizeInBytes(batches, at);
        CRC32C crc = new CRC32C();
        crc.update(batches.duplicate().position(at));
        return (int) crc.getValue();
    }
}
