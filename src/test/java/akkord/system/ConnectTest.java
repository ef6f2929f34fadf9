package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.connect.CountingConnector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Kafka Connect with a source whose records and offsets are written in one transaction. */
@Tag("faults")
@Isolated("three nodes and two workers")
final class ConnectTest {

    private static final int NODES = 3;
    private static final int TASKS = 3;
    private static final int PROGRESS = 300;
    private static final String TOPIC = "counted";
    private static final Duration WITHIN = Duration.ofSeconds(120);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void aSourceIsCopiedExactlyOnceThoughNodesAndWorkersAreKilled() throws Exception {
        try (RunningCluster cluster =
                RunningCluster.start(folder, NODES, "-Dbroker.group.initial.rebalance.delay.ms=0")) {
            String servers = String.join(
                    ",", cluster.others().stream().map(RunningNode::kafkaServer).toList());
            create(servers);
            try (ConnectWorker one = new ConnectWorker(folder, servers, 1).start();
                    ConnectWorker two = new ConnectWorker(folder, servers, 2).start();
                    CommittedReader counted = new CommittedReader(servers, TOPIC, TASKS)) {
                Eventually.holds("the connector runs", WITHIN, () -> !ask(one, "PUT", "config", configuration())
                        .isEmpty());
                awaitMore(counted);
                for (RunningNode node : cluster.others()) {
                    node.kill9().restart();
                    awaitMore(counted);
                }
                for (ConnectWorker worker : List.of(one, two)) {
                    worker.kill9();
                    awaitMore(counted);
                    worker.start();
                }
                awaitMore(counted);
            }
        }
    }

    private static void create(String servers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, TASKS, (short) NODES).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
        }
    }

    private static String configuration() {
        return """
                {"connector.class": "%s", "tasks.max": "%d", "topic": "%s", "exactly.once.support": "required"}
                """.formatted(CountingConnector.class.getName(), TASKS, TOPIC);
    }

    private static String ask(ConnectWorker worker, String method, String what, String body) throws Exception {
        return worker.ask(method, "/connectors/counting/" + what, body);
    }

    /**
     * Until each task has written more than it has now; its records are whole, in order, and none is there twice. A task that
     * was down need not catch up with the others.
     */
    private static void awaitMore(CommittedReader counted) {
        Map<Integer, Integer> enough = new HashMap<>();
        counted.readToPresentEnd(WITHIN).forEach((task, values) -> enough.put(task, values.size() + PROGRESS));
        Eventually.holds("more records of every task", WITHIN, () -> counted.read().entrySet().stream()
                .allMatch(task -> task.getValue().size() >= enough.get(task.getKey())));
        counted.read().forEach((task, values) -> assertThat(values)
                .as("task " + task)
                .isEqualTo(LongStream.range(0, values.size())
                        .mapToObj(Long::toString)
                        .toList()));
    }
}
