package akkord.persistence.log;

import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.WriteAheadFile;
import akkord.persistence.log.file.WriteAheadFile.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes what a crash has left in a {@link WriteAheadLog} back into the segments, before any log is opened. It does so also if the
 * machine has kept running, because after a failed flush the page cache can have bytes that the disk lacks.
 */
final class WriteAheadReplay {

    private static final int OPEN_FILES_MAX = 256;

    private record Generation(Path file, long number) {}

    private WriteAheadReplay() {}

    /** Can be interrupted and repeated: the write-ahead log's files are deleted last. */
    static void run(Path folder, List<Path> files, Force force) throws IOException {
        if (files.stream().noneMatch(Files::exists)) return;
        ByteBuffer buffer = ByteBuffer.allocate(WriteAheadFile.BUFFER_BYTES);
        Set<Path> written = new HashSet<>();
        try (FileCache segments = new FileCache(OPEN_FILES_MAX)) {
            for (Generation generation : oldestFirst(files, buffer))
                WriteAheadFile.read(generation.file(), generation.number(), buffer, entry -> {
                    Path segment = folder.resolve(entry.name());
                    // Retention and compaction delete segments without regard to their copies.
                    if (!written.contains(segment) && !Files.exists(segment)) return;
                    written.add(segment);
                    try (FileCache.Handle file = segments.acquire(segment)) {
                        write(entry, file.channel());
                    }
                });
        }
        WriteAheadLog.forceAll(written, force);
        for (Path file : files) Files.deleteIfExists(file);
        force.folder(folder);
    }

    private static List<Generation> oldestFirst(List<Path> files, ByteBuffer buffer) throws IOException {
        List<Generation> generations = new ArrayList<>();
        for (Path file : files) {
            Entry first = WriteAheadFile.first(file, buffer);
            if (first != null) generations.add(new Generation(file, first.generation()));
        }
        generations.sort((one, other) -> Long.signum(one.number() - other.number()));
        return generations;
    }

    /** A segment that ends before the entry has lost flushed bytes. Filling the gap with zeros would hide that from recovery. */
    private static void write(Entry entry, FileChannel segment) throws IOException {
        if (segment.size() < entry.position()) return;
        ByteBuffer bytes = entry.bytes();
        while (bytes.hasRemaining()) segment.write(bytes, (long) entry.position() + bytes.position());
    }
}
