package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.ClientProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's MirrorMaker 2, as its distribution starts it, between two clusters. */
@Tag("faults")
class MirrorMakerTest {

    private static final String SETTINGS = """
            clusters = a, b
            a.bootstrap.servers = %s
            b.bootstrap.servers = %s
            a->b.enabled = true
            a->b.topics = orders
            b->a.emit.heartbeats.enabled = false
            a.consumer.isolation.level = read_committed
            sync.group.offsets.enabled = true
            sync.group.offsets.interval.seconds = 1
            emit.checkpoints.interval.seconds = 1
            refresh.groups.interval.seconds = 1
            offset.lag.max = 0
            # settings of the worker count only with the name of its cluster; the last offset would be told after a minute
            b.offset.flush.interval.ms = 500
            b.plugin.discovery = service_load
            offset.storage.partitions = 2
            status.storage.partitions = 1
            replication.factor = 1
            checkpoints.topic.replication.factor = 1
            heartbeats.topic.replication.factor = 1
            offset-syncs.topic.replication.factor = 1
            offset.storage.replication.factor = 1
            status.storage.replication.factor = 1
            config.storage.replication.factor = 1
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void recordsSettingsAndOffsetsOfGroupsArrive() throws Exception {
        try (RunningNode a = RunningNode.start(folder.resolve("a"));
                RunningNode b = RunningNode.start(folder.resolve("b"), "-Dbroker.group.initial.rebalance.delay.ms=0");
                ClusterContents source = new ClusterContents(a.kafkaServer());
                ClusterContents target = new ClusterContents(b.kafkaServer())) {
            source.create("orders", 2, Map.of("retention.ms", "123456789"));
            order(source, 0, 100);
            TopicPartition first = new TopicPartition("orders", 0);
            source.admin
                    .deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(10)))
                    .all()
                    .get();
            source.admin
                    .alterConsumerGroupOffsets("billing", Map.of(first, new OffsetAndMetadata(50)))
                    .all()
                    .get();

            Process mirror = mirror(folder, SETTINGS.formatted(a.kafkaServer(), b.kafkaServer()));
            try {
                Eventually.holds(
                        "the group's offset is translated; logs are in " + folder,
                        PATIENCE,
                        () -> target.committed("billing")
                                        .get(new TopicPartition("a.orders", 0))
                                        .offset()
                                == 40);
                order(source, 100, 200);
                Eventually.holds(
                        "all records arrive",
                        PATIENCE,
                        () -> target.lines("a.orders").size() >= 190);
                assertThat(target.lines("a.orders")).isEqualTo(source.lines("orders"));
                assertThat(target.config(ConfigResource.Type.TOPIC, "a.orders"))
                        .containsEntry("retention.ms", "123456789");
            } finally {
                mirror.destroyForcibly().waitFor();
            }
        }
    }

    private static void order(ClusterContents cluster, int from, int below) {
        try (KafkaProducer<String, String> producer = cluster.producer()) {
            for (int number = from; number < below; number++) {
                ProducerRecord<String, String> record =
                        new ProducerRecord<>("orders", number % 2, "key " + number, "order " + number);
                record.headers().add("shop", "north".getBytes(UTF_8));
                producer.send(record);
            }
        }
    }

    static Process mirror(Path folder, String properties) throws IOException {
        Path settings = Files.writeString(folder.resolve("mm2.properties"), properties);
        return new ProcessBuilder(
                        ClientProcess.javaCommand(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ClientProcess.jars(ConnectWorker.installed("mirror-maker")),
                        "org.apache.kafka.connect.mirror.MirrorMaker",
                        settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("mirror-maker.log").toFile())
                .start();
    }
}
