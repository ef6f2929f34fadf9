package akkord.system;

import akkord.protocol.batch.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What can happen to the files of a node while it is down. */
final class NodeFiles {

    /** A node says so of a log that no crash can have left as it is. */
    static final String DAMAGE_TOLD = "no crash has left it so";

    /** A node says so of its journal, and does not start. */
    static final String JOURNAL_DAMAGE_TOLD = "remove that folder and start again";

    private static final String SEGMENT = ".log";

    /** In the first file of the journal's log. */
    private static final int FIRST_ENTRY = 20;

    private static final String RECOVERY_POINTS = "recovery-points";

    /** Follows the partition's name in the notes. */
    private static final String TOPIC_ID = "@.*";

    /** From the node's own notes. @param position bytes of that segment that are on the disk */
    private record Flushed(long segmentBase, long position) {}

    private NodeFiles() {}

    /**
     * As after a loss of power at the worst moment: of every log only what the node's recovery points know to be on the
     * disk is left, and the machine has booted since. That is the fate of a node with {@code akkord.durability = page-cache}. Returns how many bytes went.
     */
    static long losePageCache(RunningNode node) {
        Map<String, Flushed> flushed = recoveryPoints(node.data().resolve("log"));
        long lost = 0;
        for (Path log : logs(node)) {
            Flushed kept = flushed.getOrDefault(log.getFileName().toString(), new Flushed(0, 0));
            for (Path segment : segments(log)) {
                long size = size(segment);
                long keep = base(segment) < kept.segmentBase()
                        ? size
                        : base(segment) == kept.segmentBase() ? Math.min(size, kept.position()) : 0;
                truncate(segment, keep);
                lost += size - keep;
            }
        }
        removeWriteAheadLog(node);
        editLife(node, "from-disk=true", "from-disk=false");
        bootAnew(node);
        return lost;
    }

    /** The size of the last segment of a topic's partition 0. */
    static long lastSegmentBytes(RunningNode node, String topic) {
        return size(last(node.partitionFolder(topic, 0)));
    }

    /** As after a loss of power when only so many bytes of that segment had reached the disk, and all of the other logs. */
    static void loseTail(RunningNode node, String topic, long keptBytes) {
        truncate(last(node.partitionFolder(topic, 0)), keptBytes);
        bootAnew(node);
    }

    /** The partition that has grown most since it was last flushed. */
    static Path leastFlushed(RunningNode node) {
        return logs(node).stream()
                .max(Comparator.comparingLong(log -> size(last(log)) - flushedOfLast(node, log)))
                .orElseThrow();
    }

    /** Of a record in the middle of what was written since the last flush: only that is looked at by the next start. */
    static void flipBehindFlushed(RunningNode node, Path log) {
        Path last = last(log);
        long flushed = flushedOfLast(node, log);
        if (size(last) <= flushed) throw new AssertionError("all of " + last + " is flushed");
        removeWriteAheadLog(node);
        flipBit(last, recordsAt(last, (flushed + size(last)) / 2));
    }

    private static Path last(Path log) {
        List<Path> segments = segments(log);
        return segments.get(segments.size() - 1);
    }

    private static long flushedOfLast(RunningNode node, Path log) {
        Flushed flushed = recoveryPoints(node.data().resolve("log"))
                .getOrDefault(log.getFileName().toString(), new Flushed(0, 0));
        return flushed.segmentBase() == base(last(log)) ? flushed.position() : 0;
    }

    /** It looks as if the machine had been started since the node ended. */
    static void bootAnew(RunningNode node) {
        editLife(node, "(?m)^boot=.*$", "boot=another");
    }

    /** The next start would restore the segments from it. A node with page-cache durability has none. */
    static void removeWriteAheadLog(RunningNode node) {
        try {
            for (String file : List.of("write-ahead.0", "write-ahead.1"))
                Files.deleteIfExists(node.data().resolve("log").resolve(file));
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    private static void editLife(RunningNode node, String pattern, String replacement) {
        try {
            Path life = node.data().resolve("life.properties");
            Files.writeString(life, Files.readString(life).replaceAll(pattern, replacement));
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    private static Map<String, Flushed> recoveryPoints(Path logFolder) {
        Map<String, Flushed> points = new HashMap<>();
        // removed not long ago, and not written since
        if (!Files.exists(logFolder.resolve(RECOVERY_POINTS))) return points;
        for (String line : lines(logFolder.resolve(RECOVERY_POINTS))) {
            String[] fields = line.split(" ");
            if (fields.length == 5)
                points.put(
                        fields[0].replaceFirst(TOPIC_ID, ""),
                        new Flushed(Long.parseLong(fields[3]), Long.parseLong(fields[4])));
        }
        return points;
    }

    /** Folders of all partitions. */
    static List<Path> logs(RunningNode node) {
        return files(node.data().resolve("log")).stream()
                .filter(folder -> folder.getFileName().toString().matches(".+-\\d+"))
                .toList();
    }

    /** Oldest first. */
    static List<Path> segments(Path log) {
        return files(log).stream()
                .filter(file -> file.getFileName().toString().endsWith(SEGMENT))
                .toList();
    }

    /** The same without one that was just begun. */
    static List<Path> written(Path log) {
        return segments(log).stream().filter(segment -> size(segment) > 0).toList();
    }

    /** Every file below that folder, in order. */
    static List<Path> files(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted(Comparator.naturalOrder()).toList();
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    /** The last byte of the batch that holds {@code position}: its checksum covers the records, not all of its header. */
    static long recordsAt(Path segment, long position) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
            int end = RecordBatch.sizeInBytes(bytes, 0);
            while (end <= position) end += RecordBatch.sizeInBytes(bytes, end);
            return end - 1;
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    static void flipJournal(RunningNode node) {
        flipBit(
                below(journal(node)).stream()
                        .filter(file -> file.getFileName().toString().startsWith("log_"))
                        .findFirst()
                        .orElseThrow(),
                FIRST_ENTRY);
    }

    /** So that it is copied anew from the others, as docs/internals/journal.md says. */
    static void removeJournal(RunningNode node) {
        List<Path> all = new ArrayList<>(below(journal(node)));
        Collections.reverse(all);
        try {
            for (Path file : all) Files.delete(file);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    private static Path journal(RunningNode node) {
        return node.data().resolve("journal");
    }

    /** That folder and all in it, each folder before what is in it. */
    private static List<Path> below(Path folder) {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.sorted().toList();
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    static void flipBit(Path file, long position) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            one.put(0, (byte) (one.get(0) ^ 0x10)).flip();
            channel.write(one, position);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    private static void truncate(Path file, long size) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    private static long base(Path segment) {
        String name = segment.getFileName().toString();
        return Long.parseLong(name.substring(0, name.length() - SEGMENT.length()));
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }
}
