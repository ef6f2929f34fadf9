package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node vanishes without closing its connections, and returns at once under the same name with a new IP address, as a pod does. */
@Tag("faults")
final class NewAddressTest {

    private static final Logger LOG = LoggerFactory.getLogger(NewAddressTest.class);
    private static final int NODES = 3;
    private static final int RECORDS = 6;

    /** The new process arrives while the old one is still a member, however slow the machine. */
    private static final String STABLE_AFTER = "-Dakka.cluster.split-brain-resolver.stable-after=10m";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final List<RunningNode> nodes = new ArrayList<>();

    @Test
    void theNodeServesAgainAndNoConnectionToItsOldAddressStays() throws IOException {
        try (Lan lan = Lan.of(NODES)) {
            try {
                start(lan);
                run(lan, 1, "", "topic", "create", "t", "--partitions", "" + RECORDS, "--replication-factor", "3")
                        .succeeded();
                // opens the gRPC links between all nodes, too
                for (int node = 1; node <= NODES; node++) writeAndRead(lan, node, node * RECORDS);

                RunningNode moving = nodes.get(NODES - 1);
                String oldAddress = lan.host(NODES);
                assertThat(lan.socketsTo(1, oldAddress)).isNotEmpty();
                lan.move(NODES);
                moving.kill9();
                publishNames(lan);
                long begunNanos = System.nanoTime();
                moving.restart();
                LOG.info("the node serves after {} ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos));

                for (int node = 1; node < NODES; node++) awaitNoSockets(lan, node, oldAddress);
                LOG.info(
                        "the old sockets are gone after {} ms",
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos));
                writeAndRead(lan, NODES, (NODES + 1) * RECORDS);
            } finally {
                nodes.forEach(RunningNode::close);
            }
        }
    }

    private void start(Lan lan) throws IOException {
        Path hosts = publishNames(lan);
        for (int id = 1; id <= NODES; id++) {
            RunningNode node = RunningNode.named(name(id), hosts, lan, id, folder.resolve("node-" + id), STABLE_AFTER);
            nodes.add(id == 1 ? node.begin() : node.begin("--join", nodes.get(0).clusterAddress()));
        }
        nodes.forEach(RunningNode::awaitReady);
    }

    /** Rewrites the file in place, so that the running nodes see it. */
    private Path publishNames(Lan lan) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int id = 1; id <= NODES; id++)
            hosts.append(lan.host(id)).append(' ').append(name(id)).append('\n');
        return Files.writeString(folder.resolve("hosts"), hosts);
    }

    private static String name(int id) {
        return "node-" + id + ".akkord.test";
    }

    private void awaitNoSockets(Lan lan, int node, String address) {
        try {
            RunningCluster.await(
                    "no socket to the old address",
                    () -> lan.socketsTo(node, address).isEmpty(),
                    nodes.get(node - 1));
        } catch (AssertionError timeout) {
            throw new AssertionError("node " + node + " still has\n" + lan.socketsTo(node, address), timeout);
        }
    }

    private void writeAndRead(Lan lan, int node, int expected) {
        for (int partition = 0; partition < RECORDS; partition++)
            run(lan, node, "record\n", "produce", "t", "--partition", "" + partition)
                    .succeeded();
        assertThat(run(lan, node, "", "consume", "t").succeeded().out()).hasLineCount(expected);
    }

    /** The names exist only inside the nodes' namespaces. */
    private Akkord.Outcome run(Lan lan, int node, String input, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--server=" + nodes.get(node - 1).server().replace(name(node), lan.host(node)));
        return Commands.run(input.getBytes(StandardCharsets.UTF_8), all);
    }
}
