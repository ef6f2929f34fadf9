package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Files that a release has written, in {@code src/test/resources/released/VERSION/NAME.zip}, and what that release read from them, in
 * {@code NAME.txt}. {@link ReleasedDataMaker} makes them.
 */
record ReleasedData(ReleasedBuild release, String name) {

    /** So that there are snapshots of each kind, and events behind them. */
    static final String[] WRITING_OPTIONS = {
        "-Dakkord.journal.snapshot-entries=60",
        "-Dakkord.controller.snapshot-every=10",
        "-Dakkord.group.directory-snapshot-every=2",
        "-Dakkord.share.snapshot-every=2",
        "-Dbroker.group.initial.rebalance.delay.ms=0"
    };

    /** The data grows older, and its groups must not expire. */
    static final String[] READING_OPTIONS = Stream.concat(
                    Stream.of(WRITING_OPTIONS),
                    Stream.of(
                            "-Dbroker.offsets.retention.minutes=" + Integer.MAX_VALUE,
                            "-Dbroker.log.cleaner.backoff.ms=50"))
            .toArray(String[]::new);

    Path unpack(Path folder) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file(".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return folder;
    }

    /** Stores the files in the given folders, with their paths from {@code root}. */
    void pack(Path root, List<Path> folders) throws IOException {
        Files.createDirectories(file(".zip").getParent());
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file(".zip")))) {
            for (Path folder : folders)
                for (Path file : portableFiles(folder)) {
                    byte[] bytes = Files.readAllBytes(file);
                    assertThat(new String(bytes, UTF_8)).as("%s", file).doesNotContain(root.toString());
                    zip.putNextEntry(new ZipEntry(root.relativize(file).toString()));
                    zip.write(bytes);
                }
        }
    }

    /** The lines of {@link ClusterContents#all}. */
    List<String> contents() throws IOException {
        return Files.readAllLines(file(".txt"));
    }

    void storeContents(List<String> lines) throws IOException {
        Files.write(file(".txt"), lines);
    }

    /** The {@link #contents} once this build has started on the data. */
    List<String> migratedContents() throws IOException {
        if (release == ReleasedBuild.LAST) return contents();
        return contents().stream()
                .map(line -> line.startsWith("nodes ") ? line.replace("}", ", space.joined=false}") : line)
                // MQTT's topic is made to fit the largest packet.
                .map(line -> line.replace("topic mqtt {", "topic mqtt {max.message.bytes=16842752, "))
                .toList();
    }

    private Path file(String extension) {
        return Akkord.home()
                .resolve("src/test/resources/released")
                .resolve(release.version)
                .resolve(name + extension);
    }

    /** Leaves out the locks, which name a process and its host. */
    private static List<Path> portableFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(each ->
                            Files.isRegularFile(each) && !each.toString().endsWith(".lock"))
                    .sorted()
                    .toList();
        }
    }
}
