package akkord.system;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.IcebergTopics;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes write tables to SeaweedFS while a writer is frozen. {@code -Dakkord.iceberg.kills=N} then also kills so many. */
@Tag("faults")
@Order(Order.DEFAULT + 10)
class IcebergFailoverTest {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private int written;

    @Test
    void pyIcebergAndSparkReadEachCommittedRecordOnce() throws Exception {
        try (SeaweedFs s3 = new SeaweedFs(folder.resolve("s3"));
                IcebergReaders readers = new IcebergReaders(s3.readerSettings());
                RunningCluster nodes = RunningCluster.start(
                        folder,
                        3,
                        IcebergTopic.withOptions(Stream.concat(
                                        s3.nodeOptions().stream(), Stream.of("-Dakkord.iceberg.sweep-interval=10s"))
                                .toArray(String[]::new)));
                ClusterContents cluster = new ClusterContents(
                        nodes.others().stream().map(RunningNode::kafkaServer).collect(joining(",")))) {
            RunningNode first = nodes.node(1);
            awaitAllUp(nodes);
            IcebergTopic events = new IcebergTopic(first, cluster, "events").create(3);
            IcebergTopic deletes = new IcebergTopic(first, cluster, "deletes").create(2, "cleanup.policy", "compact");
            IcebergTopic vectors = new IcebergTopic(first, cluster, "vectors")
                    .create(2, "cleanup.policy", "compact", IcebergTopics.FORMAT_VERSION, "3");
            List<IcebergTopic> topics = List.of(events, deletes, vectors);
            write(topics);

            for (int kill = 0; kill <= Integer.getInteger("akkord.iceberg.kills", 0); kill++) {
                RunningNode writer = nodes.node(events.awaitCopied().getWriter());
                write(topics);
                if (kill == 0) RunningCluster.signal(writer, "STOP");
                else writer.kill9();
                new IcebergTopic(nodes.others(writer).get(0), cluster, "events")
                        .await(
                                "another node has caught up",
                                table -> table.getWriter() != writer.nodeId() && table.hasLag() && table.getLag() == 0);
                if (kill == 0) RunningCluster.signal(writer, "CONT");
                else writer.restart();
                // A thawed node describes the replicas as they were before its pause.
                awaitAllUp(nodes);
                awaitInSync(cluster);
            }
            write(topics);

            for (IcebergTopic topic : topics) topic.assertEqualsLog(readers, "n");
            String select =
                    "SELECT _key, to_json(struct(n, at, tags)) FROM topics.%s ORDER BY _topic_partition, _offset";
            assertThat(readers.spark(
                            first,
                            folder,
                            select.formatted("events"),
                            select.formatted("deletes"),
                            select.formatted("vectors"),
                            "SELECT count(*), max(n) FROM topics.events WHERE n <= 5 AND _timestamp > '2020-01-01'",
                            "SHOW TABLES IN topics"))
                    .containsExactly(
                            line(cluster.records("events")),
                            line(deletes.latest()),
                            line(vectors.latest()),
                            "5|5",
                            "topics|deletes|false topics|events|false topics|vectors|false");
        }
    }

    /** Aborts one transaction between two that it commits. Most keys are new, so that older files keep some deleted rows. */
    private void write(List<IcebergTopic> topics) {
        try (var producer = topics.get(0)
                .cluster()
                .producer("transactional.id", "writer", "max.block.ms", "180000", "transaction.timeout.ms", "180000")) {
            producer.initTransactions();
            for (boolean commits : List.of(true, false, true)) {
                producer.beginTransaction();
                for (int i = 0; i < 50; i++) {
                    int n = ++written;
                    String value = n % 20 == 0 ? "" : "{'n':" + n + ",'at':{'x':1.5},'tags':['t" + n + "']}";
                    topics.forEach(topic -> producer.send(topic.record((n % 10 == 0 ? n / 2 - 1 : n) + "=" + value)));
                }
                producer.flush();
                if (commits) producer.commitTransaction();
                else producer.abortTransaction();
            }
            // Returns when the markers of the last transaction are written.
            producer.beginTransaction();
            producer.send(topics.get(0).record("{'n':0}"));
            producer.flush();
            producer.abortTransaction();
        }
    }

    private static void awaitAllUp(RunningCluster nodes) {
        for (RunningNode node : nodes.others())
            RunningCluster.await("three nodes that are up", () -> RunningCluster.upAt(node) == 3, node);
    }

    private static void awaitInSync(ClusterContents cluster) {
        Eventually.holds(
                "all replicas are in sync",
                IcebergTopic.PATIENCE,
                () ->
                        cluster
                                .admin
                                .describeTopics(List.of("events", "deletes", "vectors"))
                                .allTopicNames()
                                .get()
                                .values()
                                .stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .allMatch(partition -> partition.isr().size() == 3));
    }

    private static String line(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(record -> record.key() + "|" + Objects.requireNonNullElse(record.value(), "{}"))
                .collect(joining(" "));
    }
}
