package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import com.google.protobuf.ByteString;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Temporary queues, the queue commands, their metrics and backups, and routing rules, on two nodes with ACLs. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class QueueAdminTest {

    private static final Duration AT_MOST = Duration.ofSeconds(90);
    private static final String ADMIN = "ANONYMOUS";
    private static final QueueOptions EXCLUSIVE =
            QueueOptions.builder().kind(QueueOptions.Kind.EXCLUSIVE).build();

    private static EmbeddedNode first;
    private static EmbeddedNode second;

    @BeforeAll
    static void start(@TempDir Path folder) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "akkord.cluster.secret", "a-secret-of-at-least-32-characters",
                "akkord.metrics.lag-fresh-for", "0s",
                "broker.authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "broker.super.users", "User:" + ADMIN));
        first = new EmbeddedNode(1, folder, settings);
        settings.put("akkord.cluster.join", first.clusterAddress());
        second = new EmbeddedNode(2, folder, settings);
        Eventually.holds("node 1 knows node 2", AT_MOST, () -> first.run("cluster", "describe")
                .out()
                .contains(second.server().split(":")[1]));
    }

    @AfterAll
    static void stop() {
        if (second != null) second.stop();
        if (first != null) first.stop();
    }

    @Test
    void commandsCreateCountPurgeAndDeleteAQueue() throws Exception {
        first.run("queue", "create", "jobs", "--delivery-limit=5", "--retry=90s")
                .succeeded();
        second.run("queue", "create", "jobs", "--delivery-limit=5", "--retry=90s")
                .succeeded();
        second.run("queue", "create", "jobs").refused("other options");
        second.run("queue", "create", "jobs", "--temporary").refused("durable queue");
        first.run("queue", "create", "bad", "--temporary", "--max-priority=300").misused("max-priority");
        first.run("queue", "create", "bad", "--ttl=soon").misused("not a duration");
        first.runWith("a\nb\nc\n", "produce", "jobs").succeeded();
        first.runWith("d\n", "produce", "jobs", "--header", "akkord-delay-ms=3600000")
                .succeeded();
        try (Queues client = second.queues(ADMIN)) {
            new Inbox(client, "jobs", 1).take();

            assertThat(second.run("queue", "list").succeeded().out()).containsPattern("jobs +durable +2 +1 +1 +1");
            assertThat(first.run("queue", "describe", "jobs").succeeded().out())
                    .containsPattern("delivery-limit +5")
                    .containsPattern("retry +90s");
            Eventually.holds("the leader reports the queue", AT_MOST, () -> (metrics(first) + metrics(second))
                    .contains("akkord_queue_ready_messages{queue=\"jobs\"} 2"));
            first.run("queue", "delete", "jobs", "--if-unused").refused("consumers");
            assertThat(first.run("queue", "purge", "jobs").succeeded().out()).contains("3 messages");
            assertThat(first.run("queue", "describe", "jobs", "--output=json").out())
                    .contains("\"held\":1");
        }
        first.run("queue", "delete", "jobs").succeeded();
        first.run("queue", "describe", "jobs").refused("jobs");
    }

    @Test
    void repliesOfAnySizeReachAGeneratedQueueFromAnotherNodeInOrder() throws Exception {
        first.run("acl", "allow", "asker", "create,read", "--topic", "amq.gen-*")
                .succeeded();
        Queues asker = first.queues("asker");
        String name = await(asker.declare("", EXCLUSIVE)).name();
        Inbox replies = new Inbox(asker, name, ConsumeOptions.UNLIMITED);
        List<String> bodies = IntStream.range(0, 300)
                .mapToObj(i -> i == 100 ? "x".repeat(3 << 20) : "reply " + i)
                .toList();

        Queues replier = second.queues(ADMIN);
        bodies.stream()
                .map(body -> replier.publish(name, List.of(message(body))))
                .toList()
                .forEach(QueueAdminTest::await);

        assertThat(replies.take(bodies.size())).isEqualTo(bodies);
        Eventually.holds("the metrics count the replies", AT_MOST, () -> metrics(first)
                .contains("akkord_temporary_held_messages 300"));
        assertThat(second.run("topic", "list").out()).doesNotContain("amq.gen");
        assertThat(second.run("queue", "list").out()).containsPattern(name + " +exclusive +0 +300");
        second.run("queue", "purge", name).refused("exclusive");
        assertThat(reason(second.queues("asker").publish(name, List.of(message("forged")))))
                .isEqualTo("TOPIC_AUTHORIZATION_FAILED");
        assertThat(reason(first.queues("stranger").declare("", EXCLUSIVE))).isEqualTo("TOPIC_AUTHORIZATION_FAILED");
        asker.close();
        Eventually.holds(
                "the queue is deleted", AT_MOST, () -> await(replier.find(name)).isEmpty());
    }

    /** One of the two nodes does not lead the queue, and gets its batches from the other. */
    @Test
    void aDurableQueueIsWrittenAndReadAtBothNodes() {
        first.run("queue", "create", "both").succeeded();
        Eventually.holds("node 2 knows the queue", AT_MOST, () -> second.run("queue", "list")
                .out()
                .contains("both"));
        List<QueueMessage> sent = IntStream.range(0, 120)
                .mapToObj(number -> message(number + "x".repeat(1_000), MessageHeaders.of("n", "" + number)))
                .toList();
        List<QueueMessage> received = new ArrayList<>();
        try (Queues one = first.queues(ADMIN);
                Queues two = second.queues(ADMIN)) {
            await(one.publish("both", sent.subList(0, 70)));
            await(two.publish("both", sent.subList(70, 120)));
            for (Queues client : List.of(one, two, one, two)) {
                Inbox worker = new Inbox(client, "both", 30);
                for (int count = 0; count < 30; count++)
                    received.add(worker.take().message());
            }
            await(one.delete("both"));
        }
        assertThat(received).isEqualTo(sent);
    }

    @Test
    void aNamedAutoDeleteQueueIsConsumedAtAnotherNodeAndItsDeadLettersAreDurable() throws Exception {
        first.run("queue", "create", "failed").succeeded();
        first.run("queue", "create", "celery@host", "--temporary", "--auto-delete", "--dead-letter-queue=failed")
                .succeeded();
        second.run("queue", "create", "celery@host").refused("temporary queue");
        try (Queues client = second.queues(ADMIN)) {
            Inbox letters = new Inbox(client, "failed", 1);
            Inbox worker = new Inbox(client, "celery@host", 1);
            await(client.publish("celery@host", List.of(message("task"))));
            await(worker.subscription.settle(List.of(worker.take().id()), Outcome.REJECT));
            await(worker.subscription.close());

            first.run("queue", "describe", "celery@host").refused("no queue");
            assertThat(Deaths.of(letters.take().message().headers()))
                    .extracting(Deaths.Death::queue)
                    .containsExactly("celery@host");
        }
    }

    @Test
    void aRestoredQueueDeliversExactlyWhatWasNotAcknowledged(@TempDir Path backup) throws Exception {
        first.run("queue", "create", "saved", "--max-length=100").succeeded();
        long publishedMillis;
        try (Queues client = first.queues(ADMIN)) {
            for (String body : List.of("acked", "held", "acked too", "rejected", "ready"))
                await(client.publish("saved", List.of(message(body))));
            await(client.publish(
                    "saved", List.of(message("delayed", MessageHeaders.of(MessageHeaders.DELAY, "3600000")))));
            Inbox worker = new Inbox(client, "saved", 4);
            publishedMillis = IntStream.range(0, 4)
                    .mapToObj(i -> worker.take())
                    .toList()
                    .get(1)
                    .timestampMillis();
            await(worker.subscription.prefetch(0));
            await(worker.subscription.settle(List.of(0L, 2L), Outcome.ACK));
            await(worker.subscription.settle(List.of(3L), Outcome.REJECT));
            second.run("backup", backup.toString(), "--topic=saved").succeeded();
        }
        first.run("queue", "delete", "saved").succeeded();

        first.run("restore", backup.toString()).succeeded();

        try (Queues client = second.queues(ADMIN)) {
            Eventually.holds("node 2 knows the queue", AT_MOST, () -> await(client.find("saved"))
                    .filter(queue -> queue.options().lengthMax() == 100)
                    .isPresent());
            assertThat(second.run("queue", "list").out()).containsPattern("saved +durable +2 +0 +1 +0");
            assertThat(await(client.browse("saved", 0, 1)).get(0).timestampMillis())
                    .isEqualTo(publishedMillis);
            assertThat(new Inbox(client, "saved", 10).take(2)).containsExactly("held", "ready");
        }
    }

    /** It runs first, since it backs up and restores the whole cluster. */
    @Test
    @Order(-1)
    void aRestoreAtOneNodeFillsThePartitionsOfBothAndAddsUsersOnlyOnRequest(@TempDir Path backup) {
        first.run("topic", "create", "spread", "--partitions=4", "--replication-factor=1")
                .succeeded();
        for (int partition = 0; partition < 4; partition++)
            first.runWith("one\ntwo\n", "produce", "spread", "--partition=" + partition)
                    .succeeded();
        first.runWith("a-password\n", "user", "add", "saved-user").succeeded();
        first.run("acl", "allow", "saved-user", "read", "--topic=spread").succeeded();
        first.run("quota", "set", "--for-user=saved-user", "producer_byte_rate=123456")
                .succeeded();
        first.run("backup", backup.toString()).succeeded();
        first.run("topic", "delete", "spread").succeeded();
        first.run("user", "remove", "saved-user").succeeded();
        for (String what : List.of("acl", "quota"))
            assertThat(first.run(what, "list").out()).doesNotContain("saved-user");

        assertThat(first.run("restore", backup.toString()).succeeded().err())
                .contains("1 user, 1 ACL and 1 quota", "--security");
        assertThat(first.run("user", "list").out()).doesNotContain("saved-user");
        first.run("topic", "delete", "spread").succeeded();
        first.run("restore", backup.toString(), "--security").succeeded();

        for (String what : List.of("user", "acl", "quota"))
            assertThat(first.run(what, "list").out()).contains("saved-user");
        Path again = backup.resolve("again");
        first.run("backup", again.toString()).succeeded();
        assertThat(again.resolve("records/security")).hasSameBinaryContentAs(backup.resolve("records/security"));
        assertThat(first.run("consume", "spread", "--from-beginning", "--max=8")
                        .succeeded()
                        .out()
                        .lines())
                .hasSize(8);
        first.run("acl", "remove", "saved-user", "read", "--topic=spread").succeeded();
    }

    @Test
    void aRoutingRuleAppliesAtEveryNodeAndChangesWhileItRuns() throws Exception {
        first.run(
                        "topic",
                        "create",
                        "orders",
                        "--partitions=3",
                        "-c",
                        "akkord.routing.by=json:/region",
                        "-c",
                        "akkord.routing.values=eu:2,*:0")
                .succeeded();
        second.runWith("{\"region\":\"eu\"}\nno json\n", "produce", "orders").succeeded();
        first.run("topic", "alter", "orders", "-c", "akkord.routing.values=eu:3")
                .refused("names partition 3");
        second.run("topic", "alter", "orders", "-c", "akkord.routing.values=eu:1")
                .succeeded();
        HttpResponse<String> posted =
                send(HttpRequest.newBuilder(URI.create("http://" + second.server() + "/topics/orders"))
                        .header("Content-Type", "application/vnd.kafka.json.v2+json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"records\":[{\"value\":{\"region\":\"eu\",\"by\":\"http\"}}]}")));
        assertThat(posted.body()).contains("\"partition\":1");

        assertThat(first.run("consume", "orders", "--format=%p %v\\n")
                        .succeeded()
                        .out()
                        .lines())
                .containsExactlyInAnyOrder(
                        "2 {\"region\":\"eu\"}", "0 no json", "1 {\"region\":\"eu\",\"by\":\"http\"}");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aNodesStopEndsItsQueuesAndRequeuesWhatItsConsumersHeld() throws Exception {
        QueueOptions temporary =
                QueueOptions.builder().kind(QueueOptions.Kind.TEMPORARY).build();
        Queues staying = first.queues(ADMIN);
        Queues leaving = second.queues(ADMIN);
        await(staying.declare("stays", temporary));
        await(leaving.declare("leaves", temporary));
        await(staying.publish("stays", List.of(message("held"))));
        new Inbox(leaving, "stays", 1).take();
        Inbox orphan = new Inbox(staying, "leaves", 1);

        second.stop();
        second = null;

        assertThat(await(orphan.cancelled).isRetriable()).isTrue();
        assertThat(new Inbox(staying, "stays", 1).take().redelivered()).isTrue();
        // The declaration fails as retriable until node 1's metadata shows that node 2 has left.
        Eventually.holds(
                "the name of the stopped node's queue is free",
                AT_MOST,
                () -> await(staying.declare("leaves", temporary).handle((queue, failure) -> {
                    if (failure != null && !CallFailure.of(failure).isRetriable()) throw CallFailure.of(failure);
                    return failure == null;
                })));
    }

    private static final class Inbox implements DeliveryListener {
        final BlockingQueue<QueueDelivery> deliveries = new LinkedBlockingQueue<>();
        final CompletableFuture<CallFailure> cancelled = new CompletableFuture<>();
        final Subscription subscription;

        Inbox(Queues client, String queue, int prefetch) {
            subscription = await(client.consume(queue, ConsumeOptions.prefetch(prefetch), this));
        }

        @Override
        public CompletionStage<?> deliver(Subscription from, List<QueueDelivery> more) {
            deliveries.addAll(more);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void cancelled(Throwable reason) {
            cancelled.complete(CallFailure.of(reason));
        }

        QueueDelivery take() {
            if (deliveries.isEmpty()) Eventually.holds("a message is delivered", AT_MOST, () -> !deliveries.isEmpty());
            return deliveries.remove();
        }

        List<String> take(int count) {
            List<String> bodies = new ArrayList<>();
            while (bodies.size() < count) bodies.add(take().message().body().toStringUtf8());
            return bodies;
        }
    }

    private static QueueMessage message(String body, RecordHeader... headers) {
        return QueueMessage.of(ByteString.copyFromUtf8(body), headers);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(AT_MOST.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static String reason(CompletionStage<?> refused) {
        return CallFailure.of(catchThrowable(() -> await(refused))).reason();
    }

    private static String metrics(EmbeddedNode node) throws Exception {
        return send(HttpRequest.newBuilder(URI.create("http://" + node.server() + "/metrics")))
                .body();
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient()
                .send(request.version(HttpClient.Version.HTTP_1_1).build(), HttpResponse.BodyHandlers.ofString());
    }
}
