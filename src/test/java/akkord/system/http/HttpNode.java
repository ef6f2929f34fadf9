package akkord.system.http;

import akkord.system.Eventually;
import akkord.system.RunningNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** One node with narrow bounds for all classes of this package, which take turns by {@link #LOCK}. */
final class HttpNode implements BeforeAllCallback, TestWatcher {

    static final String LOCK = "the node for HTTP";
    static final String FRIEND = "https://friend.example";
    static final int STREAMS_MAX = 20;
    static final int INSTANCES_MAX = 20;

    private record Running(Path folder, RunningNode node, Admin admin, Http http) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            admin.close();
            node.close();
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
            }
        }
    }

    private Running running;

    @Override
    public void beforeAll(ExtensionContext context) {
        running = context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .getOrComputeIfAbsent(LOCK, first -> start(), Running.class);
    }

    private static Running start() {
        try {
            Path folder = Files.createTempDirectory("akkord-http");
            RunningNode node = RunningNode.start(
                    folder.resolve("node"),
                    "-Dbroker.group.initial.rebalance.delay.ms=0",
                    "-Dakkord.http.allowed-origins=" + FRIEND,
                    "-Dakkord.http.body-size-max=2MiB",
                    "-Dakkord.http.bodies-size-max=3MiB",
                    "-Dakkord.http.body-timeout=3s",
                    "-Dakkord.http.answers-size-max=1MiB",
                    "-Dakkord.http.heartbeat-interval=200ms",
                    "-Dakkord.http.streams-max=" + STREAMS_MAX,
                    "-Dakkord.http.follow.check-interval=100ms",
                    "-Dakkord.http.consumers.check-interval=100ms",
                    "-Dakkord.http.consumers.instances-max=" + INSTANCES_MAX);
            return new Running(
                    folder,
                    node,
                    Admin.create(Map.of("bootstrap.servers", node.kafkaServer())),
                    new Http(node.server()));
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    @Override
    public void testFailed(ExtensionContext context, Throwable cause) {
        System.out.println("the node's log before " + context.getDisplayName() + " failed:\n" + node().logTail());
    }

    RunningNode node() {
        return running.node();
    }

    Http http() {
        return running.http();
    }

    void create(String topic, int partitions) {
        Http.await(running.admin()
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all()
                .toCompletionStage());
        awaitServed(topic, partitions);
    }

    void grow(String topic, int partitions) {
        Http.await(running.admin()
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                .all()
                .toCompletionStage());
        awaitServed(topic, partitions);
    }

    void delete(String topic) {
        Http.await(running.admin().deleteTopics(List.of(topic)).all().toCompletionStage());
        Eventually.holds(
                topic + " is gone",
                Http.PATIENCE,
                () -> http().get("/topics/" + topic).status() == 404);
    }

    /** Of partition 0. */
    void deleteBefore(String topic, long offset) {
        var partition = new org.apache.kafka.common.TopicPartition(topic, 0);
        Http.await(running.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .all()
                .toCompletionStage());
    }

    private void awaitServed(String topic, int partitions) {
        Eventually.holds(topic + " is served", Http.PATIENCE, () -> IntStream.range(0, partitions)
                .allMatch(number -> http().get("/topics/" + topic + "/partitions/" + number + "/offsets")
                                .status()
                        == 200));
    }
}
