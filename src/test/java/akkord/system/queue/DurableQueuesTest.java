package akkord.system.queue;

import static akkord.protocol.queue.MessageHeaders.DELAY;
import static akkord.protocol.queue.MessageHeaders.PRIORITY;
import static akkord.protocol.queue.Outcome.ACK;
import static akkord.protocol.queue.Outcome.REJECT;
import static akkord.protocol.queue.Outcome.RELEASE;
import static akkord.protocol.queue.Outcome.REQUEUE;
import static akkord.system.queue.Inbox.await;
import static akkord.system.queue.Inbox.body;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.system.Eventually;
import com.google.protobuf.ByteString;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Durable queues, and the delays of share groups, on one real node. */
@Execution(ExecutionMode.SAME_THREAD)
class DurableQueuesTest {

    private static final Duration WITHIN = Duration.ofSeconds(90);

    private static EmbeddedNode node;
    private static Admin admin;

    private Queues queues = node.logIn("admin").queues();

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = new EmbeddedNode(
                folder,
                Map.of(
                        "akkord.queue.report-interval",
                        "500ms",
                        "akkord.queue.snapshot-every",
                        "40",
                        "akkord.queue.message-bytes-max",
                        "3MiB",
                        "akkord.queue.segment-bytes",
                        "4MiB",
                        "broker.log.cleaner.backoff.ms",
                        "200",
                        "broker.log.segment.delete.delay.ms",
                        "0"));
        admin = Admin.create(node.kafka("admin"));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @AfterEach
    void disconnect() {
        queues.close();
    }

    @Test
    void oneConsumerGetsAllMessagesInOrderWhileAnotherHoldsTheFirst() throws Exception {
        declare("order", QueueOptions.builder());
        List<String> bodies =
                IntStream.range(0, 12_000).mapToObj(Integer::toString).toList();
        Inbox holder = new Inbox(queues, "order", 1);
        List<CompletionStage<Void>> confirms = bodies.stream()
                .map(body -> queues.publish("order", List.of(message(body))))
                .toList();
        confirms.forEach(Inbox::await);
        QueueDelivery held = holder.next();
        assertThat(counts("order"))
                .extracting(QueueCounts::ready, QueueCounts::held)
                .containsExactly(11_999L, 1L);

        assertThat(new Inbox(queues, "order", 200).accept(11_999)).isEqualTo(bodies.subList(1, 12_000));

        assertThat(counts("order")).isEqualTo(new QueueCounts(0, 1, 0, 0, 2, 12_000, 12_000, 12_000, 11_999, 0));
        holder.settle(held, ACK);
        assertThat(counts("order").retained()).isZero();
    }

    @Test
    void aMessageThatFailsSchemaValidationIsRefusedWithoutThoseThatShareItsWrite() throws Exception {
        declare("checked", QueueOptions.builder());
        // Absent keys pass, and no key names a schema.
        set(ConfigResource.Type.TOPIC, "checked", "akkord.key.schema.validation", "id");
        QueueMessage bad = new QueueMessage(ByteString.copyFromUtf8("key"), ByteString.EMPTY, List.of());
        Eventually.holds(
                "the node has the setting",
                WITHIN,
                () -> await(queues.publish("checked", List.of(bad)).handle((written, failure) -> failure != null)));
        long unchecked = counts("checked").ready();

        List<String> bodies =
                IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        List<CompletionStage<Void>> good = new ArrayList<>();
        List<CompletionStage<Void>> refused = new ArrayList<>();
        for (String body : bodies) {
            good.add(queues.publish("checked", List.of(message(body))));
            if (good.size() % 50 == 0) refused.add(queues.publish("checked", List.of(bad)));
        }

        good.forEach(Inbox::await);
        refused.forEach(call -> assertRefused(call, "INVALID_RECORD"));
        assertThat(new Inbox(queues, "checked", 200).accept((int) unchecked + bodies.size()))
                .endsWith(bodies.toArray(String[]::new));
    }

    @Test
    void aRequeueOrAClosedConsumerCountsAsAFailureAndAReleaseDoesNot() throws Exception {
        declare("again", QueueOptions.builder(), "a");
        Inbox first = new Inbox(queues, "again", 1);
        List<QueueDelivery> seen = new ArrayList<>(List.of(first.next(RELEASE), first.next(REQUEUE), first.next()));
        await(first.subscription.close());
        Inbox second = new Inbox(queues, "again", 1);
        seen.add(second.next(ACK));

        assertThat(seen)
                .extracting(QueueDelivery::redelivered, QueueDelivery::failures)
                .containsExactly(tuple(false, 0), tuple(true, 0), tuple(true, 1), tuple(true, 2));
        assertRefused(second.subscription.settle(List.of(0L), ACK), "INVALID_RECORD_STATE");
    }

    @Test
    void aDelayedMessageIsOvertakenAndNeverEarly() throws Exception {
        declare("later", QueueOptions.builder());
        Inbox inbox = new Inbox(queues, "later", 10);
        long sentMillis = System.currentTimeMillis();
        publish("later", message("next year", DELAY, "31536000000"), message("soon", DELAY, "700"), message("now"));

        assertThat(inbox.accept(2)).containsExactlyInAnyOrder("now", "soon");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(sentMillis + 700);
        assertThat(counts("later").delayed()).isEqualTo(1);
        assertRefused(queues.publish("later", List.of(message("x", DELAY, "soon"))), "INVALID_RECORD");
    }

    @Test
    void higherPrioritiesComeFirst() throws Exception {
        declare("urgent", QueueOptions.builder().priorityMax(5));
        publish("urgent", message("low"), message("high", PRIORITY, "9"), message("middle", PRIORITY, "2"));

        assertThat(new Inbox(queues, "urgent", 10).accept(3)).containsExactly("high", "middle", "low");
    }

    @Test
    void aNewConsumerBeginsWithTheHighestPriorityThatWasConfirmed() throws Exception {
        declare("ranked", QueueOptions.builder().priorityMax(5), "low");

        for (int round = 0; round < 20; round++) {
            publish("ranked", message("high", PRIORITY, "5"));
            Inbox inbox = new Inbox(queues, "ranked", 1);
            assertThat(inbox.accept(1)).as("round %d", round).containsExactly("high");
            await(inbox.subscription.close());
        }
    }

    @Test
    void rejectedFailedDroppedAndExpiredMessagesBecomeDeadLetters() throws Exception {
        declare(
                "picky",
                QueueOptions.builder().deadLetterQueue("dead").deliveryLimit(2).retryMillis(50),
                "rejected");
        declare("short", QueueOptions.builder().deadLetterQueue("dead").lengthMax(1), "dropped", "kept");
        declare("stale", QueueOptions.builder().deadLetterQueue("dead").ttlMillis(100), "expired");
        Inbox picky = new Inbox(queues, "picky", 1);
        picky.next(REJECT);
        publish("picky", message("failed"));
        picky.next(REQUEUE);
        picky.next(REQUEUE);
        assertThat(counts("picky").deadLettersDue())
                .as("while their queue is missing")
                .isEqualTo(2);

        declare("dead", QueueOptions.builder());
        Inbox dead = new Inbox(queues, "dead", 10);
        assertThat(List.of(dead.next(), dead.next(), dead.next(), dead.next()))
                .map(letter -> body(letter) + " "
                        + Deaths.of(letter.message().headers()).get(0).reason())
                .containsExactlyInAnyOrder(
                        "rejected rejected", "failed delivery_limit", "dropped maxlen", "expired expired");
    }

    @Test
    void deadLettersPassAShortQueueThatRejectsPublishes() throws Exception {
        declare("narrow", QueueOptions.builder().lengthMax(2).overflow(QueueOptions.Overflow.REJECT_PUBLISH));
        Inbox narrow = new Inbox(queues, "narrow", 10);
        declare("burst", QueueOptions.builder().deadLetterQueue("narrow").ttlMillis(0), "a", "b", "c");

        assertThat(narrow.accept(3)).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void aDeadLetterThatIsRefusedWaitsAndLetsLaterOnesPass() throws Exception {
        String large = "x".repeat(600_000);
        declareForSmallMessages("strict");
        declare("lax", QueueOptions.builder().deadLetterQueue("strict").ttlMillis(0), large, "small");
        Inbox strict = new Inbox(queues, "strict", 10);
        assertThat(strict.accept(1)).containsExactly("small");

        set(ConfigResource.Type.TOPIC, "strict", "max.message.bytes", "1000000");
        assertThat(strict.accept(1)).containsExactly(large);
    }

    @Test
    void aRefusedMessageFailsNoOtherOfTheSameWrite() throws Exception {
        declareForSmallMessages("crowded");
        List<CompletionStage<Void>> confirms = IntStream.range(0, 100)
                .mapToObj(number -> message(number == 50 ? "x".repeat(20_000) : "" + number))
                .map(message -> queues.publish("crowded", List.of(message)))
                .toList();

        assertRefused(confirms.get(50), "MESSAGE_TOO_LARGE");
        List<Integer> others =
                IntStream.range(0, 100).filter(number -> number != 50).boxed().toList();
        others.forEach(number -> await(confirms.get(number)));
        assertThat(new Inbox(queues, "crowded", 100).accept(99))
                .map(Integer::valueOf)
                .isEqualTo(others);
    }

    @Test
    void aKafkaBatchThatCouldNotBeDeliveredIsRefused() throws Exception {
        declare("packed", QueueOptions.builder());
        Map<String, Object> settings = node.kafka("admin");
        settings.putAll(Map.of("compression.type", "lz4", "max.request.size", 40 << 20, "buffer.memory", 40 << 20));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("packed", "x".repeat(33 << 20)))
                            .get())
                    .hasMessageContaining("max.message.bytes");
            producer.send(new ProducerRecord<>("packed", "small")).get();
        }
        assertThat(new Inbox(queues, "packed", 1).accept(1)).containsExactly("small");
    }

    @Test
    void aFullQueueRejectsPublishesUntilThereIsRoom() throws Exception {
        declare("full", QueueOptions.builder().lengthMax(2).overflow(QueueOptions.Overflow.REJECT_PUBLISH), "a", "b");
        assertRefused(queues.publish("full", List.of(message("c"))), "POLICY_VIOLATION");

        Inbox inbox = new Inbox(queues, "full", 10);
        assertThat(inbox.accept(2)).containsExactly("a", "b");
        publish("full", message("d"));
        assertThat(inbox.accept(1)).containsExactly("d");
    }

    @Test
    void pullBrowseAndPurgeSeeEveryConfirmedMessageAndSpareHeldOnes() {
        declare("tools", QueueOptions.builder(), "a", "b", "c");
        Inbox puller = new Inbox(queues, "tools", 0);
        QueueDelivery pulled = await(puller.subscription.pull()).orElseThrow();
        publish("tools", message("d", DELAY, "3600000"));

        assertThat(await(queues.browse("tools", 0, 10))).map(Inbox::body).containsExactly("b", "c");
        assertThat(await(queues.purge("tools"))).isEqualTo(3);
        assertThat(await(puller.subscription.pull())).isEmpty();
        puller.settle(pulled, REQUEUE);
        assertThat(await(puller.subscription.pull()).map(Inbox::body)).contains("a");
        assertThat(counts("tools").consumers()).isZero();
    }

    @Test
    void thePrefetchOfARunningConsumerCanChange() throws Exception {
        declare("paced", QueueOptions.builder(), "a", "b", "c", "d");
        Inbox inbox = new Inbox(queues, "paced", 1);
        QueueDelivery first = inbox.next();
        await(inbox.subscription.prefetch(3));
        assertThat(List.of(inbox.next(), inbox.next())).map(Inbox::body).containsExactly("b", "c");

        await(inbox.subscription.prefetch(0));
        inbox.settle(first, ACK);
        assertThat(counts("paced"))
                .extracting(QueueCounts::ready, QueueCounts::held)
                .containsExactly(1L, 2L);
    }

    @Test
    void settledMessagesLeaveTheDiskWhileOlderOnesAreHeld() throws Exception {
        declare("sparse", QueueOptions.builder());
        Inbox worker = new Inbox(queues, "sparse", 10);
        List<String> held = new ArrayList<>();
        for (int round = 0; round < 40; round++) {
            publish("sparse", message("small " + round), message("x".repeat(1 << 20)));
            if (round % 10 == 0) held.add(Inbox.body(worker.next()));
            else worker.accept(1);
            worker.accept(1);
        }

        Eventually.holds(
                "two full segments are left", WITHIN, () -> bytesIn(node.folder.toFile(), "sparse-0") < 9 << 20);
        assertThat(bytesIn(node.folder.toFile(), "sparse-0")).isPositive();
        await(worker.subscription.close());
        assertThat(new Inbox(queues, "sparse", 10).accept(held.size())).isEqualTo(held);
    }

    private static long bytesIn(File file, String partition) {
        File[] children = file.listFiles();
        if (children == null) return file.getPath().contains(partition) ? file.length() : 0;
        return Arrays.stream(children)
                .mapToLong(child -> bytesIn(child, partition))
                .sum();
    }

    @Test
    void theNextConsumerBecomesActiveWhenTheSingleActiveOneCloses() throws Exception {
        declare("solo", QueueOptions.builder().singleActiveConsumer(true));
        Inbox active = new Inbox(queues, "solo", 10);
        Inbox waiting = new Inbox(queues, "solo", 10);
        publish("solo", message("a"), message("b"), message("c"));
        assertThat(active.accept(2)).containsExactly("a", "b");
        assertRefused(queues.consume("solo", new ConsumeOptions(1, true), waiting), "GROUP_MAX_SIZE_REACHED");

        await(active.subscription.close());
        assertThat(waiting.accept(1)).containsExactly("c");
    }

    @Test
    void aConsumerThatDoesNotReadItsSocketLeavesMostMessagesToOthers() throws Exception {
        declare("slow", QueueOptions.builder());
        Inbox stalled = new Inbox(queues, "slow", ConsumeOptions.UNLIMITED);
        stalled.written = new CompletableFuture<>();
        publish(
                "slow",
                IntStream.range(0, 5_000).mapToObj(number -> message("m")).toArray(QueueMessage[]::new));
        stalled.next();

        assertThat(new Inbox(queues, "slow", 500).accept(3_000)).hasSize(3_000);
    }

    @Test
    void acknowledgedMessagesFreeTheirDiskSpace() throws Exception {
        declare("large", QueueOptions.builder());
        QueueMessage large = QueueMessage.of(ByteString.copyFrom(new byte[3 << 20]));
        for (int count = 0; count < 4; count++) publish("large", large);
        assertThat(segmentBytes(node.folder.toFile(), "large")).isGreaterThan(12 << 20);
        assertRefused(
                queues.publish("large", List.of(QueueMessage.of(large.body().concat(large.body())))),
                "MESSAGE_TOO_LARGE");

        Inbox inbox = new Inbox(queues, "large", 10);
        for (int count = 0; count < 4; count++)
            assertThat(inbox.next(ACK).message()).isEqualTo(large);
        Eventually.holds(
                "the segments are deleted", WITHIN, () -> segmentBytes(node.folder.toFile(), "large") < 4 << 20);
    }

    @Test
    void deletingAQueueCancelsItsConsumersAndItsNameStartsEmpty() throws Exception {
        declare("celery@host", QueueOptions.builder(), "old", "older");
        Inbox inbox = new Inbox(queues, "celery@host", 1);
        inbox.next();
        assertRefused(queues.delete("celery@host", Queues.Precondition.UNUSED), "NON_EMPTY_GROUP");

        assertThat(await(queues.delete("celery@host"))).isEqualTo(1);
        assertThat(CallFailure.of(await(inbox.cancellation)).reason()).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION");
        assertRefused(queues.publish("celery@host", List.of(message("x"))), "UNKNOWN_TOPIC_OR_PARTITION");
        declare("celery@host", QueueOptions.builder(), "new");
        assertThat(new Inbox(queues, "celery@host", 5).accept(1)).containsExactly("new");
    }

    @Test
    void declarationsThatClashAreRefusedButCollidingNamesAreNot() throws Exception {
        declare("a.b", QueueOptions.builder(), "dot");
        declare("a_b", QueueOptions.builder(), "underscore");
        admin.createTopics(List.of(new NewTopic("plain", 1, (short) 1))).all().get();

        assertThat(await(queues.browse("a_b", 0, 9))).map(Inbox::body).containsExactly("underscore");
        assertThat(await(queues.list()))
                .map(QueueInfo::name)
                .contains("a.b", "a_b")
                .doesNotContain("plain");
        assertRefused(queues.declare("a.b", QueueOptions.builder().ttlMillis(5).build()), "TOPIC_ALREADY_EXISTS");
        assertRefused(queues.declare("plain", QueueOptions.DURABLE), "TOPIC_ALREADY_EXISTS");
        assertRefused(
                queues.declare("odd", QueueOptions.builder().priorityMax(999).build()), "INVALID_CONFIG");
        assertRefused(queues.declare("q".repeat(256), QueueOptions.DURABLE), "INVALID_TOPIC_EXCEPTION");
    }

    @Test
    void kafkasClientsWriteIntoAQueueAndReadItButCannotChangeItsShape() throws Exception {
        declare("mixed", QueueOptions.builder(), "from a door");
        Map<String, Object> settings = node.kafka("admin");
        settings.putAll(Map.of("transactional.id", "mixer", "compression.type", "lz4"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("mixed", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("mixed", "committed"));
            producer.flush();
            producer.commitTransaction();
        }
        try (var consumer =
                new KafkaConsumer<>(node.kafka("admin"), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("mixed", 0)));
            consumer.seekToBeginning(List.of());
            assertThat(consumer.poll(WITHIN).iterator().next().value()).isEqualTo("from a door");
        }

        assertThat(new Inbox(queues, "mixed", 10).accept(2)).containsExactly("from a door", "committed");
        assertThat(counts("mixed").publishedTotal()).isEqualTo(2);
        assertThatThrownBy(() -> set(ConfigResource.Type.TOPIC, "mixed", "retention.ms", "1000"))
                .hasMessageContaining("needs retention.ms=-1");
        assertThatThrownBy(() -> admin.createPartitions(Map.of("mixed", NewPartitions.increaseTo(2)))
                        .all()
                        .get())
                .hasMessageContaining("exactly one partition");
    }

    @Test
    void recordsThatAnAdministratorDeletesAreSkipped() throws Exception {
        declare("cut", QueueOptions.builder(), "a", "b", "c");
        assertThat(counts("cut").ready()).isEqualTo(3);
        admin.deleteRecords(Map.of(new TopicPartition("cut", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();

        assertThat(new Inbox(queues, "cut", 10).accept(1)).containsExactly("c");
    }

    @Test
    void aUserNeedsTheRightForEachCallAndLosesItsConsumerWithIt() throws Exception {
        declare("payroll", QueueOptions.builder(), "a");
        var password = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion("guest", password, EmbeddedNode.PASSWORD)))
                .all()
                .get();
        try (Queues guest = node.logIn("guest").queues();
                Admin guestsAdmin = Admin.create(node.kafka("guest"))) {
            for (CompletionStage<?> call : List.of(
                    guest.declare("payroll", QueueOptions.DURABLE),
                    guest.declare("new", QueueOptions.DURABLE),
                    guest.find("payroll"),
                    guest.describe("payroll"),
                    guest.purge("payroll"),
                    guest.delete("payroll"),
                    guest.browse("payroll", 0, 1),
                    guest.publish("payroll", List.of(message("x"))),
                    guest.consume("payroll", ConsumeOptions.prefetch(1), null)))
                assertRefused(call, "TOPIC_AUTHORIZATION_FAILED");
            assertThat(await(guest.list())).isEmpty();

            AclBinding read = allowGuest(AclOperation.READ, "payroll");
            allowGuest(AclOperation.ALL, "own");
            QueueOptions intoPayroll =
                    QueueOptions.builder().deadLetterQueue("payroll").build();
            assertRefused(guest.declare("own", intoPayroll), "TOPIC_AUTHORIZATION_FAILED");
            NewTopic own = new NewTopic("own", 1, (short) 1).configs(new QueueConfig("own", intoPayroll).topicConfig());
            assertThatThrownBy(
                            () -> guestsAdmin.createTopics(List.of(own)).all().get())
                    .hasMessageContaining("WRITE on topic payroll");
            guestsAdmin
                    .createTopics(List.of(new NewTopic("own", 1, (short) 1).configs(QueueConfig.REQUIRED)))
                    .all()
                    .get();
            String definition = new QueueConfig("own", intoPayroll).text();
            assertThatThrownBy(() -> set(guestsAdmin, ConfigResource.Type.TOPIC, "own", QueueConfig.KEY, definition))
                    .hasMessageContaining("WRITE on topic payroll");

            Inbox inbox = new Inbox(guest, "payroll", 1);
            inbox.next();
            admin.deleteAcls(List.of(read.toFilter())).all().get();
            assertThat(CallFailure.of(await(inbox.cancellation)).reason()).isEqualTo("TOPIC_AUTHORIZATION_FAILED");
        }
        assertThat(new Inbox(queues, "payroll", 1).next().redelivered()).isTrue();
    }

    @Test
    void aRestartKeepsAcknowledgementsDelaysPrioritiesAndTheRedeliveredFlag() throws Exception {
        declare("lasting", QueueOptions.builder().priorityMax(3), "done", "held", "fresh");
        Inbox before = new Inbox(queues, "lasting", 0);
        before.settle(await(before.subscription.pull()).orElseThrow(), ACK);
        await(before.subscription.pull());
        publish("lasting", message("later", DELAY, "3600000"), message("urgent", PRIORITY, "3"));
        // enough events for a snapshot
        for (int round = 0; round < 30; round++)
            before.settle(await(before.subscription.pull()).orElseThrow(), RELEASE);

        node.close();
        assertThat(before.cancellation).succeedsWithin(WITHIN);
        node.start();
        queues = node.logIn("admin").queues();

        Inbox after = new Inbox(queues, "lasting", 10);
        assertThat(List.of(after.next(), after.next(), after.next()))
                .extracting(Inbox::body, QueueDelivery::redelivered)
                .containsExactly(tuple("urgent", true), tuple("held", true), tuple("fresh", false));
        assertThat(counts("lasting").delayed()).isEqualTo(1);
    }

    @Test
    void aShareGroupWithTheSettingsDelaysRecordsAndRetriesWithoutStoppingTheRest() throws Exception {
        admin.createTopics(List.of(new NewTopic("shared", 1, (short) 1))).all().get();
        set(ConfigResource.Type.GROUP, "patient", "share.auto.offset.reset", "earliest");
        set(ConfigResource.Type.GROUP, "patient", "akkord.share.delay.enable", "true");
        set(ConfigResource.Type.GROUP, "patient", "akkord.share.retry.ms", "500");
        Map<String, Object> settings = node.kafka("admin");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(delayed("next year", "31536000000"));
            for (int count = 0; count < 3_000; count++) producer.send(new ProducerRecord<>("shared", "now"));
            producer.flush();
            settings.putAll(Map.of("group.id", "patient", "share.acknowledgement.mode", "explicit"));
            try (var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                member.subscribe(List.of("shared"));
                List<String> values = new ArrayList<>();
                while (values.size() < 3_000)
                    for (var record : nextRecords(member)) {
                        values.add(record.value());
                        member.acknowledge(record);
                    }
                assertThat(values).containsOnly("now");

                producer.send(delayed("soon", "700"));
                var first = nextRecords(member).get(0);
                assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(first.timestamp() + 700);
                member.acknowledge(first, AcknowledgeType.RELEASE);
                long releasedMillis = System.currentTimeMillis();
                var second = nextRecords(member).get(0);
                assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(releasedMillis + 500);
                assertThat(List.of(first, second))
                        .extracting(ConsumerRecord::value, record ->
                                (int) record.deliveryCount().orElseThrow())
                        .containsExactly(tuple("soon", 1), tuple("soon", 2));
            }
        }
    }

    private static ProducerRecord<String, String> delayed(String value, String millis) {
        ProducerRecord<String, String> record = new ProducerRecord<>("shared", value);
        record.headers().add(DELAY, millis.getBytes(UTF_8));
        return record;
    }

    private static List<ConsumerRecord<String, String>> nextRecords(KafkaShareConsumer<String, String> member) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Eventually.holds("the member gets records", WITHIN, () -> {
            member.poll(Duration.ofMillis(200)).forEach(records::add);
            return !records.isEmpty();
        });
        return records;
    }

    private static void set(ConfigResource.Type type, String name, String key, String value) throws Exception {
        set(admin, type, name, key, value);
    }

    private static void set(Admin as, ConfigResource.Type type, String name, String key, String value)
            throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        as.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private static AclBinding allowGuest(AclOperation operation, String topic) throws Exception {
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:guest", "*", operation, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        return acl;
    }

    /** Uses {@link File}, which does not fail on a file that is deleted meanwhile. */
    private static long segmentBytes(File folder, String topic) {
        long bytes = 0;
        for (File file : Objects.requireNonNullElse(folder.listFiles(), new File[0])) {
            if (file.isDirectory()) bytes += segmentBytes(file, topic);
            else if (folder.getName().startsWith(topic + "-") && file.getName().contains(".log"))
                bytes += file.length();
        }
        return bytes;
    }

    private static void assertRefused(CompletionStage<?> call, String reason) {
        String refusal = await(call.handle((result, failure) ->
                failure == null ? "no refusal" : CallFailure.of(failure).reason()));
        assertThat(refusal).isEqualTo(reason);
    }

    private void declare(String name, QueueOptions.Builder options, String... bodies) {
        await(queues.declare(name, options.build()));
        publish(name, Stream.of(bodies).map(DurableQueuesTest::message).toArray(QueueMessage[]::new));
    }

    private void declareForSmallMessages(String name) throws Exception {
        Map<String, String> config = new QueueConfig(name, QueueOptions.DURABLE).topicConfig();
        config.put("max.message.bytes", "10000");
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(config)))
                .all()
                .get();
        Eventually.holds("the node knows the queue", WITHIN, () -> await(queues.find(name))
                .isPresent());
    }

    private void publish(String queue, QueueMessage... messages) {
        await(queues.publish(queue, List.of(messages)));
    }

    private QueueCounts counts(String queue) {
        return await(queues.describe(queue)).counts();
    }

    private static QueueMessage message(String body) {
        return QueueMessage.of(ByteString.copyFromUtf8(body));
    }

    private static QueueMessage message(String body, String header, String value) {
        return QueueMessage.of(ByteString.copyFromUtf8(body), MessageHeaders.of(header, value));
    }
}
