package akkord.system;

import akkord.system.kafka.ClientProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of Apache Kafka on the loopback address, whose brokers are its controllers too. */
final class KafkaBrokers implements AutoCloseable {

    private static final String CLUSTER_ID = "bWlycm9yLXNvdXJjZS0wMQ";

    private final Path folder;
    private final int count;
    private final int firstPort;
    private final Map<Integer, Process> running = new HashMap<>();

    /** @param settings may give the listener CLIENTS another protocol */
    KafkaBrokers(Path folder, int count, List<String> settings) throws IOException, InterruptedException {
        this.folder = Files.createDirectories(folder);
        this.count = count;
        this.firstPort = Ports.freeInARow(3 * count);
        List<Process> formatting = new ArrayList<>();
        for (int id = 0; id < count; id++) {
            Files.write(
                    properties(id),
                    Stream.concat(settings(id), settings.stream()).toList());
            formatting.add(java(
                    id,
                    "kafka.tools.StorageTool",
                    "format",
                    "-t",
                    CLUSTER_ID,
                    "-c",
                    properties(id).toString()));
        }
        for (Process format : formatting)
            if (format.waitFor() != 0)
                throw new AssertionError("Apache Kafka's folder was not formatted:\n" + Files.readString(log(0)));
        for (int id = 0; id < count; id++) start(id);
    }

    private Stream<String> settings(int id) {
        return Stream.of(
                "process.roles=broker,controller",
                "node.id=" + id,
                "controller.quorum.voters="
                        + IntStream.range(0, count)
                                .mapToObj(one -> one + "@127.0.0.1:" + port(one, 2))
                                .collect(Collectors.joining(",")),
                "listeners=CLIENTS://127.0.0.1:%d,BROKERS://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
                        .formatted(port(id, 0), port(id, 1), port(id, 2)),
                "listener.security.protocol.map=CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=BROKERS",
                "controller.listener.names=CONTROLLER",
                "log.dirs=" + folder.resolve("data-" + id),
                "offsets.topic.replication.factor=" + count,
                "offsets.topic.num.partitions=3",
                "transaction.state.log.replication.factor=" + count,
                "transaction.state.log.num.partitions=3",
                "transaction.state.log.min.isr=" + (count / 2 + 1),
                "group.initial.rebalance.delay.ms=0",
                "broker.heartbeat.interval.ms=1000",
                "broker.session.timeout.ms=9000",
                "log.cleaner.backoff.ms=500",
                "log.cleaner.dedupe.buffer.size=4194304");
    }

    private int port(int id, int listener) {
        return firstPort + 3 * id + listener;
    }

    private Path properties(int id) {
        return folder.resolve("server-" + id + ".properties");
    }

    private Path log(int id) {
        return folder.resolve("kafka-" + id + ".log");
    }

    private Process java(int id, String... program) throws IOException {
        Path clients = Akkord.home().resolve("src/test/target/clients");
        List<String> command = new ArrayList<>(List.of(
                ClientProcess.javaCommand(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                ClientProcess.jars(clients.resolve("kafka-tools")) + ":"
                        + ClientProcess.jars(clients.resolve("kafka-broker"))));
        command.addAll(List.of(program));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile()))
                .start();
    }

    /** Does not wait. */
    void start(int id) throws IOException {
        running.put(id, java(id, "kafka.Kafka", properties(id).toString()));
    }

    KafkaBrokers awaitReady() {
        for (int id : running.keySet())
            Eventually.holds("Apache Kafka to listen; see " + log(id), MirroredCluster.WITHIN, () -> {
                if (!running.get(id).isAlive())
                    throw new AssertionError("Apache Kafka has ended:\n" + Files.readString(log(id)));
                try (Socket socket = new Socket("127.0.0.1", port(id, 0))) {
                    return socket.isConnected();
                } catch (IOException notYet) {
                    return false;
                }
            });
        return this;
    }

    void kill9(int id) {
        running.remove(id).destroyForcibly().onExit().join();
    }

    String servers() {
        return IntStream.range(0, count)
                .mapToObj(id -> "127.0.0.1:" + port(id, 0))
                .collect(Collectors.joining(","));
    }

    /** The address of the first broker's listener BROKERS. */
    String internalServer() {
        return "127.0.0.1:" + port(0, 1);
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::kill9);
    }
}
