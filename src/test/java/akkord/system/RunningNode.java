package akkord.system;

import akkord.system.Akkord.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** A node started by the script, on ports of its own, that can be killed and started again. */
public final class RunningNode implements AutoCloseable {

    private static final int READY_SECONDS_MAX = 240;
    private static final int STOP_SECONDS_MAX = 180;
    private static final int TAIL_LINES = 60;
    private static final String CLUSTERED_HEAP = "128m";

    private static final String LOCALHOST = "127.0.0.1";

    private final int nodeId;
    private final String host;
    private final Path data;
    private String jvmOptions = "";
    private final Map<String, String> environment = new HashMap<>();
    private final Path log;
    private final List<String> options;
    private final List<String> within;
    private final int grpcPort;
    private final int kafkaPort;
    private final int clusterPort;
    private final int counterPort;
    private final boolean isOneOfSeveral;
    private Path checkout = Akkord.home();
    private String heap = "";
    private Process process;
    private volatile CompletableFuture<Boolean> ready = new CompletableFuture<>();

    private RunningNode(int nodeId, String host, Path data, List<String> options, boolean isOneOfSeveral) {
        this(nodeId, host, data, options, isOneOfSeveral, List.of());
    }

    private RunningNode(
            int nodeId, String host, Path data, List<String> options, boolean isOneOfSeveral, List<String> within) {
        this.within = within;
        this.host = host;
        this.nodeId = nodeId;
        this.isOneOfSeveral = isOneOfSeveral;
        this.data = data;
        this.log = data.resolveSibling(data.getFileName() + ".log");
        this.options = options;
        this.counterPort = Ports.free();
        this.grpcPort = Ports.free();
        this.kafkaPort = Ports.free();
        this.clusterPort = Ports.free();
    }

    /** Starts node 1 on that folder and waits until it serves. @param options more of {@code akkord start} */
    public static RunningNode start(Path data, String... options) {
        return new RunningNode(1, LOCALHOST, data, List.of(options), false).restart();
    }

    /** @param heap as in {@code AKKORD_HEAP} */
    public static RunningNode startWithHeap(String heap, Path data, String... options) {
        RunningNode node = new RunningNode(1, LOCALHOST, data, List.of(options), false);
        node.heap = heap;
        return node.restart();
    }

    /** One of several nodes; not started yet. */
    static RunningNode of(int nodeId, Path data, String... options) {
        return new RunningNode(nodeId, LOCALHOST, data, List.of(options), true);
    }

    /** One of several, at an address of its own. */
    static RunningNode at(String host, int nodeId, Path data, String... options) {
        return new RunningNode(nodeId, host, data, List.of(options), true);
    }

    /** One of several, with a network of its own. */
    static RunningNode on(Lan lan, int nodeId, Path data, String... options) {
        return new RunningNode(nodeId, lan.host(nodeId), data, List.of(options), true, lan.within(nodeId));
    }

    /** The same under a name, in a mount namespace of its own in which {@code hosts} is the file {@code /etc/hosts}. */
    static RunningNode named(String name, Path hosts, Lan lan, int nodeId, Path data, String... options) {
        List<String> within = new ArrayList<>(lan.within(nodeId));
        within.addAll(
                List.of("unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", "" + hosts));
        return new RunningNode(nodeId, name, data, List.of(options), true, within);
    }

    /** From its next start on it runs the build in that checkout. */
    RunningNode builtIn(Path other) {
        checkout = other;
        return this;
    }

    RunningNode withJvmOptions(String more) {
        jvmOptions = more;
        return this;
    }

    RunningNode withEnvironment(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Starts it again, where it was, and waits until it serves. */
    RunningNode restart() {
        begin();
        awaitReady();
        return this;
    }

    /** Starts it, where it was, and does not wait. */
    RunningNode begin(String... more) {
        try {
            List<String> command = startCommand(nodeId);
            command.addAll(List.of(more));
            ProcessBuilder builder = Akkord.command(command).redirectErrorStream(true);
            builder.command().set(0, checkout.resolve("bin/akkord").toString());
            builder.command().addAll(0, within);
            // A release without an archive of classes must not make one now: that takes longer than its few starts
            // gain.
            if (!checkout.equals(Akkord.home()) && !Files.exists(checkout.resolve("sharding/target/rehearsed"))) {
                builder.environment().put("AKKORD_ARCHIVE", "off");
                // Without the archive, all nodes would reach the usual size together, and pause for a full collection.
                Akkord.addJvmOptions(builder, "-XX:MetaspaceSize=160m");
            }
            // several on one machine must fit beside each other
            if (isOneOfSeveral) builder.environment().put("AKKORD_HEAP", CLUSTERED_HEAP);
            if (!heap.isEmpty()) builder.environment().put("AKKORD_HEAP", heap);
            if (!jvmOptions.isEmpty()) Akkord.addJvmOptions(builder, jvmOptions);
            if (loadsCounters()) Akkord.addJvmOptions(builder, counterOptions());
            builder.environment().putAll(environment);
            process = builder.start();
            ready = new CompletableFuture<>();
            Process started = process;
            CompletableFuture<Boolean> isReady = ready;
            Thread reader = new Thread(() -> copyLog(started, isReady), "node log");
            reader.setDaemon(true);
            reader.start();
            return this;
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    /** The same folder and ports, under any number: for starts that are to be refused. */
    List<String> startCommand(int nodeId) {
        List<String> arguments = new ArrayList<>(List.of("start", "--node-id", "" + nodeId, "--data", "" + data));
        arguments.addAll(List.of("--host", host, "--grpc-port", "" + grpcPort));
        arguments.addAll(List.of("--kafka-port", "" + kafkaPort, "--cluster-port", "" + clusterPort));
        // An address on a Lan is beyond loopback.
        if (!within.isEmpty()) arguments.add("--trusted-network");
        arguments.addAll(options);
        return arguments;
    }

    private boolean loadsCounters() {
        return options.stream().anyMatch(option -> option.startsWith("-Dakka.extensions="));
    }

    /** The classes of the tests too. Options of the script are words, so each jar is named. */
    private String counterOptions() throws IOException {
        Path tests = Path.of("target", "test-classes").toAbsolutePath();
        return "-cp " + Akkord.classPath() + ":" + tests + " -Dcounter.port=" + counterPort;
    }

    /** See {@link akkord.system.entity.CounterPort}. */
    int counterPort() {
        return counterPort;
    }

    /** Whether it serves already. */
    boolean isReady() {
        return ready.getNow(false);
    }

    /** Whether it neither serves yet nor has ended. */
    boolean isStarting() {
        return !ready.isDone();
    }

    void awaitReady() {
        try {
            if (!ready.get(READY_SECONDS_MAX, TimeUnit.SECONDS))
                throw new AssertionError("the node ended before it was ready:\n" + logTail());
        } catch (TimeoutException slow) {
            kill9();
            throw new AssertionError("the node was not ready in " + READY_SECONDS_MAX + " s:\n" + logTail());
        } catch (InterruptedException | ExecutionException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    private void copyLog(Process started, CompletableFuture<Boolean> isReady) {
        try (BufferedReader lines =
                        new BufferedReader(new InputStreamReader(started.getInputStream(), StandardCharsets.UTF_8));
                var copy = Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                copy.write(line);
                copy.newLine();
                copy.flush();
                if (line.startsWith("akkord: node " + nodeId + " ready")) isReady.complete(true);
            }
        } catch (IOException killed) {
            // A killed node's pipe may break instead of end; both mean that it is gone.
            isReady.complete(false);
        }
        isReady.complete(false);
    }

    /** The last lines it logged. */
    public String logTail() {
        try {
            List<String> lines = Files.readAllLines(log, StandardCharsets.UTF_8);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException none) {
            return "(no log: " + none.getMessage() + ")";
        }
    }

    /** In how many lines, in all its lives. */
    public long timesLogged(String part) {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.UTF_8)) {
            return lines.filter(line -> line.contains(part)).count();
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    /** How often the others have removed it though it lived: it comes back by itself. */
    long timesRemoved() {
        return timesLogged("the cluster has removed node " + nodeId);
    }

    /** SIGKILL: it gets no chance to say goodbye. */
    RunningNode kill9() {
        process.destroyForcibly();
        await(process);
        return this;
    }

    /** SIGTERM, and waits until it has ended by itself. */
    RunningNode stop() {
        terminate();
        await(process);
        return this;
    }

    /** SIGTERM, and does not wait. */
    void terminate() {
        process.destroy();
    }

    private void await(Process ending) {
        try {
            if (!ending.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                ending.destroyForcibly();
                throw new AssertionError("the node did not stop in " + STOP_SECONDS_MAX + " s:\n" + logTail());
            }
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    /** Waits until it has ended by itself. */
    int awaitExitCode() {
        await(process);
        return process.exitValue();
    }

    String host() {
        return host;
    }

    int nodeId() {
        return nodeId;
    }

    int clusterPort() {
        return clusterPort;
    }

    /** For {@code --join}. */
    String clusterAddress() {
        return host + ":" + clusterPort;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** For {@code --server}. */
    public String server() {
        return host + ":" + grpcPort;
    }

    /** For {@code bootstrap.servers}. */
    public String kafkaServer() {
        return host + ":" + kafkaPort;
    }

    Path data() {
        return data;
    }

    /** Where a partition's files are. */
    public Path partitionFolder(String topic, int partition) {
        return data.resolve("log").resolve(topic + "-" + partition);
    }

    /** Runs a client command against this node, in the test's own process. */
    public Outcome run(String... arguments) {
        return run(new byte[0], arguments);
    }

    public Outcome run(byte[] input, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--server=" + server());
        return Commands.run(input, all);
    }

    @Override
    public void close() {
        if (process.isAlive()) kill9();
    }
}
