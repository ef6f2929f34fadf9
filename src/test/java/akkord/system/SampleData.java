package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static akkord.system.ClusterContents.POLL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Some of everything that 0.1.0 stores: records of every codec, deletions, settings, groups of each kind, a dead letter. */
final class SampleData {

    static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    /** What the share group {@code workers} has not accepted or rejected of the topic {@code jobs}. */
    static final List<String> JOBS_LEFT = List.of("job 6", "job 7", "job 9");

    /** More than a group stores as events before it takes a snapshot. */
    private static final int COMMITS = 25;

    private final ClusterContents cluster;
    private final String suffix;

    /** @param suffix of the names of topics and groups */
    SampleData(ClusterContents cluster, String suffix) {
        this.cluster = cluster;
        this.suffix = suffix;
    }

    void write() throws Exception {
        AlterConfigOp forEver = new AlterConfigOp(new ConfigEntry("log.retention.ms", "-1"), AlterConfigOp.OpType.SET);
        cluster.admin
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(forEver)))
                .all()
                .get();
        for (String codec : CODECS) topic(codec, codec, Map.of());
        topic(
                "latest",
                "none",
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        topic("stamped", "lz4", Map.of("message.timestamp.type", "LogAppendTime", "compression.type", "gzip"));
        topic("trimmed", "none", Map.of("max.message.bytes", "5000"));
        topic("deleted", "none", Map.of());
        for (String protocol : List.of("classic", "consumer")) group(protocol);
        cluster.admin
                .deleteRecords(Map.of(new TopicPartition("trimmed" + suffix, 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        cluster.admin
                .alterConsumerGroupOffsets(
                        "deleted", Map.of(new TopicPartition("none" + suffix, 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        cluster.admin.deleteConsumerGroups(List.of("deleted")).all().get();
        cluster.admin.deleteTopics(List.of("deleted" + suffix)).all().get();
        queue();
    }

    /** From feature level 2 on: waits until one value of each key is left in the closed segments, beside the active ones. */
    void awaitCompaction() {
        Eventually.holds(
                "the log is compacted",
                PATIENCE,
                () -> cluster.values("latest" + suffix).size() == 8);
    }

    private void topic(String name, String codec, Map<String, String> config) throws Exception {
        cluster.create(name + suffix, 2, config);
        try (KafkaProducer<String, String> producer =
                cluster.producer("compression.type", codec, "linger.ms", "10000")) {
            for (int number = 0; number < 12; number++) {
                String key = number == 3 && config.isEmpty() ? null : "key " + number % 4;
                ProducerRecord<String, String> record = new ProducerRecord<>(
                        name + suffix,
                        number % 2,
                        1_700_000_000_000L + 1000 * number,
                        key,
                        number == 5 ? null : "größe " + number);
                record.headers().add("codec", codec.getBytes(UTF_8)).add("absent", null);
                Future<?> written = producer.send(record);
                if (number % 4 < 3) continue;
                producer.flush();
                written.get();
            }
        }
    }

    private void group(String protocol) {
        String topic = "trimmed" + suffix;
        try (KafkaConsumer<String, String> member =
                cluster.consumer("group.id", protocol + suffix, "group.protocol", protocol)) {
            member.subscribe(List.of(topic));
            Eventually.holds(
                    "the member reads", PATIENCE, () -> !member.poll(POLL).isEmpty());
            member.commitSync(Map.of(new TopicPartition(topic, 1), new OffsetAndMetadata(6)));
            for (int commit = 1; commit <= COMMITS; commit++)
                member.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(4, "note " + commit)));
        }
    }

    private void queue() throws Exception {
        String letters = "dlq.jobs" + suffix;
        cluster.create("jobs" + suffix, 1, Map.of());
        cluster.create(letters, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
        DeadLetterTopic.configure(
                cluster.admin,
                "workers" + suffix,
                "share.auto.offset.reset",
                "earliest",
                "errors.deadletterqueue.topic.name",
                letters,
                "errors.deadletterqueue.copy.record.enable",
                "true");
        try (KafkaProducer<String, String> producer = cluster.producer("linger.ms", "10000")) {
            for (int job = 0; job < 10; job++) producer.send(new ProducerRecord<>("jobs" + suffix, "job " + job));
        }
        work(job -> JOBS_LEFT.contains(job)
                ? AcknowledgeType.RELEASE
                : job.equals("job 2") ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        Eventually.holds("the dead letter is written", PATIENCE, () -> cluster.values(letters)
                .contains("job 2"));
        Eventually.holds(
                "the group has passed the rejected job",
                PATIENCE,
                () -> cluster.admin
                                .listShareGroupOffsets(Map.of("workers" + suffix, new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo("workers" + suffix)
                                .get()
                                .get(new TopicPartition("jobs" + suffix, 0))
                                .startOffset()
                        == 6);
    }

    /** The jobs that a worker is given, up to the last. */
    List<String> work(Function<String, AcknowledgeType> outcome) {
        List<String> given = new ArrayList<>();
        try (KafkaShareConsumer<String, String> worker = cluster.sharer("workers" + suffix)) {
            worker.subscribe(List.of("jobs" + suffix));
            Eventually.holds("the last job comes", PATIENCE, () -> {
                for (ConsumerRecord<String, String> job : worker.poll(POLL)) {
                    given.add(job.value());
                    worker.acknowledge(job, outcome.apply(job.value()));
                }
                return given.contains("job 9");
            });
            assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
        }
        return given;
    }
}
