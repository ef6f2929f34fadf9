package akkord.system.kafka;

import akkord.system.Akkord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One instance of the application in {@code src/test/clients/kafka-streams}, in a process of its own. */
public final class StreamsInstance implements AutoCloseable {

    private static final int END_SECONDS_MAX = 60;

    private final Path log;
    private final Process process;

    private StreamsInstance(Path log, Process process) {
        this.log = log;
        this.process = process;
    }

    /** @param folder for its state, which the next instance there finds */
    public static StreamsInstance start(Path folder, String topic, String... settings) {
        Path source = Akkord.home().resolve("src/test/clients/kafka-streams/Totals.java");
        Path clients = Akkord.home().resolve("src/test/target/clients");
        String jars = ClientProcess.jars(clients.resolve("kafka-streams")) + ":"
                + ClientProcess.jars(clients.resolve("4.4.0"));
        List<String> command = new ArrayList<>(List.of(ClientProcess.javaCommand(), "-Xmx192m", "-XX:+UseSerialGC"));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"));
        command.addAll(List.of("-cp", jars, source.toString(), topic, "state.dir=" + folder));
        command.addAll(List.of(settings));
        try {
            Path log = Files.createTempFile("streams", ".log");
            log.toFile().deleteOnExit();
            return new StreamsInstance(
                    log,
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start());
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    /** All that it has said so far. */
    public String log() {
        try {
            return Files.readString(log, StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    boolean isRunning() {
        return log().lines().anyMatch("RUNNING"::equals);
    }

    /** As by {@code kill -9}. */
    void kill() {
        process.destroyForcibly();
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) return;
            process.destroyForcibly();
            throw new AssertionError("the application did not end:\n" + log());
        } catch (IOException | InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }
}
