package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.http.Events;
import akkord.system.http.Http;
import akkord.system.http.RestConsumer;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** HTTP at each of three nodes, while one is killed and another stops. */
@Tag("faults")
@Isolated(
        "its writers send nothing again, which holds only while starved nodes do not lose their partitions again and again")
class HttpFailoverTest {

    private static final int PARTITIONS = 3;
    private static final int BATCH = 10;
    private static final int BATCHES_MAX = 20_000;
    /** A record's value is its partition times this, and its offset. */
    private static final int SPAN = 1_000_000;

    private final AtomicInteger batches = new AtomicInteger();
    private volatile boolean isEnough;

    @Test
    void noRecordIsLostDoubledOrReordered(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
        try (RunningCluster cluster = RunningCluster.start(
                folder, 3, "-Dbroker.group.initial.rebalance.delay.ms=0", "-Dakkord.http.consumers.idle-timeout=10s")) {
            cluster.node(1)
                    .run("topic", "create", "load", "--partitions", "" + PARTITIONS, "--replication-factor", "3")
                    .succeeded();
            Http first = new Http(cluster.node(1).server());
            Http second = new Http(cluster.node(2).server());
            Http doomed = new Http(cluster.node(3).server());
            awaitInSyncAndLedByThird(cluster, first);
            var writers = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> Http.beside(() -> write(first, partition)))
                    .toList();
            var totals = Http.beside(
                    () -> writers.stream().map(CompletableFuture::join).toList());
            awaitBatches(totals);
            RestConsumer abandoned = RestConsumer.of(second, "abandoned").subscribe("load");
            abandoned.take(1);
            var polled = Http.beside(() -> poll(second, totals));
            try (Events steady = second.events("/topics/load/stream?from=beginning");
                    Events broken = doomed.events("/topics/load/stream?from=beginning")) {
                List<JsonNode> resumed = new ArrayList<>(broken.records(255));
                awaitBatches(totals);
                awaitInSyncAndLedByThird(cluster, first);

                cluster.node(3).kill9();

                Eventually.holds("others lead", Http.PATIENCE, () -> !first.get("/topics/load/partitions")
                        .text()
                        .contains("\"leader\":3"));
                awaitBatches(totals);
                isEnough = true;
                List<Integer> written = Http.await(totals);
                assertWhole(written, values(steady.records(sum(written))));
                try (Events again = first.with("Last-Event-ID", broken.lastId()).events("/topics/load/stream")) {
                    resumed.addAll(again.records(sum(written) - resumed.size()));
                }
                assertWhole(written, values(resumed));
                // at least once: the group's coordinator may have been on the node, with a commit on its way
                assertWhole(written, Http.await(polled).stream().distinct().toList());
                try (RestConsumer heir = RestConsumer.of(first, "abandoned").subscribe("load")) {
                    assertWhole(written, heir.take(sum(written)));
                }
                second.get(abandoned.base() + "/records").refused(40403, "idle");

                cluster.node(2).terminate();
                assertThat(steady.isOver()).isTrue();
            }
        } finally {
            isEnough = true;
        }
    }

    /** Sends nothing again: the node is to do that. @return how many records */
    private int write(Http http, int partition) {
        int count = 0;
        for (; !isEnough && count < BATCHES_MAX * BATCH; count += BATCH) {
            http.produce("load", partition, partition * SPAN + count, partition * SPAN + count + BATCH);
            batches.incrementAndGet();
        }
        return count;
    }

    private static List<Integer> poll(Http http, CompletableFuture<List<Integer>> totals) {
        List<Integer> read = new ArrayList<>();
        try (RestConsumer consumer = RestConsumer.of(http, "steady").subscribe("load")) {
            while (!totals.isDone() || new HashSet<>(read).size() < sum(totals.join()))
                read.addAll(consumer.poll(1 << 20));
        }
        return read;
    }

    /** On a busy machine it may have lost its partition for being slow to answer. */
    private static void awaitInSyncAndLedByThird(RunningCluster cluster, Http http) {
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", cluster.node(1).kafkaServer()))) {
            Eventually.holds("all replicas are in sync, and node 3 leads", Http.PATIENCE, () -> {
                String partitions = http.get("/topics/load/partitions").text();
                if (partitions.contains("\"leader\":3") && !partitions.contains("\"in_sync\":false")) return true;
                Http.await(admin.electLeaders(ElectionType.PREFERRED, null)
                        .partitions()
                        .toCompletionStage());
                throw new IllegalStateException(partitions);
            });
        }
    }

    private void awaitBatches(CompletableFuture<?> writers) {
        int enough = batches.get() + 60;
        Eventually.holds("more is written", Http.PATIENCE, () -> batches.get() >= enough || writers.isDone());
    }

    private static void assertWhole(List<Integer> written, List<Integer> read) {
        Map<Integer, List<Integer>> byPartition = read.stream().collect(Collectors.groupingBy(value -> value / SPAN));
        for (int partition = 0; partition < PARTITIONS; partition++)
            assertThat(byPartition.get(partition))
                    .isEqualTo(Http.numbers(partition * SPAN, partition * SPAN + written.get(partition)));
    }

    private static List<Integer> values(List<JsonNode> records) {
        return records.stream().map(record -> record.path("value").asInt()).toList();
    }

    private static int sum(List<Integer> counts) {
        return counts.stream().mapToInt(Integer::intValue).sum();
    }
}
