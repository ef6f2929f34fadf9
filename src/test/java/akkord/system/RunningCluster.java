package akkord.system;

import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeClusterResponse;
import akkord.protocol.grpc.v1.NodeDescription;
import akkord.protocol.grpc.v1.WatchClusterRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Several nodes as one cluster, each in its own JVM; numbered from 1. */
final class RunningCluster implements AutoCloseable {

    private static final int DEADLINE_SECONDS = 180;
    private static final int PROBE_MILLIS = 100;
    private static final long PAUSE_BESIDE_A_START_NANOS = 20_000_000;
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);

    /** Counters come back to a node that has just started within a second or two. */
    private static final String[] COUNTERS = {
        "-Dakka.extensions=akkord.system.entity.CounterPort", "-Dakka.cluster.sharding.rebalance-interval=1s"
    };

    private final Path folder;
    private final List<RunningNode> nodes = new CopyOnWriteArrayList<>();

    private RunningCluster(Path folder) {
        this.folder = folder;
    }

    /** Node 1 forms the cluster; the others, started at the same time, ask for it until it is there. Waits until all serve. */
    static RunningCluster start(Path folder, int count, String... options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int number = 1; number <= count; number++) cluster.add(options);
        return cluster.startAll();
    }

    /** Of the build in another checkout. */
    static RunningCluster builtIn(Path checkout, Path folder, int count, String... options) {
        return builtIn(checkout, folder, count, number -> options);
    }

    /** @param options by the node's number */
    static RunningCluster builtIn(Path checkout, Path folder, int count, IntFunction<String[]> options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int number = 1; number <= count; number++)
            cluster.add(options.apply(number)).builtIn(checkout);
        return cluster.startAll();
    }

    /** All at that address of this machine. */
    static RunningCluster at(String host, Path folder, int count, String... options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int number = 1; number <= count; number++)
            cluster.nodes.add(RunningNode.at(host, number, folder.resolve("node-" + number), options));
        return cluster.startAll();
    }

    /** Each node on a rack of its own. */
    static RunningCluster onRacks(Path folder, int count, String... options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int number = 1; number <= count; number++) {
            String[] all = Arrays.copyOf(options, options.length + 1);
            all[options.length] = "-Dakkord.rack=rack-" + number;
            cluster.add(all);
        }
        return cluster.startAll();
    }

    /** Node N serves STOMP on {@code firstPort} + N - 1, and AMQP on that port + {@code count}. */
    static RunningCluster withStomp(Path folder, int count, int firstPort, String... options) {
        return withPorts(List.of("--stomp-port", "--amqp-port"), folder, count, firstPort, options);
    }

    /** Each node gets the flag with a port of its own, counted from {@code firstPort}. */
    static RunningCluster withPorts(String flag, Path folder, int count, int firstPort) {
        return withPorts(List.of(flag), folder, count, firstPort);
    }

    /** Each flag takes {@code count} ports in a row, one for each node. Those of the first flag begin at {@code firstPort}. */
    static RunningCluster withPorts(List<String> flags, Path folder, int count, int firstPort, String... options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int node = 0; node < count; node++) {
            List<String> all = new ArrayList<>(List.of(options));
            for (int flag = 0; flag < flags.size(); flag++)
                all.add(flags.get(flag) + "=" + (firstPort + flag * count + node));
            cluster.add(all.toArray(String[]::new));
        }
        return cluster.startAll();
    }

    /** @param options by the node's number, from 1 */
    static RunningCluster withOptions(Path folder, int count, IntFunction<String[]> options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int node = 1; node <= count; node++) cluster.add(options.apply(node));
        return cluster.startAll();
    }

    private RunningCluster startAll() {
        try {
            node(1).begin();
            for (RunningNode node : others(node(1))) node.begin("--join", node(1).clusterAddress());
            nodes.forEach(RunningNode::awaitReady);
            return this;
        } catch (AssertionError | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Nodes that also load the counters, each at an address of its own, so that {@link CutOff} can take it away. */
    static RunningCluster thatCanBeCut(Path folder, int count) {
        CutOff.healAll(count);
        RunningCluster cluster = new RunningCluster(folder);
        for (int number = 1; number <= count; number++)
            cluster.nodes.add(RunningNode.at(CutOff.HOST + number, number, folder.resolve("node-" + number), COUNTERS));
        return cluster.startAll();
    }

    /** Nodes with a network of their own, each link of which can be cut. */
    static RunningCluster on(Lan lan, Path folder, int count, String... options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int number = 1; number <= count; number++)
            cluster.nodes.add(RunningNode.on(lan, number, folder.resolve("node-" + number), options));
        return cluster.startAll();
    }

    /** As {@link #on(Lan, Path, int, String...)}, in the racks of {@link #rackOf}. */
    static RunningCluster inThreeRacks(Lan lan, Path folder, int count, String... options) {
        RunningCluster cluster = new RunningCluster(folder);
        for (int number = 1; number <= count; number++) {
            String[] all = Arrays.copyOf(options, options.length + 1);
            all[options.length] = "-Dakkord.rack=" + rackOf(number);
            cluster.nodes.add(RunningNode.on(lan, number, folder.resolve("node-" + number), all));
        }
        return cluster.startAll();
    }

    static String rackOf(int nodeId) {
        return "rack-" + nodeId % 3;
    }

    /** The next node; not started yet. */
    RunningNode add(String... options) {
        int number = nodes.size() + 1;
        RunningNode node = RunningNode.of(number, folder.resolve("node-" + number), options);
        nodes.add(node);
        return node;
    }

    RunningNode node(int number) {
        return nodes.get(number - 1);
    }

    /**
     * Nanoseconds between two records of a producer. Producers go slowly while a node starts, which would otherwise have to share
     * the cores with them. Faults, and a replica's way back into sync, meet the usual load.
     */
    LongSupplier pauseOfProducers(long usualNanos) {
        return () -> nodes.stream().anyMatch(RunningNode::isStarting)
                ? Math.max(usualNanos, PAUSE_BESIDE_A_START_NANOS)
                : usualNanos;
    }

    /** The cluster as that node knows it; empty while it does not answer. */
    static DescribeClusterResponse describe(RunningNode node) {
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), ANSWER_WITHIN)) {
            return client.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance());
        } catch (ServerRefusedException away) {
            return DescribeClusterResponse.newBuilder()
                    .setVersion(away.toString())
                    .build();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Watches the cluster at that node, from as far back as it remembers, until it has told all of these. */
    static void awaitTold(RunningNode at, String... parts) {
        awaitTold(at, Stream.of(parts).map(Pattern::quote).toList());
    }

    /** @param parts regular expressions */
    static void awaitTold(RunningNode at, List<String> parts) {
        Set<Pattern> missing = ConcurrentHashMap.newKeySet();
        parts.stream().map(Pattern::compile).forEach(missing::add);
        watch(at, missing, message -> {
            missing.removeIf(part -> part.matcher(message).find());
            return missing.isEmpty();
        });
    }

    /** What was told at that node from the message with {@code first} in it to the next with {@code last}, in order. */
    static List<String> toldBetween(RunningNode at, String first, String last) {
        List<String> told = new CopyOnWriteArrayList<>();
        watch(at, List.of(first, last), message -> {
            if (!told.isEmpty() || message.contains(first)) told.add(message);
            return !told.isEmpty() && message.contains(last);
        });
        return told;
    }

    private static void watch(RunningNode at, Collection<?> wanted, Predicate<String> isLast) {
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(at.server()), ANSWER_WITHIN);
                var events = client.watch(Integer.MAX_VALUE)) {
            CompletableFuture.runAsync(() -> {
                        while (!isLast.test(next(events).getMessage())) {
                            // the next one, then
                        }
                    })
                    .get(DEADLINE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("never told: " + wanted + logs(at), e);
        }
    }

    private static ClusterEvent next(AnswerStream<WatchClusterRequest, ClusterEvent> events) {
        try {
            return Objects.requireNonNull(events.next());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** How many nodes that node takes to be up. */
    static long upAt(RunningNode node) {
        return describe(node).getNodesList().stream()
                .filter(one -> one.getStatus().equals("up"))
                .count();
    }

    /** What state {@code of} is in, as {@code at} knows it. */
    static String statusOf(RunningNode of, RunningNode at) {
        return describe(at).getNodesList().stream()
                .filter(one -> one.getId() == of.nodeId())
                .map(NodeDescription::getStatus)
                .findFirst()
                .orElse("unknown");
    }

    /** The node that the controller runs on, as node {@code at} knows it, or will when it has just been started. */
    RunningNode controllerAt(RunningNode at) {
        AtomicInteger controller = new AtomicInteger();
        await("a controller", () -> controller.updateAndGet(last -> describe(at).getControllerNode()) > 0, at);
        return node(controller.get());
    }

    /** All but these. */
    List<RunningNode> others(RunningNode... left) {
        return nodes.stream().filter(node -> !List.of(left).contains(node)).toList();
    }

    /** How long it lasts is part of the fault: nothing is waited for. */
    static void freeze(RunningNode node, Duration atLeast) {
        signal(node, "STOP");
        Pause.of(atLeast);
    }

    /** Lets the operating system stop or continue it: {@code STOP}, {@code CONT}. */
    static void signal(RunningNode node, String signal) {
        try {
            Process kill = new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + node.pid())
                    .inheritIO()
                    .start();
            if (kill.waitFor() != 0) throw new AssertionError("kill -" + signal + " failed");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Asks until it holds. */
    static void await(String what, BooleanSupplier condition, RunningNode... concerned) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) throw new AssertionError("waited in vain for " + what + logs(concerned));
            pause();
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String logs(RunningNode... concerned) {
        StringBuilder all = new StringBuilder();
        for (RunningNode node : concerned)
            all.append("\n--- node ").append(node.nodeId()).append('\n').append(node.logTail());
        return all.toString();
    }

    @Override
    public void close() {
        nodes.forEach(RunningNode::close);
    }
}
