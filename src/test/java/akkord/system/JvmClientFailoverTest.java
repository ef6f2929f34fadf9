package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.client.Admin;
import akkord.client.Akkord;
import akkord.client.From;
import akkord.client.GroupConsumer;
import akkord.client.Producer;
import akkord.client.ProducerRecord;
import akkord.client.ShareConsumer;
import akkord.client.Subscription;
import akkord.client.TopicConsumer;
import akkord.client.TransactionalProducer;
import akkord.system.client.Polls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client for JVM programs, when the only node that it was told of is killed in the middle of its work. */
@Tag("faults")
@Timeout(400)
class JvmClientFailoverTest {

    private static final List<String> VALUES =
            IntStream.range(0, 10_000).mapToObj(Integer::toString).toList();
    private static final String LAST = VALUES.get(VALUES.size() - 1);

    @Test
    void producersAndConsumersGoOnAtTheOtherNodes(@TempDir Path folder) throws Exception {
        try (RunningCluster cluster = RunningCluster.start(folder, 3)) {
            Akkord akkord = Akkord.at(cluster.node(1).server());
            try (Admin admin = akkord.admin()) {
                for (String topic : List.of("plain", "atomic", "jobs")) admin.createTopic(topic, 1, 3, Map.of());
            }
            try (Producer producer = akkord.producer();
                    Producer impatient =
                            akkord.withRetryFor(Duration.ofMillis(500)).producer();
                    TransactionalProducer transaction = akkord.transactionalProducer("writer", Duration.ofMinutes(6));
                    TopicConsumer plain = akkord.topicConsumer("plain", From.latest());
                    TopicConsumer atomic = akkord.topicConsumer("atomic", From.earliest());
                    GroupConsumer group = akkord.groupConsumer(Subscription.of("readers", "jobs"));
                    ShareConsumer queue = akkord.shareConsumer(
                            Subscription.of("workers", "jobs").from(From.earliest()))) {
                producer.send(ProducerRecord.of("jobs", "before"));
                producer.send(ProducerRecord.of("plain", "before"));
                assertThat(Polls.values(1, plain::poll)).containsExactly("before");
                for (String value : Polls.values(1, group::poll)) transaction.send(ProducerRecord.of("atomic", value));
                assertThat(transaction.commit(group)).isTrue();
                assertThat(Polls.values(1, atomic::poll)).containsExactly("before");
                Polls.records(1, queue::poll).forEach(queue::accept);
                assertThat(queue.commit()).isTrue();

                CompletableFuture<?> killed = CompletableFuture.completedFuture(null);
                for (String value : VALUES) {
                    producer.send(ProducerRecord.of("plain", value));
                    CompletableFuture<?> written = transaction.send(ProducerRecord.of("atomic", value));
                    if (value.equals("0")) killed = written.thenRunAsync(cluster.node(1)::kill9);
                    if (value.equals("9000")) killed.get();
                }
                producer.send(ProducerRecord.of("jobs", "after")).get();
                transaction.commit();

                assertThat(Polls.valuesUntil(LAST, atomic::poll)).isEqualTo(VALUES);
                assertThat(Polls.valuesUntil(LAST, plain::poll)).isEqualTo(VALUES);
                assertThat(Polls.values(1, group::poll)).containsOnly("after");
                assertThat(Polls.values(1, queue::poll)).containsOnly("after");

                cluster.others(cluster.node(1)).forEach(RunningNode::kill9);
                impatient.send(ProducerRecord.of("jobs", "to nobody"));
                assertThatThrownBy(impatient::flush).hasMessageContaining("No node answers");
            }
        }
    }
}
