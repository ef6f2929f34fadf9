package akkord.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** A temporary folder with a node's program and data, and the processes that run from it. A {@link Watchdog} guards both. */
final class NodeFolder {

    private static final String BUNDLED = "META-INF/akkord-node";
    private static final String LIBRARIES = "lib";
    private static final String SQL_LIBRARIES = "sql-lib";

    /** These variables hold agents and debug ports that are meant for the tests' JVM. */
    private static final Set<String> JVM_VARIABLES = Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** A short start counts for more than peak speed here. bin/jvm.options explains the limits. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:-PrintWarnings",
            "-Xmx320m",
            "-XX:MaxDirectMemorySize=256m",
            "-XX:ReservedCodeCacheSize=96m",
            "-XX:MetaspaceSize=128m",
            "-XX:GCLockerRetryAllocationCount=100",
            "-XX:+ExitOnOutOfMemoryError",
            "-Djdk.nio.maxCachedBufferSize=8388608",
            "-Djava.awt.headless=true",
            "-Dfile.encoding=UTF-8",
            "-Dstdout.encoding=UTF-8",
            "-Dstderr.encoding=UTF-8");

    private final Path path;
    private final Process watchdog;
    private final List<ProcessHandle> processes = new CopyOnWriteArrayList<>();

    NodeFolder() throws IOException {
        path = Files.createTempDirectory(Watchdog.FOLDER_PREFIX).toAbsolutePath();
        try {
            watchdog = java(List.of("-Xmx32m", "-cp", ownJar().toString(), Watchdog.class.getName(), path.toString()))
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            Files.delete(path);
            throw e;
        }
    }

    Path path() {
        return path;
    }

    /** Copies the node's jars out of the extension's jar. */
    void unpack() throws IOException {
        Path source = ownJar();
        try (FileSystem jar = Files.isDirectory(source) ? null : FileSystems.newFileSystem(source)) {
            Path bundled = jar == null ? source.resolve(BUNDLED) : jar.getPath(BUNDLED);
            if (!Files.isDirectory(bundled))
                throw new IllegalStateException(
                        source + " was built without the node. Build Akkord with 'mvn install -DskipTests'.");
            copy(bundled, LIBRARIES);
            copy(bundled, SQL_LIBRARIES);
        }
    }

    /** Returns the command {@code akkord} with these arguments. */
    ProcessBuilder akkord(List<String> jvmOptions, List<String> arguments) throws IOException {
        List<String> all = new ArrayList<>(JVM_OPTIONS);
        if (Runtime.version().feature() >= 24)
            all.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        all.add("-Djava.io.tmpdir=" + path);
        all.add("-Dprogram.defaults=" + path.resolve(LIBRARIES).resolve("defaults.conf"));
        all.add("-Dprogram.sql-libraries=" + path.resolve(SQL_LIBRARIES));
        all.addAll(jvmOptions);
        all.addAll(List.of("-cp", classPath(), "akkord.sharding.Main"));
        all.addAll(arguments);
        ProcessBuilder command = java(all);
        // Commands must not send the developer's saved login.
        command.environment().put("XDG_CONFIG_HOME", path.toString());
        return command;
    }

    /** Starts a process with an empty input. It ends at the latest when the folder is removed. */
    Process start(ProcessBuilder command) throws IOException {
        Process process = command.start();
        processes.add(process.toHandle());
        watchdog.getOutputStream().write((process.pid() + "\n").getBytes(UTF_8));
        watchdog.getOutputStream().flush();
        process.getOutputStream().close();
        return process;
    }

    /** Kills the processes and deletes the folder. This also works on an interrupted thread, as after a test's timeout. */
    void remove() throws IOException {
        Watchdog.kill(processes);
        try {
            watchdog.getOutputStream().close();
            // The output ends when the watchdog does.
            System.err.print(new String(watchdog.getInputStream().readAllBytes(), UTF_8));
        } finally {
            // The folder is still there if the watchdog was killed.
            Watchdog.delete(path);
        }
    }

    private void copy(Path bundled, String name) throws IOException {
        Path target = Files.createDirectory(path.resolve(name));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(bundled.resolve(name))) {
            for (Path file : files)
                Files.copy(file, target.resolve(file.getFileName().toString()));
        }
    }

    /** Akkord's jars come first, because they replace classes of Ratis and kafka-clients. The wildcard keeps the command short enough for Windows. */
    private String classPath() throws IOException {
        Path libraries = path.resolve(LIBRARIES);
        StringBuilder classPath = new StringBuilder();
        try (DirectoryStream<Path> own = Files.newDirectoryStream(libraries, "akkord-*.jar")) {
            for (Path jar : own) classPath.append(jar).append(File.pathSeparator);
        }
        return classPath + libraries.toString() + File.separator + "*";
    }

    private static ProcessBuilder java(List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
        if (arguments.stream().noneMatch(option -> option.matches("-XX:\\+Use\\w+GC"))) command.add("-XX:+UseSerialGC");
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> JVM_VARIABLES.contains(name) || name.startsWith("AKKORD_"));
        return builder;
    }

    private static Path ownJar() throws IOException {
        try {
            return Path.of(Watchdog.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IOException("cannot find the jar of akkord-junit", e);
        }
    }
}
