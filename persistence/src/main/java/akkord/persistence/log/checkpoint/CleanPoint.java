package akkord.persistence.log.checkpoint;

import akkord.persistence.log.compaction.CompactionState;
import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores a log's {@link CompactionState} in the file {@code <offset>.compacted}. The name is the offset below which the log is
 * clean; if there are several files, the smallest counts. The content says which tombstones are removed next, and when.
 *
 * <p>A missing or incomplete file costs one more pass. Version 0.2.0 ignores the content and writes an empty file. That does not
 * count either, because its passes left batches that depend on their transaction markers.
 */
public final class CleanPoint {

    public static final String SUFFIX = ".compacted";

    private static final int BYTES = 2 * Long.BYTES;

    private CleanPoint() {}

    /** The dirty part begins at the first unreadable batch: after a restart there may be enough memory to read it. */
    public static CompactionState read(Path folder) throws IOException {
        long offset = offsets(folder).stream().mapToLong(Long::longValue).min().orElse(-1);
        if (offset < 0) return CompactionState.NONE;
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(LogFiles.file(folder, offset, SUFFIX)));
        if (content.remaining() < BYTES) return CompactionState.NONE;
        return new CompactionState(offset, offset, Math.min(content.getLong(), offset), content.getLong());
    }

    public static void write(Path folder, CompactionState state) throws IOException {
        List<Long> former = offsets(folder);
        ByteBuffer content =
                ByteBuffer.allocate(BYTES).putLong(state.removableBelow()).putLong(state.removableAtMillis());
        Files.write(LogFiles.file(folder, state.cleanBelow(), SUFFIX), content.array());
        for (long other : former)
            if (other != state.cleanBelow()) Files.deleteIfExists(LogFiles.file(folder, other, SUFFIX));
    }

    /** Whether a file names an offset above {@code offset}, whatever its content. */
    public static boolean isAbove(Path folder, long offset) throws IOException {
        return offsets(folder).stream().anyMatch(named -> named > offset);
    }

    private static List<Long> offsets(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> LogFiles.offset(file, SUFFIX))
                    .filter(offset -> offset >= 0)
                    .toList();
        }
    }
}
