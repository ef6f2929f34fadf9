package akkord.persistence.log.file;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The names of a log's files, and how a small file is replaced so that a crash leaves the old or the new one. */
public final class LogFiles {

    public static final Logger LOG = LoggerFactory.getLogger("akkord.log");

    public static final String LOG_SUFFIX = ".log";
    public static final String INDEX_SUFFIX = ".index";
    public static final String TIME_INDEX_SUFFIX = ".timeindex";
    public static final String ABORTED_SUFFIX = ".txnindex";
    public static final String FILTER_SUFFIX = ".filter";
    public static final String SNAPSHOT_SUFFIX = ".snapshot";
    /** Cannot occur in a topic name. */
    public static final String NOTE_SEPARATOR = "@";

    /** The most characters kept of a partition's name. The end is kept, since it is more distinctive. */
    private static final int ASIDE_CHARS_MAX = 150;

    /** Ends with the partition's number, as no other folder beside it does. */
    private static final Pattern PARTITION_FOLDER = Pattern.compile(".+-\\d{1,9}");

    /** The base offset and, for a compacted segment, a number that grows with each compaction. */
    private static final Pattern STEM = Pattern.compile("(\\d{20})(?:\\.[1-9]\\d{0,17})?");

    private static final Pattern COMPACTED = Pattern.compile("\\d{20}\\.([1-9]\\d{0,17})\\.[a-z]+");

    private LogFiles() {}

    /**
     * A log's key in the checkpoint files. It includes the topic id, so that a recreated topic does not inherit the
     * entries of its predecessor.
     */
    public static String noteName(TopicPartition partition, TopicId topicId) {
        return partition + NOTE_SEPARATOR + topicId;
    }

    public static String partitionOf(String noteName) {
        return noteName.substring(0, noteName.indexOf(NOTE_SEPARATOR));
    }

    /** Whether {@code noteName} is that of a log of this partition, of whatever topic of that name. */
    public static boolean isNoteOf(TopicPartition partition, String noteName) {
        return noteName.startsWith(partition + NOTE_SEPARATOR);
    }

    /**
     * The folder name for a log that is set aside. It cannot collide with partition folders, which end with a number,
     * and it is short even for a long topic name.
     */
    public static String aside(String noteName, String suffix) {
        String partition = partitionOf(noteName);
        String id = noteName.substring(partition.length() + NOTE_SEPARATOR.length());
        return partition.substring(Math.max(0, partition.length() - ASIDE_CHARS_MAX)) + "." + id + suffix;
    }

    public static Path folder(Path logsFolder, TopicPartition partition) {
        return logsFolder.resolve(partition.toString());
    }

    /** Twenty digits, so that names sort as offsets do. */
    public static Path file(Path folder, long baseOffset, String suffix) {
        String digits = Long.toString(baseOffset);
        return folder.resolve("0".repeat(20 - digits.length()) + digits + suffix);
    }

    /** The file of a segment's batches. @param rounds 0 unless it was compacted; larger each time */
    public static Path segment(Path folder, long baseOffset, long rounds) {
        return file(folder, baseOffset, rounds == 0 ? LOG_SUFFIX : "." + rounds + LOG_SUFFIX);
    }

    /** The compaction number in the name of a segment's file; see {@link #segment}. */
    public static long rounds(Path file) {
        Matcher name = COMPACTED.matcher(file.getFileName().toString());
        return name.matches() ? Long.parseLong(name.group(1)) : 0;
    }

    /** Another file of the same segment. */
    public static Path beside(Path segmentFile, String suffix) {
        String name = segmentFile.getFileName().toString();
        return segmentFile.resolveSibling(name.substring(0, name.length() - LOG_SUFFIX.length()) + suffix);
    }

    /** The base offset in the name of a segment file, or -1 if it is not one. */
    public static long baseOffset(Path segmentFile) {
        return offset(segmentFile, LOG_SUFFIX);
    }

    /** The offset in the name of a file of that kind, or -1 if it is not one. */
    public static long offset(Path file, String suffix) {
        String name = file.getFileName().toString();
        if (!name.endsWith(suffix)) return -1;
        Matcher stem = STEM.matcher(name.substring(0, name.length() - suffix.length()));
        if (!stem.matches()) return -1;
        try {
            return Long.parseLong(stem.group(1));
        } catch (NumberFormatException tooLarge) {
            return -1;
        }
    }

    /** Writes a file whole: a crash leaves either what was there or {@code text}. */
    static void replace(Path file, String text, Force force) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = FileChannel.open(
                fresh, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) channel.write(bytes);
            force.file(fresh, channel);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        force.folder(parent(file));
    }

    /** The names of the partition folders in {@code logsFolder}. */
    public static List<String> partitionFolders(Path logsFolder) throws IOException {
        return folders(logsFolder, PARTITION_FOLDER);
    }

    /** The names of the folders in {@code parent} that {@code pattern} matches whole. */
    public static List<String> folders(Path parent, Pattern pattern) throws IOException {
        try (Stream<Path> all = Files.list(parent)) {
            return all.filter(folder ->
                            pattern.matcher(folder.getFileName().toString()).matches())
                    .filter(Files::isDirectory)
                    .map(folder -> folder.getFileName().toString())
                    .toList();
        }
    }

    /** Removes the files in a folder, which stays. */
    public static void deleteFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : (Iterable<Path>) files::iterator) Files.deleteIfExists(file);
        }
    }

    public static Path parent(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        if (parent == null) throw new IllegalArgumentException("no parent folder: " + path);
        return parent;
    }
}
