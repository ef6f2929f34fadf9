package akkord.system.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.client.Admin;
import akkord.client.Akkord;
import akkord.client.ConsumerRecord;
import akkord.client.From;
import akkord.client.GroupConsumer;
import akkord.client.Producer;
import akkord.client.ProducerRecord;
import akkord.client.RecordMetadata;
import akkord.client.ShareConsumer;
import akkord.client.Subscription;
import akkord.client.TopicConsumer;
import akkord.client.TransactionalProducer;
import akkord.protocol.grpc.v1.Compression;
import akkord.sharding.client.ServerRefusedException;
import akkord.system.Eventually;
import akkord.system.kafka.SharedNode;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What the client for JVM programs promises while its node stays. */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(180)
class JvmClientTest {

    @RegisterExtension
    static final SharedNode SHARED = new SharedNode("-Dbroker.group.initial.rebalance.delay.ms=0");

    private final Akkord akkord = Akkord.at(SHARED.node().server());

    @Test
    void aRecordIsReadAsItWasWritten() throws Exception {
        Instant time = Instant.ofEpochSecond(Instant.now().getEpochSecond() - 60);
        try (Admin admin = akkord.admin();
                Producer producer =
                        akkord.withCompression(Compression.COMPRESSION_LZ4).producer()) {
            assertThat(admin.createTopic("jvm-whole", 2)).isTrue();
            assertThat(admin.createTopic("jvm-whole", 2)).isFalse();
            ProducerRecord record =
                    ProducerRecord.of("jvm-whole", "Grüße").withHeader("h", "1").withHeader("h", "2");
            assertThat(producer.send(record.withTimestamp(time).withPartition(1))
                            .get())
                    .isEqualTo(new RecordMetadata("jvm-whole", 1, 0, time));
            producer.send(ProducerRecord.tombstone("jvm-whole", "gone").withPartition(1));
        }
        try (TopicConsumer consumer = akkord.topicConsumer("jvm-whole", Map.of(1, From.time(time)))) {
            List<ConsumerRecord> read = Polls.records(2, consumer::poll);
            assertThat(read).extracting(ConsumerRecord::valueText).containsExactly("Grüße", null);
            assertThat(read).extracting(ConsumerRecord::keyText).containsExactly(null, "gone");
            assertThat(read.get(0).headerText("h")).contains("2");
            assertThat(read.get(0).timestamp()).isEqualTo(time);
        }
    }

    @Test
    void aRecordThatIsRefusedFailsAloneAndTheFlushSaysSo() throws Exception {
        try (Admin admin = akkord.admin();
                Producer producer = akkord.producer()) {
            admin.createTopic("jvm-small", 1, 1, Map.of("max.message.bytes", "1000"));
            List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < 100; i++)
                sent.add(producer.send(ProducerRecord.of("jvm-small", new byte[i == 50 ? 2000 : 1])));

            refused(Status.Code.RESOURCE_EXHAUSTED, producer::flush);

            assertThat(sent.remove(50)).isCompletedExceptionally();
            for (int i = 0; i < sent.size(); i++)
                assertThat(sent.get(i).get().offset()).isEqualTo(i);
            producer.send(ProducerRecord.of("jvm-small", "nowhere").withPartition(7));
            refused(Status.Code.NOT_FOUND, producer::flush);
            producer.send(ProducerRecord.of("jvm-small", new byte[9 << 20]));
            CompletableFuture<RecordMetadata> behind = producer.send(ProducerRecord.of("jvm-small", "behind"));
            refused(Status.Code.RESOURCE_EXHAUSTED, producer::flush);
            assertThat(behind.get().offset()).isEqualTo(99);
        }
    }

    @Test
    void theLatestRecordIsThatOfTheOpeningNotOfTheFirstPoll() throws Exception {
        write("jvm-latest", "old");
        try (TopicConsumer consumer = akkord.topicConsumer("jvm-latest", From.latest());
                Admin admin = akkord.admin()) {
            write("jvm-latest", "new");
            assertThat(Polls.values(1, consumer::poll)).containsExactly("new");

            consumer.seek(0, From.offset(99));
            refused(Status.Code.OUT_OF_RANGE, () -> Polls.values(1, consumer::poll));
            consumer.seek(0, From.earliest());
            assertThat(Polls.values(2, consumer::poll)).containsExactly("old", "new");
            admin.deleteTopic("jvm-latest");
            refused(Status.Code.NOT_FOUND, () -> Polls.values(1, consumer::poll));
        }
    }

    @Test
    void aMemberThatStopsPollingLosesItsPartitionsAndJoinsAgainLater() throws Exception {
        write("jvm-stuck", "one");
        Subscription subscription = Subscription.of("jvm-stuck", "jvm-stuck");
        try (GroupConsumer stuck = akkord.groupConsumer(subscription.withMaxPollInterval(Duration.ofSeconds(1)))) {
            assertThat(Polls.values(1, stuck::poll)).containsExactly("one");
            Eventually.holds(
                    "the group is empty",
                    Duration.ofSeconds(90),
                    () -> SHARED.node().run("group", "delete", "jvm-stuck").exitCode() == 0);

            assertThat(Polls.values(1, stuck::poll)).containsExactly("one");
        }
    }

    @Test
    void aGroupReadsAgainJustWhatWasNotCommitted() throws Exception {
        write("jvm-group", "one");
        Subscription subscription = Subscription.of("jvm-readers", "jvm-group");
        try (GroupConsumer first = akkord.groupConsumer(subscription)) {
            assertThat(Polls.values(1, first::poll)).containsExactly("one");
            assertThat(first.commit()).isTrue();
            write("jvm-group", "two");
            assertThat(Polls.values(1, first::poll)).containsExactly("two");
        }
        try (GroupConsumer next = akkord.groupConsumer(subscription)) {
            assertThat(Polls.values(1, next::poll)).containsExactly("two");
        }
    }

    @Test
    void aPollTakesTheSmallAnswersThatHaveGatheredSinceTheLast() throws Exception {
        write("jvm-trickle", "first");
        try (Producer producer = akkord.producer();
                TopicConsumer alone = akkord.topicConsumer("jvm-trickle", From.earliest());
                GroupConsumer member = akkord.groupConsumer(Subscription.of("jvm-laggards", "jvm-trickle"))) {
            List<Polls> consumers = List.of(alone::poll, member::poll);
            for (Polls consumer : consumers) Polls.valuesUntil("first", consumer);
            List<String> trickled = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                trickled.add("" + i);
                producer.send(ProducerRecord.of("jvm-trickle", "" + i)).get();
            }

            for (Polls consumer : consumers) {
                List<String> read = new ArrayList<>(Polls.values(1, consumer));
                assertThat(read).hasSizeGreaterThan(1);
                read.addAll(Polls.values(trickled.size() - read.size(), consumer));
                assertThat(read).isEqualTo(trickled);
            }
        }
    }

    @Test
    void aQueueDeliversAgainJustWhatWasReleased() throws Exception {
        write("jvm-queue", "a", "b", "released", "rejected");
        try (ShareConsumer queue =
                akkord.shareConsumer(Subscription.of("jvm-workers", "jvm-queue").from(From.earliest()))) {
            List<ConsumerRecord> taken = Polls.records(4, queue::poll);
            queue.renew(taken.get(0));
            queue.reject(taken.get(3));
            queue.release(taken.get(2));
            taken.subList(0, 2).forEach(queue::accept);
            assertThat(queue.commit()).isTrue();

            assertThat(Polls.records(1, queue::poll))
                    .extracting(record -> record.valueText() + record.deliveryCount())
                    .containsExactly("released2");
        }
    }

    @Test
    void onlyWholeCommittedTransactionsAreRead() throws Exception {
        try (TransactionalProducer producer = akkord.transactionalProducer("jvm-writer")) {
            producer.commit();
            producer.abort();
            producer.send(ProducerRecord.of("jvm-atomic", "beside a failure"));
            producer.send(ProducerRecord.of("jvm-atomic", "nowhere").withPartition(7));
            refused(Status.Code.NOT_FOUND, producer::commit);
            refused(Status.Code.NOT_FOUND, producer::commit);
            producer.abort();
            producer.send(ProducerRecord.of("jvm-atomic", "committed"));
            producer.commit();
            producer.send(ProducerRecord.of("jvm-atomic", "fenced")).get();
            try (TransactionalProducer successor = akkord.transactionalProducer("jvm-writer", Duration.ofMinutes(10))) {
                refused(Status.Code.FAILED_PRECONDITION, producer::commit);
                successor.send(ProducerRecord.of("jvm-atomic", "closed"));
            }
        }
        assertThat(all("jvm-atomic")).containsExactly("committed", "end");
    }

    @Test
    void aTransactionThatSpansARebalanceIsAborted() throws Exception {
        write("jvm-source", "one");
        write("jvm-other", "other");
        try (GroupConsumer source = akkord.groupConsumer(
                        Subscription.of("jvm-copiers", "jvm-source").withSessionTimeout(Duration.ofSeconds(6)));
                GroupConsumer newcomer = akkord.groupConsumer(Subscription.of("jvm-copiers", "jvm-other"));
                TransactionalProducer copier = akkord.transactionalProducer("jvm-copier")) {
            copier.send(ProducerRecord.of(
                    "jvm-copies", Polls.values(1, source::poll).get(0)));
            newcomer.poll(Polls.MOMENT);
            copier.send(ProducerRecord.of(
                    "jvm-copies", Polls.values(1, source::poll).get(0)));

            assertThat(copier.commit(source)).isFalse();
        }
        assertThat(all("jvm-copies")).containsExactly("end");
    }

    private List<String> all(String topic) throws InterruptedException {
        write(topic, "end");
        try (TopicConsumer consumer = akkord.topicConsumer(topic, From.earliest())) {
            return Polls.valuesUntil("end", consumer::poll);
        }
    }

    private void write(String topic, String... values) throws InterruptedException {
        try (Producer producer = akkord.producer()) {
            for (String value : values) producer.send(ProducerRecord.of(topic, value));
        }
    }

    private static void refused(Status.Code code, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(ServerRefusedException.class, why -> assertThat(why.code())
                .as(why.getMessage())
                .isEqualTo(code));
    }
}
