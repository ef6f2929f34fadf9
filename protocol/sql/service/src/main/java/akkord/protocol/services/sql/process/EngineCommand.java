package akkord.protocol.services.sql.process;

import akkord.protocol.grpc.engine.EngineSetup;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How an engine process is started: by the node's JVM and with its class path, followed by DuckDB's jars.
 *
 * @param version of Akkord
 */
public record EngineCommand(SqlSettings settings, int niceness, String version) {

    private static final String MAIN_CLASS = "akkord.protocol.engine.EngineMain";

    /** The folder with DuckDB's jars. The start script sets it. */
    private static final String LIBRARIES = "program.sql-libraries";

    private static final Path NICE = Path.of("/usr/bin/nice");

    ProcessBuilder process(Path folder) {
        List<String> command = new ArrayList<>();
        if (niceness > 0 && Files.isExecutable(NICE))
            command.addAll(List.of(NICE.toString(), "-n", Integer.toString(niceness)));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // First, so that a list of processes shows which one it is.
        command.add("-Djava.io.tmpdir=" + folder);
        // The young generation holds a parsed batch, which would otherwise be copied into the old one.
        long heapKibibytes = settings.memoryBytesMax() / 4 / 1024;
        command.addAll(List.of(
                "-cp",
                classPath(),
                "-Xms" + heapKibibytes / 3 + "k",
                "-Xmn" + heapKibibytes / 5 + "k",
                "-Xmx" + heapKibibytes + "k"));
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError", "-Xss8m", "-Xshare:auto"));
        // With its default thresholds the optimising compiler spends a fifth of the start on code that never runs
        // again.
        command.addAll(List.of(
                "-XX:Tier4InvocationThreshold=40000",
                "-XX:Tier4MinInvocationThreshold=10000",
                "-XX:Tier4CompileThreshold=80000",
                "-XX:Tier4BackEdgeThreshold=240000"));
        // Standard output carries the messages, and all files go into the folder.
        command.addAll(List.of("-Xlog:disable", "-XX:+DisplayVMOutputToStderr", "-XX:-UsePerfData"));
        command.addAll(List.of("-XX:-CreateCoredumpOnCrash", "-XX:+SuppressFatalErrorMessage"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(EngineCommand::isInherited)
                .forEach(command::add);
        command.add(MAIN_CLASS);
        ProcessBuilder process = new ProcessBuilder(command);
        // The node's environment may hold passwords, and options for its own JVM.
        process.environment().keySet().retainAll(List.of("PATH", "LANG", "LC_ALL", "LD_LIBRARY_PATH", "SystemRoot"));
        process.environment().put("MALLOC_ARENA_MAX", "2");
        return process;
    }

    /** A process that has more between two statements is replaced. A new one has about 100 MiB. */
    long leftOverBytesMax() {
        return settings.memoryBytesMax() / 5 * 2;
    }

    /** DuckDB manages two fifths of the process's memory. A sort takes a fifth more than DuckDB counts, and the JVM has the rest. */
    EngineSetup setup(Path folder) {
        return EngineSetup.newBuilder()
                .setFolder(folder.toString())
                .setMemoryBytesMax(settings.memoryBytesMax() / 5 * 2)
                .setSpillBytesMax(settings.spillBytesMax())
                .setThreads(settings.threads())
                .setColumnsMax(settings.columnsMax())
                .setRowBytesMax(settings.rowBytesMax())
                .setDiscoveryRecordsMax(settings.discoveryRecordsMax())
                .setVersion(version)
                .build();
    }

    private static boolean isInherited(String option) {
        return option.startsWith("-XX:SharedArchiveFile=")
                || option.startsWith("-XX:TieredStopAtLevel=")
                || option.startsWith("--enable-native-access=")
                || option.startsWith("--sun-misc-unsafe-memory-access=");
    }

    private static String classPath() {
        String node = System.getProperty("java.class.path");
        String libraries = System.getProperty(LIBRARIES);
        return libraries == null ? node : node + File.pathSeparator + libraries + File.separator + "*";
    }
}
