package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** What a cluster holds, as Kafka's client reads it, and the clients to add to it. */
final class ClusterContents implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofMinutes(3);
    static final Duration POLL = Duration.ofMillis(50);

    final Admin admin;
    private final String servers;
    private final Map<String, String> login;

    ClusterContents(String servers) {
        this(servers, Map.of());
    }

    /** @param login the settings of security for every client */
    ClusterContents(String servers, Map<String, String> login) {
        this.servers = servers;
        this.login = login;
        this.admin = Admin.create(settings());
    }

    /** @param more names and values in turns */
    private Map<String, Object> settings(String... more) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", servers));
        settings.putAll(login);
        for (int at = 0; at < more.length; at += 2) settings.put(more[at], more[at + 1]);
        return settings;
    }

    KafkaProducer<String, String> producer(String... settings) {
        return new KafkaProducer<>(settings(settings), new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(String... settings) {
        Map<String, Object> all = settings(settings);
        all.putAll(Map.of(
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "fetch.max.wait.ms",
                20,
                "allow.auto.create.topics",
                false));
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    KafkaShareConsumer<String, String> sharer(String group) {
        return new KafkaShareConsumer<>(
                settings("group.id", group, "share.acknowledgement.mode", "explicit"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    void create(String topic, int partitions, Map<String, String> config) throws Exception {
        int replicas = admin.describeCluster().nodes().get().size();
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) replicas).configs(config)))
                .all()
                .get();
    }

    /** Committed ones, by partition and offset. */
    List<ConsumerRecord<String, String>> records(String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> reader = consumer()) {
            Eventually.holds(topic + " is known", PATIENCE, () -> !reader.partitionsFor(topic)
                    .isEmpty());
            reader.assign(reader.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = reader.endOffsets(reader.assignment());
            Eventually.holds(topic + " is read", PATIENCE, () -> {
                reader.poll(POLL).forEach(records::add);
                return ends.keySet().stream().allMatch(each -> reader.position(each) >= ends.get(each));
            });
        }
        records.sort(Comparator.comparing(ConsumerRecord::partition));
        return records;
    }

    List<String> values(String topic) {
        return records(topic).stream().map(ConsumerRecord::value).toList();
    }

    /** All but its offset. */
    static String line(ConsumerRecord<String, String> record) {
        List<String> headers = Stream.of(record.headers().toArray())
                .map(header -> header.key() + "=" + (header.value() == null ? null : new String(header.value(), UTF_8)))
                .toList();
        return record.partition() + " " + record.timestamp() + " " + record.key() + " " + record.value() + " "
                + headers;
    }

    List<String> lines(String topic) {
        return records(topic).stream().map(ClusterContents::line).toList();
    }

    /** Without leader epochs, because each cluster has its own. */
    Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, stored) ->
                        offsets.put(partition, new OffsetAndMetadata(stored.offset(), stored.metadata())));
        return offsets;
    }

    /** Only what was set while the cluster ran. */
    Map<String, String> config(ConfigResource.Type type, String name) throws Exception {
        ConfigResource resource = new ConfigResource(type, name);
        Map<String, String> set = new TreeMap<>();
        for (ConfigEntry entry : admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .entries()) if (entry.source().name().startsWith("DYNAMIC")) set.put(entry.name(), entry.value());
        return set;
    }

    /** Everything, a line for each thing. It leaves out internal topics and the records of queues, which change by themselves. */
    List<String> all() throws Exception {
        List<String> lines = new ArrayList<>(List.of("nodes " + config(ConfigResource.Type.BROKER, "")));
        for (String topic : new TreeSet<>(admin.listTopics().names().get())) {
            if (topic.startsWith("__")) continue;
            Map<String, String> config = config(ConfigResource.Type.TOPIC, topic);
            lines.add("topic " + topic + " " + config);
            if (config.containsKey("akkord.queue")) continue;
            records(topic).forEach(record -> lines.add("  @" + record.offset() + " " + line(record)));
        }
        Set<String> groups = new TreeSet<>();
        for (GroupListing group : admin.listGroups().all().get())
            groups.add("group " + group.groupId() + " " + group.type().orElseThrow() + " "
                    + config(ConfigResource.Type.GROUP, group.groupId()) + " " + positions(group));
        lines.addAll(groups);
        return lines;
    }

    private Set<String> positions(GroupListing group) throws Exception {
        String name = group.groupId();
        Set<String> positions = new TreeSet<>();
        if (group.type().orElseThrow() == GroupType.SHARE)
            admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(name)
                    .get()
                    .forEach((partition, at) -> positions.add(partition + "@" + at.startOffset()));
        else
            committed(name)
                    .forEach((partition, at) -> positions.add(partition + "@" + at.offset() + " " + at.metadata()));
        return positions;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
