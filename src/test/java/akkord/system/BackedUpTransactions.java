package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Backups that are taken while a producer commits and aborts as fast as it can, and another one keeps a transaction open. */
final class BackedUpTransactions {

    private static final String INPUT = "transfers";
    private static final String OUTPUT = "bookings";
    private static final String GROUP = "booker";
    private static final int PARTITIONS = 3;
    private static final int TRANSFERS = 20_000;
    private static final TopicPartition READ = new TopicPartition(INPUT, 0);

    private final RunningNode node;
    private final ClusterContents cluster;
    private final AtomicInteger booked = new AtomicInteger();
    private volatile boolean over;

    BackedUpTransactions(RunningNode node, ClusterContents cluster) {
        this.node = node;
        this.cluster = cluster;
    }

    void areWholeAndInStepWithTheirGroup(Path folder, int backups) throws Exception {
        cluster.create(INPUT, 1, Map.of());
        cluster.create(OUTPUT, PARTITIONS, Map.of());
        node.run("transfer\n".repeat(TRANSFERS).getBytes(UTF_8), "produce", INPUT)
                .succeeded();
        List<Integer> bookedBefore = takeUnderLoad(folder, backups);
        for (int backup = 0; backup < backups; backup++) {
            for (String topic : List.of(INPUT, OUTPUT))
                node.run("topic", "delete", topic).succeeded();
            node.run("restore", folder.resolve("" + backup).toString()).succeeded();
            long next = cluster.committed(GROUP).get(READ).offset();
            assertThat(next).isGreaterThanOrEqualTo(bookedBefore.get(backup));
            List<String> eachOnce = LongStream.range(0, PARTITIONS * next)
                    .mapToObj(at -> "booking " + at % next)
                    .toList();
            assertThat(cluster.values(OUTPUT)).isEqualTo(eachOnce);
        }
    }

    private List<Integer> takeUnderLoad(Path folder, int backups) throws Exception {
        List<Integer> bookedBefore = new ArrayList<>();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (KafkaProducer<String, String> slow =
                cluster.producer("transactional.id", "slow", "transaction.timeout.ms", "600000")) {
            slow.initTransactions();
            slow.beginTransaction();
            slow.send(new ProducerRecord<>(OUTPUT, 0, null, "committed too late"))
                    .get();
            Future<?> booking = thread.submit(this::book);
            for (int backup = 0; backup < backups; backup++) {
                int more = booked.get() + 5;
                Eventually.holds("transactions go on", PATIENCE, () -> booked.get() >= more || booking.isDone());
                bookedBefore.add(booked.get());
                node.run("backup", folder.resolve("" + backup).toString(), "--topic=" + INPUT + "," + OUTPUT)
                        .succeeded();
            }
            over = true;
            booking.get();
            slow.commitTransaction();
        } finally {
            thread.shutdownNow();
        }
        return bookedBefore;
    }

    private void book() {
        try (KafkaProducer<String, String> producer = cluster.producer("transactional.id", GROUP);
                KafkaConsumer<String, String> outsider = cluster.consumer("group.id", GROUP)) {
            producer.initTransactions();
            for (int attempt = 0; !over && attempt < TRANSFERS; attempt++) {
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++)
                    producer.send(new ProducerRecord<>(OUTPUT, partition, null, "booking " + booked.get()));
                producer.flush();
                producer.sendOffsetsToTransaction(
                        Map.of(READ, new OffsetAndMetadata(booked.get() + 1L)), outsider.groupMetadata());
                if (attempt % 4 == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    booked.incrementAndGet();
                }
            }
        }
    }
}
