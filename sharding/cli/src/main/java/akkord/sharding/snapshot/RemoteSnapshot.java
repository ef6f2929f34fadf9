package akkord.sharding.snapshot;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.ReadSnapshotRequest;
import akkord.protocol.grpc.v1.ReadSnapshotResponse;
import akkord.sharding.backup.BackupFiles;
import akkord.sharding.backup.BatchFile;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.AkkordClient;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A snapshot as a restore reads it, through a node. */
public final class RemoteSnapshot implements BackupFiles {

    private final AkkordClient node;
    private final ReadSnapshotRequest which;

    private RemoteSnapshot(AkkordClient node, ReadSnapshotRequest.Builder which) {
        this.node = node;
        this.which = which.build();
    }

    public static RemoteSnapshot inStore(AkkordClient node, String clusterId) {
        return new RemoteSnapshot(node, ReadSnapshotRequest.newBuilder().setClusterId(clusterId));
    }

    public static RemoteSnapshot ofSite(AkkordClient node, String mirror) {
        return new RemoteSnapshot(node, ReadSnapshotRequest.newBuilder().setMirror(mirror));
    }

    /** Empty if there is no readable manifest. */
    public Optional<BackupContents> manifest() throws IOException {
        for (String name : SnapshotManifest.FILES) {
            Optional<BackupContents> contents = SnapshotManifest.decode(download(name));
            if (contents.isPresent()) return contents;
        }
        return Optional.empty();
    }

    /** Verifies every file, and returns the contents without the damaged and missing ones, each of which it names to {@code losses}. */
    public BackupContents intact(BackupContents contents, Consumer<String> losses) throws IOException {
        BackupContents.Builder intact = contents.toBuilder();
        Consumer<String> damaged = what -> losses.accept(what + ": their file in the snapshot is damaged or missing");
        for (BackupTopic.Builder topic : intact.getTopicsBuilderList())
            for (BackupPartition.Builder partition : topic.getPartitionsBuilderList())
                dropDamaged(topic.getName(), partition, damaged);
        if (contents.hasSchemas() && isDamaged(SCHEMAS, contents.getSchemas().getCrc32C())) {
            intact.clearSchemas();
            damaged.accept("the schemas");
        }
        if (contents.hasMirrors() && isDamaged(MIRRORS, contents.getMirrors().getCrc32C())) {
            intact.clearMirrors();
            damaged.accept("the mirrors");
        }
        if (contents.hasSecurity() && isDamaged(SECURITY, contents.getSecurity().getCrc32C())) {
            intact.clearSecurity();
            damaged.accept("the users, ACLs and quotas");
        }
        return intact.build();
    }

    private void dropDamaged(String topic, BackupPartition.Builder partition, Consumer<String> damaged)
            throws IOException {
        List<BackupPiece> pieces = List.copyOf(partition.getEarlierList());
        partition.clearEarlier();
        long from = partition.getStartOffset();
        for (BackupPiece piece : pieces) {
            if (BackupFiles.checksum(download(piece.getFile())) == piece.getCrc32C()) partition.addEarlier(piece);
            else
                damaged.accept("the offsets " + from + " to " + (piece.getEndOffset() - 1) + " of " + topic + "-"
                        + partition.getPartition());
            from = piece.getEndOffset();
        }
    }

    private boolean isDamaged(String name, int crc32c) throws IOException {
        return BackupFiles.checksum(download(SnapshotManifest.fileOf(name, crc32c))) != crc32c;
    }

    @Override
    public BatchFile batches(BackupTopic topic, BackupPartition partition) {
        return new BatchFile(
                partition.getEarlierList().stream()
                        .map(piece -> new BatchFile.Part(Path.of(piece.getFile()), piece.getBytes(), piece.getCrc32C()))
                        .toList(),
                part -> verified(part.path().toString(), part.crc32c()));
    }

    @Override
    public InputStream open(String name, int crc32c) throws IOException {
        return verified(SnapshotManifest.fileOf(name, crc32c), crc32c);
    }

    private InputStream verified(String file, int crc32c) throws IOException {
        ByteString bytes = download(file);
        if (BackupFiles.checksum(bytes) != crc32c)
            throw new BackupException(
                    "The snapshot's file " + file + " has changed since it was checked. Does its cluster still run?");
        return bytes.newInput();
    }

    /** Empty if the file is missing. */
    private ByteString download(String file) throws IOException {
        ByteString bytes = ByteString.EMPTY;
        try {
            while (true) {
                ReadSnapshotRequest request = which.toBuilder()
                        .setFile(file)
                        .setPosition(bytes.size())
                        .build();
                ReadSnapshotResponse part = Retries.of(() -> node.call(BackupsMethods.READ_SNAPSHOT, request));
                bytes = bytes.concat(part.getBytes());
                if (!part.getMore()) return bytes;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new BackupException("The restore was interrupted.", interrupted);
        }
    }
}
