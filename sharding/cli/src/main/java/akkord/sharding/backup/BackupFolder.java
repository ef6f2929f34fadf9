package akkord.sharding.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.PrivateFiles;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupPiece;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.TopicSelection;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * A backup's files. {@code records/} holds each partition's batches as they were in its log, the schemas and the users. {@code manifest} describes
 * the backup and is written last, so a backup without it is unfinished.
 */
public final class BackupFolder implements BackupFiles {

    private static final String MANIFEST = "manifest";
    private static final String RECORDS = "records";
    private static final String FORMAT = "# Akkord backup, format 1\n";
    /** With schemas, users or shared files. Older versions refuse this format, instead of restoring only a part. */
    private static final String EXTENDED_FORMAT = "# Akkord backup, format 2\n";

    /** With the retention that topics inherit, live queries or mirrors. */
    private static final String THIRD_FORMAT = "# Akkord backup, format 3\n";

    private static final String CHECKSUM = "# crc32c ";

    private final Path path;

    public BackupFolder(Path path) {
        this.path = path;
    }

    /** Refuses a folder that holds anything. */
    void checkUnused() throws IOException {
        if (!Files.exists(path)) return;
        if (!Files.isDirectory(path)) throw new BackupException(path + " is no folder: name a new or an empty one.");
        try (Stream<Path> present = Files.list(path)) {
            if (present.findAny().isPresent())
                throw new BackupException(path + " is not empty: name a new or an empty folder.");
        }
    }

    /**
     * Creates the folder; fails for the second of two backups into the same one. Only the owner may read the backup.
     */
    void create() throws IOException {
        try {
            PrivateFiles.createFolder(PrivateFiles.createFolders(path).resolve(RECORDS));
        } catch (IOException failed) {
            throw new BackupException("Nothing can be written to " + path + " (" + failed + ").", failed);
        }
    }

    /** Named by topic id, because topic names may be too long for a file or differ only in case. */
    Path file(BackupTopic topic, BackupPartition partition) {
        return path.resolve(RECORDS).resolve(TopicId.parse(topic.getId()) + "-" + partition.getPartition() + ".log");
    }

    /** A file that an incremental backup shares with an earlier one. */
    Path file(BackupTopic topic, BackupPartition partition, BackupPiece piece) {
        return path.resolve(RECORDS)
                .resolve(TopicId.parse(topic.getId()) + "-" + partition.getPartition() + "-" + piece.getEndOffset()
                        + ".log");
    }

    /** All files of a partition, in the order of their offsets. */
    List<BatchFile.Part> files(BackupTopic topic, BackupPartition partition) {
        List<BatchFile.Part> files = new ArrayList<>();
        for (BackupPiece piece : partition.getEarlierList())
            files.add(new BatchFile.Part(file(topic, partition, piece), piece.getBytes(), piece.getCrc32C()));
        if (partition.getBytes() > 0)
            files.add(new BatchFile.Part(file(topic, partition), partition.getBytes(), partition.getCrc32C()));
        return files;
    }

    @Override
    public BatchFile batches(BackupTopic topic, BackupPartition partition) {
        return new BatchFile(files(topic, partition));
    }

    /** Undoes {@link #create} and all writes since. */
    void deleteRecords() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path.resolve(RECORDS))) {
            for (Path file : files) Files.delete(file);
        }
        Files.delete(path.resolve(RECORDS));
    }

    void deleteFiles(BackupTopic topic) throws IOException {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(path.resolve(RECORDS), TopicId.parse(topic.getId()) + "-*")) {
            for (Path file : files) Files.deleteIfExists(file);
        }
    }

    Path file(String name) {
        return path.resolve(RECORDS).resolve(name);
    }

    @Override
    public InputStream open(String name, int crc32c) throws IOException {
        return Files.newInputStream(file(name));
    }

    /** Writes the manifest durably, which completes the backup. The partition files are already synced. */
    void finish(BackupContents contents) throws IOException {
        forceNames(path.resolve(RECORDS));
        String text = format(contents) + TextFormat.printer().printToString(contents);
        Path partial = Files.writeString(
                PrivateFiles.createFile(path.resolve(MANIFEST + ".partial")), text + checksumLine(text));
        try (FileChannel file = FileChannel.open(partial, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        Files.move(partial, path.resolve(MANIFEST), StandardCopyOption.ATOMIC_MOVE);
        forceNames(path);
    }

    private static String format(BackupContents contents) {
        if (contents.hasMirrors()
                || contents.getTopicsList().stream()
                        .anyMatch(topic -> topic.getInheritedCount() > 0 || topic.getInternal() || topic.getMirrored()))
            return THIRD_FORMAT;
        return isExtended(contents) ? EXTENDED_FORMAT : FORMAT;
    }

    private static boolean isExtended(BackupContents contents) {
        return contents.hasSchemas()
                || contents.hasSecurity()
                || contents.getVirtualHostsCount() > 0
                || contents.getTopicsList().stream()
                        .flatMap(topic -> topic.getPartitionsList().stream())
                        .anyMatch(partition -> partition.getEarlierCount() > 0);
    }

    private void forceNames(Path folder) throws IOException {
        if (!isPosix()) return;
        try (FileChannel names = FileChannel.open(folder)) {
            names.force(true);
        }
    }

    private boolean isPosix() {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static String checksumLine(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(UTF_8));
        return CHECKSUM + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }

    /**
     * Verifies the sizes and checksums of the topics' files and returns their part of the manifest.
     *
     * @param topics if empty, the whole backup
     */
    public BackupContents verified(Set<String> topics) throws IOException {
        BackupContents contents = TopicSelection.of(manifest(), topics, "backup");
        for (BackupTopic topic : contents.getTopicsList())
            for (BackupPartition partition : topic.getPartitionsList())
                for (BatchFile.Part file : files(topic, partition))
                    verify(topic.getName() + "-" + partition.getPartition(), file.path(), file.bytes(), file.crc32c());
        if (contents.hasSecurity())
            verify(
                    "the users, ACLs and quotas",
                    file(SECURITY),
                    contents.getSecurity().getBytes(),
                    contents.getSecurity().getCrc32C());
        if (contents.hasSchemas())
            verify(
                    "the schemas",
                    file(SCHEMAS),
                    contents.getSchemas().getBytes(),
                    contents.getSchemas().getCrc32C());
        if (contents.hasMirrors())
            verify(
                    "the mirrors",
                    file(MIRRORS),
                    contents.getMirrors().getBytes(),
                    contents.getMirrors().getCrc32C());
        return contents;
    }

    BackupContents manifest() throws IOException {
        Path file = path.resolve(MANIFEST);
        if (!Files.exists(file))
            throw new BackupException(
                    Files.exists(path.resolve(RECORDS))
                            ? "The backup in " + path + " was not finished: it has no manifest."
                            : "There is no backup in " + path + ".");
        String whole = new String(Files.readAllBytes(file), UTF_8);
        String text = whole.substring(0, Math.max(0, whole.lastIndexOf(CHECKSUM)));
        if (!whole.equals(text + checksumLine(text)))
            throw new BackupException("The backup is damaged: " + file + " does not have its checksum.");
        if (Stream.of(FORMAT, EXTENDED_FORMAT, THIRD_FORMAT).noneMatch(text::startsWith))
            throw new BackupException(
                    "The backup in " + path + " has a format that only a newer version of Akkord reads.");
        return TextFormat.parse(text, BackupContents.class);
    }

    static void verify(String what, Path file, long bytes, int crc32c) throws IOException {
        String damaged = "The backup of " + what + " is damaged: " + file;
        if (!Files.exists(file)) throw new BackupException(damaged + " is missing.");
        if (Files.size(file) != bytes)
            throw new BackupException(damaged + " has " + Files.size(file) + " bytes instead of " + bytes + ".");
        try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            if ((int) in.getChecksum().getValue() != crc32c)
                throw new BackupException(damaged + " does not have its checksum.");
        }
    }
}
