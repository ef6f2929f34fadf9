package akkord.protocol.door.kafka;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Produces and consumes one record and runs consumer groups with Kafka's own client, as a node's first clients will.
 * Runs once after a build, so that the classes it loads are in the archive that speeds up starts.
 */
public final class Rehearsal {

    private static final String CLASSIC = "classic";
    private static final int STEP_SECONDS = 20;
    private static final Duration POLL = Duration.ofMillis(50);

    private Rehearsal() {}

    /**
     * @param server host and port of a Kafka port
     * @return whether the record came back
     */
    public static boolean run(String server, String topic) {
        try {
            produce(server, topic);
            boolean came = consume(server, topic);
            for (String protocol : List.of(CLASSIC, "consumer")) share(server, topic, protocol);
            return came;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            org.slf4j.LoggerFactory.getLogger(Rehearsal.class).warn("the rehearsal of the Kafka port failed", e);
            return false;
        }
    }

    private static void produce(String server, String topic)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<String, Object> settings = Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, server);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(topic, "rehearsal".getBytes(StandardCharsets.UTF_8)))
                    .get(STEP_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static boolean consume(String server, String topic) {
        Map<String, Object> settings = Map.of(
                ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, server, ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return !consumer.poll(Duration.ofSeconds(STEP_SECONDS)).isEmpty();
        }
    }

    /** Two members come one after the other, commit and leave. */
    private static void share(String server, String topic, String protocol) {
        try (KafkaConsumer<byte[], byte[]> first = member(server, topic, protocol)) {
            awaitMembership(first);
            try (KafkaConsumer<byte[], byte[]> second = member(server, topic, protocol)) {
                awaitMembership(first, second);
                first.commitSync();
            }
            awaitMembership(first);
        }
    }

    private static KafkaConsumer<byte[], byte[]> member(String server, String topic, String protocol) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                server,
                ConsumerConfig.GROUP_ID_CONFIG,
                "rehearsal-" + protocol,
                ConsumerConfig.GROUP_PROTOCOL_CONFIG,
                protocol));
        // in the consumer protocol the node sets the heartbeat interval
        if (protocol.equals(CLASSIC)) settings.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 100);
        KafkaConsumer<byte[], byte[]> member =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        member.subscribe(List.of(topic));
        return member;
    }

    @SafeVarargs
    private static void awaitMembership(KafkaConsumer<byte[], byte[]>... members) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(STEP_SECONDS);
        boolean all = false;
        while (!all && System.nanoTime() - deadlineNanos < 0) {
            all = true;
            for (KafkaConsumer<byte[], byte[]> member : members) {
                member.poll(POLL);
                all &= member.groupMetadata().generationId() > 0;
            }
        }
    }
}
