import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes from the packages' libraries the parts that a node cannot use.
 *
 * <p>Arguments: the folder {@code lib}, which is changed in place, and a new folder for a copy that serves only Linux.
 */
public final class TrimLibraries {

    /** Ratis bundles gRPC and Netty for its own transports. The journal sends its messages through Akka. */
    private static final Pattern RATIS_TRANSPORTS =
            Pattern.compile("^/META-INF/native/|/thirdparty/io/(grpc|netty/(?!util|buffer))");

    private static final Pattern OTHER_SYSTEMS =
            Pattern.compile("(?i)\\.(dll|dylib|jnilib)$|/(aix|freebsd|sunos|win32|android-[^/]*)/.*\\.(so|a)$");

    /** These classes are large in the archive of classes, and a node loads few of them, each at its first use. */
    private static final Pattern RARELY_LOADED = Pattern.compile("org/apache/kafka/clients/");

    private TrimLibraries() {}

    public static void main(String[] args) throws IOException {
        Path lib = Path.of(args[0]);
        for (Path file : files(lib)) {
            String name = file.getFileName().toString();
            if (name.startsWith("ratis-thirdparty-misc-")) removeEntries(file, RATIS_TRANSPORTS);
            if (name.equals("classes.list")) removeLines(file, RARELY_LOADED);

            Path forLinux = Path.of(args[1]).resolve(lib.relativize(file));
            Files.createDirectories(forLinux.getParent());
            Files.copy(file, forLinux);
            if (name.endsWith(".jar")) removeEntries(forLinux, OTHER_SYSTEMS);
        }
    }

    private static void removeEntries(Path jar, Pattern unused) throws IOException {
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            for (Path entry : files(entries.getPath("/")))
                if (unused.matcher(entry.toString()).find()) Files.delete(entry);
        }
    }

    private static void removeLines(Path file, Pattern unused) throws IOException {
        List<String> lines = Files.readAllLines(file);
        Files.write(file, lines.stream().filter(unused.asPredicate().negate()).toList());
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
