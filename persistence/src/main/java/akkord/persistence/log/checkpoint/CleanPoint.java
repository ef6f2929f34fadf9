package akkord.persistence.log.checkpoint;

import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Up to where a log was compacted, as the name of an empty file {@code <offset>.compacted}. The smallest counts, and none is 0:
 * what is lost of it costs a pass over what is clean already.
 */
public final class CleanPoint {

    public static final String SUFFIX = ".compacted";

    private CleanPoint() {}

    public static long noted(Path folder) throws IOException {
        return all(folder).stream().mapToLong(Long::longValue).min().orElse(0);
    }

    public static void note(Path folder, long offset) throws IOException {
        List<Long> former = all(folder);
        if (former.equals(List.of(offset))) return;
        Files.write(LogFiles.file(folder, offset, SUFFIX), new byte[0]);
        for (long other : former) if (other != offset) Files.deleteIfExists(LogFiles.file(folder, other, SUFFIX));
    }

    private static List<Long> all(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> LogFiles.offset(file, SUFFIX))
                    .filter(offset -> offset >= 0)
                    .toList();
        }
    }
}
