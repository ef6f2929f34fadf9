package akkord.system;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * A small network of its own for each node: a namespace, joined by a virtual cable to a bridge that the tests' clients
 * are on too. A link is one direction between two nodes. It is cut by giving the sender a wrong hardware address for the
 * receiver, as if somebody had pulled the cable: what is sent is lost, and nobody is told so.
 */
final class Lan implements AutoCloseable {

    /** Of the network 198.18.0.0/15, which is kept for tests: 198.18.K.0/24 with the first K that is free. */
    private static final int NETWORKS = 200;

    private static final int MOVED_BY = 50;
    private static final String NOBODY = "ff";

    private final int network;
    private final int size;

    /** The last byte of the address of each node that has moved. */
    private final Map<Integer, Integer> moved = new HashMap<>();

    /** The process that delays the frames; null if the cables are short. */
    private @Nullable Process delays;

    private Lan(int network, int size) {
        this.network = network;
        this.size = size;
    }

    /** For nodes 1 to {@code size}. It takes Linux, its program {@code ip}, and root; else the test is passed over. */
    static Lan of(int size) {
        return of(size, Duration.ZERO);
    }

    /** The same with this round trip between two nodes, and half of it to the clients. That also takes Python. */
    static Lan of(int size, Duration roundTrip) {
        int network = 0;
        while (network < NETWORKS && !ip("link add " + bridge(network) + " type bridge")) network++;
        Assumptions.assumeTrue(network < NETWORKS, "links can be cut only on Linux, with `ip` and as root");
        Lan lan = new Lan(network, size);
        Runtime.getRuntime().addShutdownHook(new Thread(lan::remove));
        try {
            if (!roundTrip.isZero()) lan.delay(roundTrip.dividedBy(4));
            lan.build();
        } catch (AssertionError e) {
            lan.close();
            Assumptions.abort("links can be cut only where namespaces can be made: " + e.getMessage());
        }
        return lan;
    }

    private void delay(Duration eachCable) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/python3",
                Akkord.home().resolve("src/test/clients/network/delay.py").toString(),
                Double.toString(eachCable.toNanos() / 1e6)));
        for (int node = 1; node <= size; node++) command.addAll(List.of(name(node), farEnd(node)));
        try {
            delays = new ProcessBuilder(command).redirectErrorStream(true).start();
            String line = delays.inputReader().readLine();
            if (!"ready".equals(line)) throw new AssertionError("no TAP devices: " + line);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private String farEnd(int node) {
        return name(node) + "n";
    }

    private void build() {
        withoutIpv6(bridge(network));
        must("link set " + bridge(network) + " address " + hardware("fe") + " up");
        HostAddresses.change(() -> must("addr add " + host(254) + "/24 dev " + bridge(network)));
        for (int node = 1; node <= size; node++) plugIn(node);
        for (int from = 1; from <= size; from++) for (int to = 1; to <= size; to++) if (from != to) heal(from, to);
    }

    private void plugIn(int node) {
        must("netns add " + name(node));
        String eth0 = " name eth0 address " + hardware(node) + " netns " + name(node);
        must(delays == null ? "link add " + name(node) + " type veth peer" + eth0 : "link set " + farEnd(node) + eth0);
        withoutIpv6(name(node));
        must("link set " + name(node) + " master " + bridge(network) + " up");
        must("-n " + name(node) + " addr add " + host(node) + "/24 dev eth0");
        must("-n " + name(node) + " link set lo up");
        must("-n " + name(node) + " link set eth0 up");
    }

    /** Otherwise the kernel adds a link-local address later, outside of {@link HostAddresses}. A kernel without IPv6 may refuse this. */
    private static void withoutIpv6(String device) {
        ip("link set " + device + " addrgenmode none");
    }

    /** Replaces the node's namespace by one with a new address. What runs in the old one can close no connection any more. */
    void move(int node) {
        must("link del " + name(node));
        must("netns del " + name(node));
        moved.put(node, lastByte(node) + MOVED_BY);
        plugIn(node);
        heal();
    }

    /**
     * The node's open TCP sockets whose other end is at that address, one a line. Those that it has closed are left out: the kernel
     * repeats their FIN for 100 seconds or more.
     */
    String socketsTo(int node, String address) {
        List<String> command = new ArrayList<>(within(node));
        command.addAll(List.of("ss", "--no-header", "--tcp", "--numeric", "--processes", "dst", address));
        return Akkord.run(new byte[0], new ProcessBuilder(command))
                .succeeded()
                .out()
                .lines()
                .filter(socket -> socket.contains("users:"))
                .collect(Collectors.joining("\n"));
    }

    private int lastByte(int node) {
        return moved.getOrDefault(node, node);
    }

    /** What a node's command line begins with, so that it lives in its namespace. */
    List<String> within(int node) {
        return List.of("ip", "netns", "exec", name(node));
    }

    String host(int node) {
        return "198.18." + network + "." + lastByte(node);
    }

    /** What {@code from} sends to {@code to} is lost from now on. */
    void cut(int from, int to) {
        neighbour(from, to, NOBODY);
    }

    void cutBothWays(int one, int other) {
        cut(one, other);
        cut(other, one);
    }

    /** Between that node and every other one, both ways; clients still reach it. */
    void isolate(int node) {
        for (int other = 1; other <= size; other++) if (other != node) cutBothWays(node, other);
    }

    /** While {@code action} runs, the other nodes cannot reach that port of the node. Its own connections to them still work. */
    void withPortBlocked(int node, int port, Runnable action) {
        String rule = " to " + host(node) + " ipproto tcp dport " + port + " blackhole";
        for (int other = 1; other <= size; other++) if (other != node) must("-n " + name(other) + " rule add" + rule);
        action.run();
        for (int other = 1; other <= size; other++) if (other != node) must("-n " + name(other) + " rule del" + rule);
    }

    /** From the tests' clients, both ways. */
    void cutFromClients(int node) {
        must("neigh replace " + host(node) + " lladdr " + hardware(NOBODY) + " nud permanent dev " + bridge(network));
        must("-n " + name(node) + " neigh replace " + host(254) + " lladdr " + hardware(NOBODY)
                + " nud permanent dev eth0");
    }

    void heal() {
        for (int from = 1; from <= size; from++) {
            for (int to = 1; to <= size; to++) if (from != to) heal(from, to);
            must("neigh replace " + host(from) + " lladdr " + hardware(from) + " nud permanent dev " + bridge(network));
            must("-n " + name(from) + " neigh replace " + host(254) + " lladdr " + hardware("fe")
                    + " nud permanent dev eth0");
        }
    }

    private void heal(int from, int to) {
        neighbour(from, to, hex(lastByte(to)));
    }

    private void neighbour(int from, int to, String hardware) {
        must("-n " + name(from) + " neigh replace " + host(to) + " lladdr " + hardware(hardware)
                + " nud permanent dev eth0");
    }

    private static String bridge(int network) {
        return "akkord" + network;
    }

    private String name(int node) {
        return bridge(network) + "-" + node;
    }

    private String hardware(int node) {
        return hardware(hex(lastByte(node)));
    }

    private String hardware(String last) {
        return "02:88:00:00:" + hex(network) + ":" + last;
    }

    private static String hex(int number) {
        return String.format("%02x", number);
    }

    private static void must(String arguments) {
        if (!ip(arguments)) throw new AssertionError("failed: ip " + arguments);
    }

    private static boolean ip(String arguments) {
        try {
            List<String> command = new ArrayList<>(List.of("ip"));
            command.addAll(List.of(arguments.split(" ")));
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(Akkord.nothing())
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noSuchProgram) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void remove() {
        if (delays != null) delays.destroy();
        for (int node = 1; node <= size; node++) {
            ip("link del " + name(node));
            ip("netns del " + name(node));
        }
        ip("link del " + bridge(network));
    }

    @Override
    public void close() {
        HostAddresses.change(this::remove);
    }
}
