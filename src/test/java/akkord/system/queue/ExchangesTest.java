package akkord.system.queue;

import static akkord.protocol.exchange.ExchangeType.DIRECT;
import static akkord.protocol.exchange.ExchangeType.FANOUT;
import static akkord.protocol.exchange.ExchangeType.TOPIC;
import static akkord.protocol.services.client.BrokerFailure.Kind.ACCESS_REFUSED;
import static akkord.protocol.services.client.BrokerFailure.Kind.FULL;
import static akkord.protocol.services.client.BrokerFailure.Kind.NOT_FOUND;
import static akkord.protocol.services.client.BrokerFailure.Kind.PRECONDITION_FAILED;
import static akkord.protocol.services.client.BrokerFailure.Kind.RESOURCE_LOCKED;
import static akkord.system.queue.Inbox.await;
import static akkord.system.queue.TestConnection.assertFails;
import static akkord.system.queue.TestConnection.message;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AlterQueueRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteRecordsRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.GroupSummary;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.ListGroupsRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.QueueAdmin;
import akkord.protocol.grpc.v1.RedriveQueueRequest;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.FieldTable;
import akkord.protocol.queue.field.MessageFields;
import akkord.protocol.queue.field.Property;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.services.client.BrokerFailure;
import akkord.protocol.services.client.PostedRecord;
import akkord.protocol.services.client.Publisher;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.common.RecordProtos;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.system.Eventually;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Virtual hosts, exchanges and bindings on one real node, through the API that the doors use. */
@Execution(ExecutionMode.SAME_THREAD)
class ExchangesTest {

    private static final Duration WITHIN = Duration.ofSeconds(90);
    private static final Map<String, Object> PLAIN = Map.of();

    private static EmbeddedNode node;

    private TestConnection client = connect("/");

    @BeforeAll
    static void start(@TempDir Path folder) {
        // Commits must work although their call timeout is above the longest transaction.
        node = new EmbeddedNode(folder, Map.of("broker.transaction.max.timeout.ms", "29000"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void aMessageReachesEachBoundQueueOnceWhateverThePaths() {
        client.exchange("shop", TOPIC);
        client.exchange("shop-all", FANOUT);
        String durable = client.queue("Shop:Paid", true, PLAIN);
        String temporary = client.queue("", false, PLAIN);
        client.bind("shop", durable, "order.*");
        client.bind("shop", durable, "#.paid");
        client.bind(Endpoint.exchange("shop"), Endpoint.exchange("shop-all"), "order.#");
        client.bind(Endpoint.exchange("shop-all"), Endpoint.exchange("shop"), "");
        client.bind("shop-all", durable, "");
        client.bind("shop-all", temporary, "");

        assertThat(client.publish("shop", "order.paid", "1")).isEqualTo(Routed.STORED);
        assertThat(client.publish("shop", "invoice.paid", "2")).isEqualTo(Routed.STORED);
        assertThat(client.publish("shop", "invoice.sent", "3")).isEqualTo(Routed.UNROUTABLE);
        assertThat(client.publish("", temporary, "4")).isEqualTo(Routed.STORED);
        assertThat(client.publish("", "no such queue", "5")).isEqualTo(Routed.UNROUTABLE);

        assertThat(client.ready(durable)).containsExactly("1", "2");
        assertThat(client.ready(temporary)).containsExactly("1", "4");
        QueueMessage first = await(client.queues.browse(durable, 0, 1)).get(0).message();
        assertThat(MessageFields.of(first.headers()).text(Property.EXCHANGE)).isEqualTo("shop");
        assertThat(first.key()).isEqualTo(ByteString.copyFromUtf8("order.paid"));
    }

    @Test
    void refusalsHaveTheKindsOfAmqp() {
        await(client.exchanges.declare(new Exchange("inner", DIRECT, true, false, true, FieldTable.EMPTY)));
        String exclusive = await(client.queues.declare("", QueueArguments.options(false, true, false, PLAIN)))
                .name();

        Eventually.holds("the node has the topology's lease, and so refuses at once", WITHIN, () -> client.host
                .publish("absent", message("", "", PLAIN))
                .toCompletableFuture()
                .isCompletedExceptionally());
        assertFails(
                client.host.publish("absent", message("", "", PLAIN)), NOT_FOUND, "no exchange 'absent' in vhost '/'");
        assertFails(client.host.publish("inner", message("", "", PLAIN)), ACCESS_REFUSED, "internal");
        assertFails(client.exchanges.declare(Exchange.durable("inner", DIRECT)), PRECONDITION_FAILED, "'internal'");
        assertFails(client.exchanges.declare(Exchange.durable("amq.mine", DIRECT)), ACCESS_REFUSED, "reserved");
        assertFails(client.exchanges.bind(Binding.toQueue("", exclusive, "")), ACCESS_REFUSED, "default exchange");
        assertFails(client.exchanges.bind(Binding.toQueue("inner", "absent", "")), NOT_FOUND, "absent");
        assertFails(node.logIn("admin").virtualHost("absent", client), NOT_FOUND, "absent");
        try (TestConnection other = connect("/")) {
            assertFails(other.exchanges.bind(Binding.toQueue("inner", exclusive, "")), RESOURCE_LOCKED, "exclusive");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bindingsAndAnAutoDeleteExchangeGoWithTheirQueue(boolean durable) {
        String name = "short-lived-" + durable;
        await(client.exchanges.declare(new Exchange(name, FANOUT, false, true, false, FieldTable.EMPTY)));
        client.queue(name, durable, PLAIN);
        client.bind(name, name, "");
        client.bind("amq.direct", name, name);

        await(client.queues.delete(name));
        client.queue(name, durable, PLAIN);

        assertThat(await(client.exchanges.find(name))).isEmpty();
        assertThat(client.publish("amq.direct", name, "late")).isEqualTo(Routed.UNROUTABLE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQueueThatIsDeletedThroughAnotherApiGetsNothingThroughItsOldBindings(boolean durable) {
        String name = "replaced-" + durable;
        await(client.exchanges.declare(new Exchange(name, FANOUT, false, true, false, FieldTable.EMPTY)));
        client.queue(name, durable, PLAIN);
        client.bind(name, name, "");
        client.bind("amq.direct", name, name);

        try (Queues plain = node.logIn("admin").queues()) {
            await(plain.delete(name));
        }
        client.queue(name, durable, PLAIN);

        assertThat(client.publish("amq.direct", name, "late")).isEqualTo(Routed.UNROUTABLE);
        awaitDeletionOf(name);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRejectedMessageReturnsThroughARetryQueueWithItsHistory(boolean durable) throws Exception {
        String work = "work-" + durable;
        client.exchange(work, DIRECT);
        client.queue(work, durable, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "retry-" + work));
        client.queue(
                "retry-" + work,
                !durable,
                Map.of("x-message-ttl", 1, "x-dead-letter-exchange", work, "x-dead-letter-routing-key", "again"));
        client.bind(work, work, "first");
        client.bind(work, work, "again");
        Inbox inbox = new Inbox(client.queues, work, 1);

        await(client.host.publish(work, message("first", "job", Map.of("tries", 3))));
        inbox.next(Outcome.REJECT);
        inbox.next(Outcome.REJECT);
        QueueMessage third = inbox.next(Outcome.ACK).message();

        Map<String, Object> headers = MessageFields.of(third.headers()).headers();
        assertThat(third.key()).isEqualTo(ByteString.copyFromUtf8("again"));
        assertThat(headers)
                .containsEntry("tries", 3)
                .containsEntry("x-first-death-queue", work)
                .containsEntry("x-last-death-reason", "expired");
        assertThat(Deaths.of(third.headers()))
                .extracting(death ->
                        List.of(death.queue(), death.reason(), death.count(), death.exchange(), death.routingKeys()))
                .containsExactly(
                        List.of("retry-" + work, "expired", 2L, "", List.of("retry-" + work)),
                        List.of(work, "rejected", 2L, work, List.of("first")));
    }

    @Test
    void aDeadLetterSkipsTheQueueThroughWhichItWouldCircle() throws Exception {
        client.exchange("circle", FANOUT);
        client.queue("circling", true, Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "circle"));
        client.queue("watching", false, PLAIN);
        client.bind("circle", "circling", "");
        client.bind("circle", "watching", "");

        client.publish("", "circling", "once");

        Eventually.holds("the dead letter is routed", WITHIN, () -> {
            QueueCounts counts = await(client.queues.describe("circling")).counts();
            return counts.deadTotal() > 0 && counts.deadLettersDue() == 0;
        });
        assertThat(await(client.queues.describe("circling")).counts().publishedTotal())
                .isEqualTo(1);
        assertThat(client.ready("watching")).containsExactly("once");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLimitInBytesDropsTheOldestOrRefusesAndDeadLettersTheNewest(boolean durable) throws Exception {
        String dropping = client.queue("dropping-" + durable, durable, Map.of("x-max-length-bytes", 10));
        String refused = client.queue("refused-" + durable, false, PLAIN);
        String refusing = client.queue(
                "refusing-" + durable,
                durable,
                Map.of(
                        "x-max-length-bytes",
                        10,
                        "x-overflow",
                        "reject-publish-dlx",
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        refused));
        for (String body : List.of("1", "22222", "3333")) {
            client.publish("", dropping, body);
            client.publish("", refusing, body);
        }

        client.publish("", dropping, "44");
        assertFails(client.host.publish("", message(refusing, "44", PLAIN)), FULL, "10 bytes");

        assertThat(client.ready(dropping)).containsExactly("3333", "44");
        assertThat(client.ready(refusing)).containsExactly("1", "22222", "3333");
        assertThat(new Inbox(client.queues, refused, 1).accept(1)).containsExactly("44");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeadLetterIsNotRepeatedForAFullQueueThatDeadLettersItInTurn(boolean durable) throws Exception {
        String last = client.queue("passed-on-" + durable, false, PLAIN);
        String full = client.queue(
                "passing-on-" + durable,
                durable,
                Map.of(
                        "x-max-length",
                        0,
                        "x-overflow",
                        "reject-publish-dlx",
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        last));
        String first = client.queue(
                "expiring-" + durable,
                true,
                Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", full));

        client.publish("", first, "once");

        Eventually.holds("the letter has left the first queue, or was repeated", WITHIN, () -> {
            QueueCounts counts = await(client.queues.describe(first)).counts();
            int copies = client.ready(last).size();
            return copies > 1 || (copies == 1 && counts.deadLettersDue() == 0);
        });
        assertThat(client.ready(last)).containsExactly("once");
    }

    @Test
    void aTransactionStoresAndSettlesOnlyAtItsCommit() throws Exception {
        client.queue("tx-in", true, PLAIN);
        client.queue("tx-out", true, PLAIN);
        client.queue("tx-full", false, Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        client.publish("", "tx-in", "job");
        Inbox inbox = new Inbox(client.queues, "tx-in", 1);
        List<Long> held = List.of(inbox.next().id());
        Transaction transaction = client.host.transaction();

        transaction.publish("", message("tx-out", "rolled back", PLAIN), List.of());
        transaction.settle(inbox.subscription, held, Outcome.ACK);
        transaction.rollback();
        transaction.publish("", message("tx-full", "refused", PLAIN), List.of());
        transaction.settle(inbox.subscription, held, Outcome.ACK);
        assertFails(transaction.commit(), FULL, "tx-full");
        assertThat(await(client.queues.describe("tx-in")).counts().held()).isEqualTo(1);

        transaction.publish("", message("tx-out", "result", PLAIN), List.of());
        transaction.publish("", message("absent", "returned", PLAIN), List.of());
        transaction.settle(inbox.subscription, held, Outcome.ACK);
        assertThat(await(transaction.commit())).containsExactly(Routed.STORED, Routed.UNROUTABLE);

        assertThat(client.ready("tx-out")).containsExactly("result");
        assertThat(await(client.queues.describe("tx-in")).counts().acknowledgedTotal())
                .isEqualTo(1);
    }

    @Test
    void aBodyOfSixteenMebibytesPassesWithItsHeaders() throws Exception {
        client.queue("large", true, PLAIN);
        QueueMessage small = message("large", "", Map.of("name", "value"));
        ByteString body = ByteString.copyFrom(new byte[16 << 20]);

        await(client.host.publish("", new QueueMessage(small.key(), body, small.headers())));

        assertThat(new Inbox(client.queues, "large", 1)
                        .next(Outcome.ACK)
                        .message()
                        .body()
                        .size())
                .isEqualTo(body.size());
        assertFails(
                client.host.publish(
                        "", new QueueMessage(small.key(), body.concat(ByteString.copyFromUtf8("!")), List.of())),
                PRECONDITION_FAILED,
                "message-bytes-max");
    }

    @Test
    void aRecordIsForwardedAlthoughItsProducerHasCopiedTheHeaderOfTheExchange() {
        client.exchange("pipeline", DIRECT);
        client.bind("pipeline", client.queue("pipeline-results", false, PLAIN), "done");
        client.bind(Endpoint.exchange("pipeline"), createTopic("pipeline-in"), "to do");
        client.bind(createTopic("pipeline-out"), Endpoint.exchange("pipeline"), "done");

        produce("pipeline-out", "with the header", Map.of(MessageHeaders.EXCHANGE, "pipeline"));
        produce("pipeline-out", "last", Map.of());

        assertThat(forwardedUntilLast("pipeline-results")).containsExactly("with the header", "last");
    }

    @Test
    void aRecordDoesNotReturnToASecondExchangeThatHasWrittenIt() {
        client.exchange("echo-outer", FANOUT);
        client.exchange("echo-inner", FANOUT);
        client.bind(Endpoint.exchange("echo-outer"), Endpoint.exchange("echo-inner"), "");
        client.bind("echo-inner", client.queue("echoes", false, PLAIN), "");
        client.bind(Endpoint.exchange("echo-inner"), createTopic("echo-log"), "");
        client.bind(Endpoint.topic("echo-log"), Endpoint.exchange("echo-inner"), "");

        client.publish("echo-outer", "", "once");
        produce("echo-log", "last", Map.of());

        assertThat(forwardedUntilLast("echoes")).containsExactly("once", "last");
    }

    @Test
    void aRecordOfANewTopicIsNotForwardedByTheBindingOfADeletedOne() {
        client.exchange("renewed", FANOUT);
        client.bind("renewed", client.queue("renewed-records", false, PLAIN), "");
        List<String> otherGroups = groups();
        client.bind(createTopic("renewed-log"), Endpoint.exchange("renewed"), "");

        deleteTopic("renewed-log");
        createTopic("renewed-log");
        produce("renewed-log", "not bound", Map.of());
        Eventually.holds("the binding's group is deleted", WITHIN, () -> otherGroups.containsAll(groups()));

        assertThat(client.ready("renewed-records")).isEmpty();
    }

    @Test
    void messagesInFlightDoNotCreateADeletedTopicAgain() {
        client.exchange("doomed", FANOUT);
        client.bind(Endpoint.exchange("doomed"), createTopic("doomed-log"), "");
        QueueMessage batchOfItsOwn = message("", "x".repeat(70 << 10), PLAIN);
        List<CompletionStage<Routed>> inFlight = new ArrayList<>();
        for (int count = 0; count < 200; count++) inFlight.add(client.host.publish("doomed", batchOfItsOwn));

        deleteTopic("doomed-log");
        inFlight.forEach(Inbox::await);

        assertThat(await(node.logIn("admin").topics().list()))
                .extracting(TopicSummary::getName)
                .doesNotContain("doomed-log");
    }

    @Test
    void aRestartKeepsTheBindingsOfDurableQueuesAndDropsThoseOfTemporaryOnes() throws Exception {
        client.exchange("lasting", FANOUT);
        await(client.exchanges.declare(new Exchange("passing", FANOUT, true, true, false, FieldTable.EMPTY)));
        client.bind("lasting", client.queue("lasting", true, PLAIN), "");
        client.bind("passing", client.queue("passing", false, PLAIN), "");

        client.bind("amq.fanout", client.queue("forwarded-after-restart", true, PLAIN), "");
        client.bind(createTopic("lasting-log"), Endpoint.exchange("amq.fanout"), "");

        node.close();
        node.start();

        produce("lasting-log", "while nobody uses exchanges", Map.of());
        try (Queues plain = node.logIn("admin").queues()) {
            assertThat(new Inbox(plain, "forwarded-after-restart", 1).accept(1))
                    .containsExactly("while nobody uses exchanges");
        }
        client = connect("/");

        assertThat(client.publish("lasting", "", "after")).isEqualTo(Routed.STORED);
        assertThat(client.ready("lasting")).containsExactly("after");
        awaitDeletionOf("passing");
    }

    @Test
    void anUnusedDelayQueueStaysUntilItsDeadLettersAreCopied() throws Exception {
        Map<String, Object> delay =
                Map.of("x-message-ttl", 100, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "narrow-jobs");

        client.queue("narrow-jobs", true, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        client.queue("delay", true, delay);
        for (String job : List.of("1", "2", "3")) client.publish("", "delay", job);
        expireWhenUnused("delay", 200);
        client.queue("witness", true, Map.of("x-expires", 1_000));
        Eventually.holds("a younger queue has expired", WITHIN, () -> await(client.queues.find("witness"))
                .isEmpty());

        Inbox inbox = new Inbox(client.queues, "narrow-jobs", 10);

        // Later letters may pass one that the full queue has refused.
        assertThat(inbox.accept(3)).containsExactlyInAnyOrder("1", "2", "3");
        Eventually.holds("the delay queue is deleted", WITHIN, () -> await(client.queues.find("delay"))
                .isEmpty());
    }

    @Test
    void anUnusedDelayQueueStaysWhileAnOpenTransactionHoldsBackItsMessages() throws Exception {
        client.queue("held-jobs", true, PLAIN);
        Map<String, Object> settings = node.kafka("admin");
        settings.putAll(Map.of("transactional.id", "holder", "transaction.timeout.ms", 29_000));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            client.queue(
                    "held-delay",
                    true,
                    Map.of(
                            "x-message-ttl",
                            100,
                            "x-dead-letter-exchange",
                            "",
                            "x-dead-letter-routing-key",
                            "held-jobs"));
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("held-delay", "aborted")).get();
            client.publish("", "held-delay", "job");
            expireWhenUnused("held-delay", 1_000);
            client.queue("held-witness", true, Map.of("x-expires", 4_000));
            Eventually.holds("a younger queue has expired", WITHIN, () -> await(client.queues.find("held-witness"))
                    .isEmpty());

            assertThat(await(client.queues.find("held-delay"))).isPresent();
            producer.abortTransaction();
        }

        assertThat(new Inbox(client.queues, "held-jobs", 10).accept(1)).containsExactly("job");
        Eventually.holds("the delay queue is deleted", WITHIN, () -> await(client.queues.find("held-delay"))
                .isEmpty());
    }

    @Test
    void aFullQueueHoldsUpNoOtherDestinationAndGetsItsLettersLater() throws Exception {
        client.exchange("retries", DIRECT);
        client.queue("retry-shared", true, Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "retries"));
        client.bind("amq.topic", "retry-shared", "for.*");
        client.bind(
                "retries",
                client.queue("retry-full", true, Map.of("x-max-length", 400, "x-overflow", "reject-publish")),
                "for.both");
        for (String key : List.of("for.both", "for.free"))
            client.bind("retries", client.queue("retry-free", false, PLAIN), key);
        List<String> bodies =
                IntStream.range(0, 1_000).mapToObj(Integer::toString).toList();
        bodies.stream()
                .map(body -> client.host.publish("amq.topic", message("for.both", body, PLAIN)))
                .toList()
                .forEach(Inbox::await);
        client.publish("amq.topic", "for.free", "last");

        assertThat(new Inbox(client.queues, "retry-free", 100).accept(1_001))
                .containsAll(bodies)
                .contains("last");

        assertThat(new Inbox(client.queues, "retry-full", 1_000).accept(1_000)).containsAll(bodies);
        assertThat(await(client.queues.describe("retry-free")).counts().publishedTotal())
                .isEqualTo(1_001);
    }

    @Test
    void aForwardedRecordWaitsForAFullQueueAndReachesTheOthersOnce() throws Exception {
        client.exchange("feed", FANOUT);
        client.bind(
                "feed",
                client.queue("feed-full", false, Map.of("x-max-length", 1, "x-overflow", "reject-publish")),
                "");
        client.bind("feed", client.queue("feed-free", false, PLAIN), "");
        client.bind(createTopic("feed-log"), Endpoint.exchange("feed"), "");
        for (String value : List.of("first", "second", "last")) produce("feed-log", value, Map.of());
        forwardedUntilLast("feed-free");

        assertThat(new Inbox(client.queues, "feed-full", 10).accept(3))
                .containsExactlyInAnyOrder("first", "second", "last");

        assertThat(client.ready("feed-free")).containsExactly("first", "second", "last");
    }

    @Test
    void aQueueStoresARepeatedCopyOnceAndDeliversItWithoutItsId() throws Exception {
        client.queue("repeated", true, PLAIN);
        QueueMessage letter = message("", "letter", PLAIN);
        for (long number : List.of(5L, 5L, 6L))
            await(client.queues.publish("repeated", List.of(letter.asCopy(new CopyId("source", number, 5)))));

        assertThat(await(client.queues.browse("repeated", 0, 9)))
                .extracting(QueueDelivery::message)
                .containsExactly(letter, letter);
    }

    /** The partition's folder goes back to an earlier state, as after a power failure. */
    @Test
    void aForwarderPublishesTheRecordsThatTakeTheOffsetsOfLostOnes(@TempDir Path saved) throws Exception {
        client.exchange("cut", FANOUT);
        client.bind("cut", client.queue("cut-queue", true, PLAIN), "");
        client.bind(createTopic("cut-log"), Endpoint.exchange("cut"), "");
        produce("cut-log", "kept", Map.of());
        node.close();
        copyFiles(node.folder, saved);
        node.start();
        client = connect("/");
        for (String lost : List.of("lost 1", "lost 2")) produce("cut-log", lost, Map.of());
        assertThat(new Inbox(client.queues, "cut-queue", 9).accept(3)).containsExactly("kept", "lost 1", "lost 2");

        node.close();
        copyFiles(saved, node.folder);
        node.start();
        client = connect("/");
        for (String next : List.of("new 1", "new 2", "new 3")) produce("cut-log", next, Map.of());

        Inbox inbox = new Inbox(client.queues, "cut-queue", 9);
        for (String next : List.of("new 1", "new 2", "new 3"))
            assertThat(inbox.accept(1)).containsExactly(next);
    }

    /** Copies the files of the topic cut-log, and the recovery points. */
    private static void copyFiles(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file :
                    files.filter(Files::isRegularFile).map(from::relativize).toList()) {
                if (!file.toString().matches(".*(cut-log|recovery).*")) continue;
                Files.createDirectories(to.resolve(file).getParent());
                Files.copy(from.resolve(file), to.resolve(file), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    @Test
    void aDelayedMessageSurvivesARestartAndIsRoutedByTheBindingsOfItsTime() throws Exception {
        await(client.exchanges.declare(new Exchange(
                "later",
                ExchangeType.X_DELAYED_MESSAGE,
                true,
                false,
                false,
                FieldTable.of(Map.of(Exchange.DELAYED_TYPE, "fanout")))));
        client.queue("later-queue", true, PLAIN);
        await(client.host.publish("later", message("", "next year", Map.of("x-delay", 31_536_000_000L))));
        long sentMillis = System.currentTimeMillis();
        await(client.host.publish("later", message("", "soon", Map.of("x-delay", 6_000))));
        client.bind("later", "later-queue", "");

        node.close();
        node.start();
        client = connect("/");

        assertThat(new Inbox(client.queues, "later-queue", 9).accept(1)).containsExactly("soon");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(sentMillis + 6_000);
        assertThat(await(client.queues.describe(QueueName.DELAYED)).counts().delayed())
                .isOne();
    }

    /** The full queue keeps the messages unfinished, so the restarted node repeats them. */
    @Test
    void aRestartDoublesNeitherADeadLetterInATopicNorAForwardedRecord() throws Exception {
        produce("once-log", "creates the topic", Map.of());
        for (String exchange : List.of("once-dead", "once-forwarded")) {
            client.exchange(exchange, FANOUT);
            client.queue(exchange, true, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
            client.publish("", exchange, "in the way");
            client.bind(exchange, exchange, "");
        }
        client.bind(Endpoint.exchange("once-dead"), Endpoint.topic("once-log"), "");
        client.bind(Endpoint.topic("once-log"), Endpoint.exchange("once-forwarded"), "");
        client.bind("once-forwarded", client.queue("once-end", true, PLAIN), "");
        client.queue("once-start", true, Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "once-dead"));
        client.publish("", "once-start", "letter");
        Eventually.holds("the letter has arrived", WITHIN, () -> !client.ready("once-end")
                .isEmpty());

        node.close();
        node.start();
        client = connect("/");
        for (String full : List.of("once-dead", "once-forwarded"))
            assertThat(new Inbox(client.queues, full, 9).accept(2)).containsExactly("in the way", "letter");
        client.publish("", "once-start", "last");

        assertThat(new Inbox(client.queues, "once-end", 9).accept(2)).containsExactly("letter", "last");
    }

    /** The first copies are enough claims for a snapshot of the ledger. */
    @Test
    void aTopicRecognizesCopiesAfterItHasChangedItsPartitionsOrItsRuleOrHasDeletedThem() {
        List<String> names = List.of("copies-grown", "copies-rerouted", "copies-deleted");
        client.exchange("copies", FANOUT);
        for (String name : names) {
            await(topics().create(CreateTopicRequest.newBuilder()
                    .setName(name)
                    .setPartitions(2)
                    .build()));
            client.bind(Endpoint.exchange("copies"), Endpoint.topic(name), "");
        }
        publishCopies(20);

        await(topics().addPartitions(AddPartitionsRequest.newBuilder()
                .setName("copies-grown")
                .setTotal(5)
                .build()));
        await(topics().alterConfig(AlterTopicConfigRequest.newBuilder()
                .setName("copies-rerouted")
                .putSet("akkord.routing.values", "*:1")
                .build()));
        await(topics().deleteRecords(DeleteRecordsRequest.newBuilder()
                .setName("copies-deleted")
                .build()));
        node.close();
        node.start();
        client = connect("/");
        publishCopies(21);

        assertThat(List.of(
                        recordsEverIn("copies-grown", 5),
                        recordsEverIn("copies-rerouted", 2),
                        recordsEverIn("copies-deleted", 2)))
                .containsExactly(21L, 21L, 21L);
    }

    @Test
    void aRedriveThatIsRunAgainDoublesNoMessageOfATemporaryQueue() {
        for (boolean durable : List.of(true, false)) {
            String source = client.queue("interrupted-" + durable, false, PLAIN);
            String target = client.queue("redriven-" + durable, durable, PLAIN);
            // Together they need several batches, and so a transaction.
            String large = "x".repeat(300_000);
            for (String body : List.of(large, large, "last")) client.publish("", source, body);
            QueueDelivery stored = await(client.queues.browse(source, 0, 1)).get(0);
            await(client.queues.publish(target, List.of(stored.message().asCopy(stored.redriveId(source)))));

            await(node.logIn("admin")
                    .service(QueueAdmin.class)
                    .redrive(RedriveQueueRequest.newBuilder()
                            .setName(source)
                            .setTo(target)
                            .build())
                    .run(node.system()));

            assertThat(client.ready(source)).isEmpty();
            assertThat(await(client.queues.describe(target)).counts().ready()).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, x-max-length",
        "false, true, x-max-length-bytes",
        "true, false, x-max-length-bytes",
        "false, false, x-max-length"
    })
    void aRedrivePushesNoMessageOutOfAQueueThatDropsItsOldest(boolean fromDurable, boolean toDurable, String limit) {
        String source = client.queue("parked-" + fromDurable + toDurable, fromDurable, PLAIN);
        String target = client.queue("short-" + fromDurable + toDurable, toDurable, Map.of(limit, 5));
        for (String body : List.of("a", "b")) client.publish("", target, body);
        for (String body : List.of("1", "2", "3", "4", "5", "6")) client.publish("", source, body);

        var totals = await(node.logIn("admin")
                .service(QueueAdmin.class)
                .redrive(RedriveQueueRequest.newBuilder()
                        .setName(source)
                        .setTo(target)
                        .build())
                .runWith(Sink.last(), node.system()));

        assertThat(List.of(totals.getMoved(), totals.getLeft())).containsExactly(3L, 3L);
        assertThat(client.ready(target)).containsExactly("a", "b", "1", "2", "3");
        assertThat(client.ready(source)).containsExactly("4", "5", "6");
    }

    @Test
    void aStreamGetsDeadLettersAndTheMessagesThatNameItInCc() throws Exception {
        await(client.host.streams().declare("audit", Map.of()));
        String jobs = rejectInto("audit");
        Eventually.holds("the stream has the dead letter", WITHIN, () -> recordsEverIn("audit", 1) == 1);

        publishWithCc(jobs, "audit");

        assertThat(new Inbox(client.host.streams(), "audit").accept(3))
                .containsExactly("rejected", "copied", "committed");
    }

    /** The node has an authorizer, and nobody has checked the right of the queue's creator to write to a plain topic. */
    @Test
    void aDeadLetterWaitsIfItsKeyNamesATopicThatIsNoStream() throws Exception {
        createTopic("ledger");
        String jobs = rejectInto("ledger");

        publishWithCc(jobs, "ledger");

        assertThat(new Inbox(client.host.streams(), "ledger").accept(2)).containsExactly("copied", "committed");
        assertThat(await(client.queues.describe(jobs)).counts().deadLettersDue())
                .isOne();
        await(client.queues.delete(jobs));
    }

    /** Rejects a message in a new queue with this dead-letter key, and returns that queue. */
    private String rejectInto(String key) throws InterruptedException {
        String jobs = client.queue(
                key + "-jobs", true, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", key));
        client.publish("", jobs, "rejected");
        new Inbox(client.queues, jobs, 1).next(Outcome.REJECT);
        return jobs;
    }

    private void publishWithCc(String queue, String stream) {
        await(client.host.publish("", message(queue, "copied", PLAIN), List.of(stream)));
        Transaction work = client.host.transaction();
        work.publish("", message(queue, "committed", PLAIN), List.of(stream));
        await(work.commit());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aForwardedRecordWithAMalformedPriorityReachesItsQueue(boolean durable) {
        String name = "odd-" + durable;
        client.exchange(name, FANOUT);
        client.bind(name, client.queue(name + "-queue", durable, PLAIN), "");
        client.bind(createTopic(name + "-log"), Endpoint.exchange(name), "");

        produce(name + "-log", "odd", Map.of(MessageHeaders.PRIORITY, "x"));
        produce(name + "-log", "last", Map.of());

        forwardedUntilLast(name + "-queue");
        assertThat(client.ready(name + "-queue")).containsExactly("odd", "last");
    }

    @Test
    void aForwardedRecordWaitsForATopicThatRefusesItsSize() {
        await(topics().create(CreateTopicRequest.newBuilder()
                .setName("narrow")
                .setPartitions(1)
                .putConfig("max.message.bytes", "1000")
                .build()));
        client.exchange("wide", FANOUT);
        client.bind(Endpoint.exchange("wide"), Endpoint.topic("narrow"), "");
        client.bind(createTopic("wide-log"), Endpoint.exchange("wide"), "");
        produce("wide-log", "x".repeat(2000), Map.of());
        produce("wide-log", "small", Map.of());
        Eventually.holds("the small record has passed the large one", WITHIN, () -> recordsEverIn("narrow", 1) == 1);

        await(topics().alterConfig(AlterTopicConfigRequest.newBuilder()
                .setName("narrow")
                .putSet("max.message.bytes", "10000")
                .build()));

        Eventually.holds("the large record has arrived", WITHIN, () -> recordsEverIn("narrow", 1) == 2);
    }

    private void publishCopies(int count) {
        for (int number = 0; number < count; number++)
            await(client.host.publish(
                    "copies", message("key " + number, "letter", PLAIN).asCopy(new CopyId("source", number, 0))));
    }

    /** A compacted topic refuses a record without a key only at the append, after the partition has claimed it. */
    @Test
    void aCopyWhoseWriteHasFailedGoesToThePartitionThatHasClaimedIt() {
        await(topics().create(CreateTopicRequest.newBuilder()
                .setName("claimed")
                .setPartitions(2)
                .putConfig("cleanup.policy", "compact")
                .putConfig("akkord.routing.values", "*:0")
                .build()));
        client.exchange("claimed", FANOUT);
        client.bind(Endpoint.exchange("claimed"), Endpoint.topic("claimed"), "");
        CopyId id = new CopyId("source", 0, 0);
        assertFails(
                client.host.publish("claimed", QueueMessage.of(ByteString.EMPTY).asCopy(id)),
                PRECONDITION_FAILED,
                "key");

        await(topics().alterConfig(AlterTopicConfigRequest.newBuilder()
                .setName("claimed")
                .putSet("akkord.routing.values", "*:1")
                .build()));
        await(client.host.publish("claimed", message("key", "letter", PLAIN).asCopy(id)));

        assertThat(List.of(recordsEverIn("claimed", 1), recordsEverIn("claimed", 2)))
                .containsExactly(1L, 1L);
    }

    /** Adds up the end offsets of the topic's first partitions. */
    private long recordsEverIn(String topic, int partitions) {
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        return await(node.logIn("admin").topics().exactBounds(all)).values().stream()
                .mapToLong(TopicCalls.Bounds::end)
                .sum();
    }

    @Test
    void bindingsThatDifferOnlyInTheWidthOfANumberAreOne() {
        Endpoint queue = Endpoint.queue(client.queue("sized", false, PLAIN));
        Function<FieldTable, Binding> binding =
                arguments -> new Binding(Endpoint.exchange("amq.headers"), queue, "", arguments);

        await(client.exchanges.bind(binding.apply(FieldTable.of(Map.of("size", 3, "weight", 0.5f)))));
        await(client.exchanges.bind(binding.apply(FieldTable.parse("{\"size\": 3, \"weight\": 0.5}"))));
        assertThat(await(client.exchanges.bindings())).map(Binding::destination).containsOnlyOnce(queue);

        await(client.exchanges.unbind(binding.apply(FieldTable.of(Map.of("size", (byte) 3, "weight", 0.5)))));
        assertThat(await(client.exchanges.bindings())).map(Binding::destination).doesNotContain(queue);
    }

    @Test
    void aForwardedTombstoneIsATombstoneInAnotherTopic() {
        client.exchange("changes", FANOUT);
        client.bind(Endpoint.exchange("changes"), createTopic("changes-out"), "");
        client.bind(createTopic("changes-in"), Endpoint.exchange("changes"), "");
        List<String> values = new ArrayList<>();
        Map<String, Object> settings = node.kafka("admin");
        settings.put("auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("changes-in", "key", ""));
            producer.send(new ProducerRecord<>("changes-in", "key", null));
            consumer.assign(List.of(new org.apache.kafka.common.TopicPartition("changes-out", 0)));
            Eventually.holds("both are forwarded", WITHIN, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= 2;
            });
        }
        assertThat(values).containsExactlyInAnyOrder("", null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepeatedCopyIsEitherInAFullQueueOrAmongItsDeadLetters(boolean durable) {
        String last = client.queue("overflow-" + durable, true, PLAIN);
        String full = client.queue(
                "either-" + durable,
                durable,
                Map.of(
                        "x-max-length",
                        1,
                        "x-overflow",
                        "reject-publish-dlx",
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        last));
        IntConsumer copy = number -> await(client.queues
                .publish(full, List.of(message("", "" + number, PLAIN).asCopy(new CopyId("source", number, 0))))
                .exceptionally(refused -> null));

        IntStream.of(0, 1, 0, 1).forEach(copy);
        assertThat(await(client.queues.purge(full))).isOne();
        IntStream.of(1, 2, 3).forEach(copy);

        assertThat(client.ready(full)).containsExactly("2");
        Eventually.holds(
                "the last copy is passed on", WITHIN, () -> client.ready(last).contains("3"));
        assertThat(client.ready(last)).containsExactly("1", "3");
    }

    @Test
    void aSubscriberThatDoesNotReadGetsAllOfItsBacklogLater() throws Exception {
        client.exchange("news", FANOUT);
        String idle = await(client.queues.declare("", QueueArguments.options(false, true, false, PLAIN)))
                .name();
        client.bind("news", idle, "");
        List<String> bodies = IntStream.range(0, 3_000)
                .mapToObj(number -> number + "x".repeat(10_000))
                .toList();

        for (String body : bodies) assertThat(client.publish("news", "", body)).isEqualTo(Routed.STORED);

        assertThat(new Inbox(client.queues, idle, 100).accept(bodies.size())).isEqualTo(bodies);
    }

    @Test
    void aDurableAutoDeleteQueueSurvivesARestartAndGoesWithItsLastConsumer() throws Exception {
        QueueOptions options = QueueArguments.options(true, false, true, PLAIN);
        await(client.queues.declare("until-read", options));
        client.publish("", "until-read", "kept");
        new Inbox(client.queues, "until-read", 1).next();

        node.close();
        node.start();
        client = connect("/");

        Inbox inbox = new Inbox(client.queues, "until-read", 1);
        assertThat(Inbox.body(inbox.next())).isEqualTo("kept");
        await(inbox.subscription.close());
        await(client.queues.declare("until-read", options));
        assertThat(client.ready("until-read")).isEmpty();
    }

    @Test
    void aCommitThatOneDestinationRefusesLeavesNothingAndCanBeRepeated() throws Exception {
        for (String queue : List.of("all-in-1", "all-in-2", "all-out")) client.queue(queue, true, PLAIN);
        client.queue("all-temporary", false, PLAIN);
        await(topics().create(CreateTopicRequest.newBuilder()
                .setName("all-small")
                .setPartitions(1)
                .putConfig("max.message.bytes", "1000")
                .build()));
        client.bind(Endpoint.exchange("amq.fanout"), Endpoint.topic("all-small"), "");
        List<Inbox> inboxes = new ArrayList<>();
        for (String queue : List.of("all-in-1", "all-in-2")) {
            client.publish("", queue, "job");
            inboxes.add(new Inbox(client.queues, queue, 1));
            inboxes.get(inboxes.size() - 1).next();
        }
        Transaction transaction = client.host.transaction();
        Function<String, CompletionStage<?>> commit = forTopic -> {
            for (String queue : List.of("all-out", "all-temporary"))
                transaction.publish("", message(queue, "result", PLAIN), List.of());
            transaction.publish("amq.fanout", message("", forTopic, PLAIN), List.of());
            for (Inbox inbox : inboxes) transaction.settle(inbox.subscription, List.of(0L), Outcome.ACK);
            return transaction.commit();
        };

        assertFails(commit.apply("x".repeat(5_000)), PRECONDITION_FAILED, "max.message.bytes");

        assertThat(transaction.isInDoubt()).isFalse();
        await(commit.apply("fits"));
        assertThat(List.of(client.ready("all-out"), client.ready("all-temporary")))
                .containsOnly(List.of("result"));
        for (String queue : List.of("all-in-1", "all-in-2"))
            assertThat(await(client.queues.describe(queue)).counts().acknowledgedTotal())
                    .isEqualTo(1);
        deleteTopic("all-small");
    }

    @Test
    void concurrentCommitsKeepToTheLengthOfAQueue() throws Exception {
        client.queue("race-short", true, Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
        client.queue("race-long", true, PLAIN);
        List<String> queues = List.of("race-short", "race-long");
        List<CompletionStage<Boolean>> commits = IntStream.range(0, 6)
                .mapToObj(index -> {
                    Transaction transaction = client.host.transaction();
                    for (String queue : queues) transaction.publish("", message(queue, "job", PLAIN), List.of());
                    return transaction.commit().handle((done, failure) -> failure == null);
                })
                .toList();

        int committed = 0;
        for (CompletionStage<Boolean> commit : commits) if (await(commit)) committed++;

        assertThat(committed).isEqualTo(2);
        for (String queue : queues) assertThat(client.ready(queue)).hasSize(2);
    }

    @Test
    void aCommitSkipsTheAcknowledgementsOfADeletedQueue() throws Exception {
        for (String queue : List.of("deleted-in", "deleted-out")) client.queue(queue, true, PLAIN);
        client.publish("", "deleted-in", "job");
        Inbox inbox = new Inbox(client.queues, "deleted-in", 1);
        Transaction transaction = client.host.transaction();
        transaction.publish("", message("deleted-out", "result", PLAIN), List.of());
        transaction.settle(inbox.subscription, List.of(inbox.next().id()), Outcome.ACK);
        deleteTopic("deleted-in");

        await(transaction.commit());

        assertThat(client.ready("deleted-out")).containsExactly("result");
    }

    @Test
    void aCommitWithAnEndedConsumerStoresNothingAndLeavesTheOthersTheirMessages() throws Exception {
        for (String queue : List.of("ended-in", "ended-out")) client.queue(queue, true, PLAIN);
        for (String job : List.of("a", "b")) client.publish("", "ended-in", job);
        Inbox staying = new Inbox(client.queues, "ended-in", 1);
        QueueDelivery kept = staying.next();
        Inbox ended = new Inbox(client.queues, "ended-in", 1);
        Transaction transaction = client.host.transaction();
        transaction.publish("", message("ended-out", "result", PLAIN), List.of());
        transaction.settle(staying.subscription, List.of(kept.id()), Outcome.ACK);
        transaction.settle(ended.subscription, List.of(ended.next().id()), Outcome.ACK);
        await(ended.subscription.close());

        assertFails(transaction.commit(), BrokerFailure.Kind.UNAVAILABLE, "closed");

        client.publish("", "ended-out", "later");
        assertThat(new Inbox(client.queues, "ended-out", 5).accept(1)).containsExactly("later");
        staying.settle(kept, Outcome.ACK);
        assertThat(staying.accept(1)).containsExactly("b");
    }

    /** Sets {@code x-expires} later than the declaration, so that the queue cannot expire before it has its messages. */
    private static void expireWhenUnused(String queue, long millis) {
        await(node.logIn("admin")
                .service(QueueAdmin.class)
                .alter(AlterQueueRequest.newBuilder()
                        .setName(queue)
                        .putSet("unused-ms", Long.toString(millis))
                        .build()));
    }

    private List<String> forwardedUntilLast(String queue) {
        Eventually.holds("the last record is forwarded", WITHIN, () -> client.ready(queue)
                .contains("last"));
        return client.ready(queue);
    }

    private static Topics topics() {
        return node.logIn("admin").service(Topics.class);
    }

    private static Endpoint createTopic(String name) {
        await(topics().create(CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(1)
                .build()));
        return Endpoint.topic(name);
    }

    private static void deleteTopic(String name) {
        await(topics().delete(DeleteTopicRequest.newBuilder().setName(name).build()));
    }

    private static List<String> groups() {
        return await(node.logIn("admin").service(Groups.class).list(ListGroupsRequest.getDefaultInstance()))
                .getGroupsList()
                .stream()
                .map(GroupSummary::getName)
                .toList();
    }

    private static void produce(String topic, String value, Map<String, String> headers) {
        NewRecord.Builder record = NewRecord.newBuilder().setValue(ByteString.copyFromUtf8(value));
        headers.forEach(
                (name, text) -> record.addHeadersBuilder().setName(name).setValue(ByteString.copyFromUtf8(text)));
        try (Publisher publisher = node.logIn("admin").publisher()) {
            await(publisher.publish(topic, List.of(PostedRecord.anywhere(RecordProtos.record(record.build())))));
        }
    }

    private void awaitDeletionOf(String exchange) {
        Eventually.holds("the exchange is deleted", WITHIN, () -> await(client.exchanges.find(exchange))
                .isEmpty());
    }

    private static TestConnection connect(String host) {
        return new TestConnection(node.logIn("admin"), host);
    }
}
