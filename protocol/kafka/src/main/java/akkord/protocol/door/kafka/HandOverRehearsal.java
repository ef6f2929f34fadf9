package akkord.protocol.door.kafka;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Stops a partition's leader while a producer writes to it, so that another node takes over. Runs once after a build to
 * record the classes of a hand-over; otherwise each node would load them during its first hand-over, while clients
 * wait.
 */
public final class HandOverRehearsal {

    private static final String TOPIC = "rehearsal-hand-over";
    private static final int RECORDS_BEFORE = 200;
    private static final int STEP_SECONDS = 20;

    private HandOverRehearsal() {}

    /**
     * @param server host and port of the Kafka port of {@code successor}
     * @param leader the node that is stopped
     * @param stop stops it, and returns when it has ended
     * @return whether every record was acknowledged
     */
    public static boolean run(String server, int leader, int successor, Runnable stop) {
        Map<String, Object> settings = Map.of(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, server);
        Thread stopping = new Thread(stop, "rehearsal-stop");
        try (Admin admin = Admin.create(settings)) {
            NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(leader, successor)));
            admin.createTopics(List.of(topic)).all().get(STEP_SECONDS, TimeUnit.SECONDS);
            produce(server, stopping);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            org.slf4j.LoggerFactory.getLogger(HandOverRehearsal.class).warn("the rehearsal of a hand-over failed", e);
            return false;
        }
    }

    /** Sends one batch per record, several in flight, so that some reach the old leader after it has resigned. */
    private static void produce(String server, Thread stopping)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<String, Object> settings =
                Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, server, ProducerConfig.LINGER_MS_CONFIG, 0);
        List<Future<?>> acknowledgements = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            while (stopping.getState() != Thread.State.TERMINATED) {
                acknowledgements.add(producer.send(
                        new ProducerRecord<>(TOPIC, 0, null, "rehearsal".getBytes(StandardCharsets.UTF_8))));
                if (acknowledgements.size() == RECORDS_BEFORE) stopping.start();
                TimeUnit.MILLISECONDS.sleep(1);
            }
            for (Future<?> acknowledgement : acknowledgements) acknowledgement.get(STEP_SECONDS, TimeUnit.SECONDS);
        } finally {
            if (stopping.getState() == Thread.State.NEW) stopping.start();
            stopping.join();
        }
    }
}
