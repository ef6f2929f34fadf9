package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.backup.cluster.BatchSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The backup on which an incremental one builds. Its files are taken over as hard links, so each backup is complete by itself and
 * any of them may be deleted. Thread-safe.
 */
final class EarlierBackup {

    private final BackupFolder earlier;
    private final Map<String, BackupTopic> topicsById = new HashMap<>();

    EarlierBackup(BackupFolder earlier) throws IOException {
        this.earlier = earlier;
        for (BackupTopic topic : earlier.manifest().getTopicsList()) topicsById.put(topic.getId(), topic);
    }

    /**
     * Links the files that still hold records of the partition, and returns them in order. There are none if the topic is compacted,
     * since the tombstone of a record in them may be gone, or if the log no longer has their last batch.
     */
    List<BackupPiece> link(BackupTopic topic, BackupPartition cut, BatchSource cluster, BackupFolder to)
            throws IOException, InterruptedException {
        BackupTopic before = topicsById.get(topic.getId());
        if (before == null
                || before.getCompacted()
                || topic.getCompacted()
                || cut.getPartition() >= before.getPartitionsCount()) return List.of();
        BackupPartition old = before.getPartitions(cut.getPartition());
        List<BatchFile.Part> files = earlier.files(before, old);
        boolean overlaps = old.getStartOffset() <= cut.getStartOffset()
                && cut.getStartOffset() < old.getEndOffset()
                && old.getEndOffset() <= cut.getEndOffset();
        if (files.isEmpty() || !overlaps) return List.of();
        for (BatchFile.Part file : files)
            BackupFolder.verify(topic.getName() + "-" + cut.getPartition(), file.path(), file.bytes(), file.crc32c());
        if (!isContinued(topic, old, files.get(files.size() - 1), cluster)) return List.of();
        List<BackupPiece> linked = new ArrayList<>();
        for (int at = 0; at < files.size(); at++) {
            BatchFile.Part file = files.get(at);
            long endOffset = at < old.getEarlierCount() ? old.getEarlier(at).getEndOffset() : old.getEndOffset();
            if (endOffset <= cut.getStartOffset()) continue;
            BackupPiece piece = BackupPiece.newBuilder()
                    .setEndOffset(endOffset)
                    .setBytes(file.bytes())
                    .setCrc32C(file.crc32c())
                    .build();
            linkOrCopy(file.path(), to.file(topic, cut, piece));
            linked.add(piece);
        }
        return linked;
    }

    /** A log with the same batch in the same leader epoch is identical up to it. An unclean election may have replaced it. */
    private static boolean isContinued(
            BackupTopic topic, BackupPartition old, BatchFile.Part newest, BatchSource cluster)
            throws IOException, InterruptedException {
        ByteBuffer last = ByteBuffer.allocate(0);
        try (BatchFile file = new BatchFile(List.of(newest))) {
            while (file.hasNext()) last = file.next();
        }
        return last.equals(
                cluster.read(topic, old, RecordBatch.lastOffset(last, 0)).bytes());
    }

    private static void linkOrCopy(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from);
        } catch (FileSystemException | UnsupportedOperationException noLinks) {
            try (FileChannel copy = FileChannel.open(Files.copy(from, to), StandardOpenOption.WRITE)) {
                copy.force(true);
            }
        }
    }
}
