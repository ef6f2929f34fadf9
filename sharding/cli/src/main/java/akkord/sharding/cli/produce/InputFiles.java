package akkord.sharding.cli.produce;

import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.output.Quantities;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The input files of a command. Maps a record's number to its file and line. */
final class InputFiles {

    private static final String STANDARD_INPUT = "-";

    private final List<String> names;

    /** The names of the files opened so far, by the number of their first record (from 1). */
    private final TreeMap<Long, String> begun = new TreeMap<>();

    /**
     * Checks all files, so that a wrong name is noticed before anything is sent.
     *
     * @param names empty or {@code -} for standard input
     * @throws CommandFailedException if a file cannot be read
     */
    InputFiles(List<String> names) {
        this.names = names.isEmpty() ? List.of(STANDARD_INPUT) : List.copyOf(names);
        for (String name : this.names) {
            if (name.equals(STANDARD_INPUT)) continue;
            Path file = Path.of(name);
            if (!Files.exists(file)) throw new CommandFailedException("There is no file " + name + ".");
            if (Files.isDirectory(file)) throw new CommandFailedException(name + " is a folder, not a file.");
            if (!Files.isReadable(file)) throw new CommandFailedException("The file " + name + " may not be read.");
        }
    }

    List<String> names() {
        return names;
    }

    /**
     * Unbuffered, because {@link LineReader} reads big pieces and asks what is available.
     *
     * @param firstRecord the number that its first line has among those of all files, from 1
     */
    InputStream open(String name, long firstRecord) throws IOException {
        synchronized (this) {
            begun.put(firstRecord, name);
        }
        if (!name.equals(STANDARD_INPUT)) return Files.newInputStream(Path.of(name));
        return System.in instanceof java.io.BufferedInputStream ? new FileInputStream(FileDescriptor.in) : System.in;
    }

    /** Formats a record's origin: {@code orders.txt, line 12}, or {@code Line 12} for standard input. Thread-safe. */
    synchronized String line(long record) {
        Map.Entry<Long, String> file = begun.floorEntry(record);
        if (file == null) return "Line " + record;
        String line = Quantities.grouped(record - file.getKey() + 1);
        return file.getValue().equals(STANDARD_INPUT) ? "Line " + line : file.getValue() + ", line " + line;
    }
}
