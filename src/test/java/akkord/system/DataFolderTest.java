package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Who may use a data folder, and what it keeps. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the node of DataFolderTest")
class DataFolderTest {

    @TempDir
    static Path folder;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(folder.resolve("node"), "-Dakkord.durability=disk");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aFolderInUseOrOfAnotherNodeIsRefusedAndItsNodeServesOn() {
        node.run("topic", "create", "mine").succeeded();

        Outcome second = Akkord.run(node.startCommand(1).toArray(String[]::new));
        assertThat(second.exitCode()).as(second.toString()).isNotZero();
        assertThat(second.out() + second.err()).contains(node.data().toString());

        node.run("a\n".getBytes(), "produce", "mine").succeeded();
        node.stop();

        Outcome stranger = Akkord.run(node.startCommand(2).toArray(String[]::new));
        assertThat(stranger.exitCode()).as(stranger.toString()).isNotZero();
        assertThat(stranger.out() + stranger.err())
                .contains("1", "2", node.data().toString());

        node.restart();
        assertThat(node.run("consume", "mine").succeeded().out()).isEqualTo("a\n");
    }

    @Test
    void withDurabilityDiskAnAcknowledgedRecordIsThereAfterAKill() {
        node.run("topic", "create", "safe", "--partitions", "3").succeeded();
        String lines = "record\n".repeat(5_000);
        node.run(lines.getBytes(), "produce", "safe", "--batch-bytes=1024").succeeded();
        node.kill9().restart();

        assertThat(node.run("consume", "safe").succeeded().out()).isEqualTo(lines);
    }

    /** Its producer is no more, and nobody asks for the transaction: those who read committed records would wait for ever. */
    @Test
    void aTransactionThatWasOpenWhenAllNodesWereKilledEndsWhenItsTimeIsOver() throws Exception {
        node.run("topic", "create", "open").succeeded();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", node.kafkaServer(), "transactional.id", "left", "transaction.timeout.ms", 8_000);
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("open", "never committed")).get(60, TimeUnit.SECONDS);
        node.kill9();
        producer.close(Duration.ZERO);
        node.restart();

        node.run("behind it\n".getBytes(), "produce", "open").succeeded();
        try (CommittedReader reader = new CommittedReader(node.kafkaServer(), "open", 1)) {
            Eventually.holds("what is behind it is read", Duration.ofMinutes(1), () -> reader.read()
                    .get(0)
                    .equals(List.of("behind it")));
        }
    }
}
