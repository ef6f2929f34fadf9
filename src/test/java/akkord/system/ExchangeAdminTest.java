package akkord.system;

import static akkord.protocol.services.client.BrokerFailure.Kind.ACCESS_REFUSED;
import static akkord.system.queue.TestConnection.assertFails;
import static akkord.system.queue.TestConnection.message;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.RestoreSteps;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.grpc.v1.Backups;
import akkord.protocol.grpc.v1.ExchangeAdmin;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.grpc.v1.RestoreSettingsRequest;
import akkord.protocol.grpc.v1.VirtualHostDescription;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.field.FieldTable;
import akkord.protocol.queue.field.MessageFields;
import akkord.protocol.queue.field.Property;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.queue.QueueMessage;
import akkord.system.queue.TestConnection;
import com.google.protobuf.ByteString;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for exchanges, with rights, metrics and backups, on two nodes with ACLs. */
@Execution(ExecutionMode.SAME_THREAD)
class ExchangeAdminTest {

    private static final Duration AT_MOST = Duration.ofSeconds(90);
    private static final String ADMIN = "ANONYMOUS";

    private static final String DEFINITIONS = """
            {"rabbit_version": "4.2.5", "users": [{"name": "guest"}], "policies": [{"vhost": "shop", "name": "ttl", "pattern": "", "definition": {"message-ttl": 6000000.0}}],
             "vhosts": [{"name": "/"}, {"name": "shop", "metadata": {"description": "the shop", "tags": ["eu"]}}],
             "exchanges": [
               {"name": "orders", "vhost": "shop", "type": "headers", "durable": true, "arguments": {}},
               {"name": "later", "vhost": "shop", "type": "x-random", "durable": true}],
             "queues": [
               {"name": "Orders:Large", "vhost": "shop", "durable": true, "auto_delete": false,
                "arguments": {"x-queue-type": "quorum", "x-dead-letter-exchange": "amq.fanout", "x-queue-mode": "lazy"}},
               {"name": "events", "vhost": "shop", "durable": true, "arguments": {"x-queue-type": "stream"}}],
             "bindings": [
               {"source": "orders", "vhost": "shop", "destination": "Orders:Large", "destination_type": "queue", "routing_key": "",
                "arguments": {"size": 3}},
               {"source": "later", "vhost": "shop", "destination": "Orders:Large", "destination_type": "queue", "routing_key": ""}]}
            """;

    private static EmbeddedNode first;
    private static EmbeddedNode second;

    @BeforeAll
    static void start(@TempDir Path folder) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "akkord.cluster.secret", "a-secret-of-at-least-32-characters",
                "broker.authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "broker.super.users", "User:" + ADMIN));
        first = new EmbeddedNode(1, folder, settings);
        settings.put("akkord.cluster.join", first.clusterAddress());
        // Every disk is too full for this node's alarm.
        settings.put("akkord.exchanges.disk-free-min", "1000000 GiB");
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
    void aChangeCountsAtTheOtherNodeWhenItIsConfirmed() {
        try (TestConnection binder = connect(first, ADMIN, "/");
                TestConnection publisher = connect(second, ADMIN, "/")) {
            String queue = binder.queue("", false, Map.of());
            for (int round = 0; round < 30; round++) {
                binder.bind("amq.direct", queue, "key-" + round);
                assertThat(publisher.publish("amq.direct", "key-" + round, "")).isEqualTo(Routed.STORED);
            }
            assertThat(binder.ready(queue)).hasSize(30);
        }
    }

    @Test
    void publishersOnTwoNodesKeepToTheLengthOfAQueueThatRejects() {
        try (TestConnection one = connect(first, ADMIN, "/");
                TestConnection other = connect(second, ADMIN, "/")) {
            one.queue("short", true, Map.of("x-max-length", 10, "x-overflow", "reject-publish"));
            for (int round = 0; round < 5; round++) {
                List<CompletableFuture<Boolean>> confirms = new ArrayList<>();
                for (int count = 0; count < 30; count++)
                    confirms.add((count % 2 == 0 ? one : other)
                            .host
                            .publish("", TestConnection.message("short", "job", Map.of()))
                            .handle((routed, failure) -> failure == null)
                            .toCompletableFuture());

                assertThat(confirms).filteredOn(CompletableFuture::join).hasSize(10);
                assertThat(one.queues.purge("short").toCompletableFuture().join())
                        .isEqualTo(10);
            }
            one.queues.delete("short").toCompletableFuture().join();
        }
    }

    /** A node that was frozen writes its copies while, or after, its successor does. */
    @Test
    void aTopicStoresTheSameCopiesOfTwoNodesOnce() {
        first.run("topic", "create", "letters", "--partitions=2").succeeded();
        try (TestConnection one = connect(first, ADMIN, "/");
                TestConnection other = connect(second, ADMIN, "/")) {
            one.exchange("letters", ExchangeType.FANOUT);
            one.bind(Endpoint.exchange("letters"), Endpoint.topic("letters"), "");
            List<CompletableFuture<Routed>> writes = new ArrayList<>();
            for (int number = 0; number < 50; number++)
                for (TestConnection node : List.of(one, other))
                    writes.add(node.host
                            .publish(
                                    "letters",
                                    TestConnection.message("key " + number, "letter " + number, Map.of())
                                            .asCopy(new CopyId("source", number, 0)))
                            .toCompletableFuture());
            assertThat(writes).map(CompletableFuture::join).containsOnly(Routed.STORED);

            var ends = first.client(ADMIN)
                    .topics()
                    .exactBounds(List.of(new TopicPartition("letters", 0), new TopicPartition("letters", 1)));
            assertThat(ends.toCompletableFuture().join().values().stream()
                            .mapToLong(TopicCalls.Bounds::end)
                            .sum())
                    .isEqualTo(50);
            one.exchanges.delete("letters").toCompletableFuture().join();
        }
        first.run("topic", "delete", "letters").succeeded();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRedriveFillsAQueueUpToItsLimitInBytesAndDoublesNoLetter(boolean durable) {
        try (TestConnection client = connect(first, ADMIN, "/")) {
            String parked = client.queue("parked-" + durable, true, Map.of());
            String small = client.queue(
                    "small-" + durable,
                    durable,
                    Map.of(
                            "x-max-length-bytes",
                            11,
                            "x-overflow",
                            "reject-publish-dlx",
                            "x-dead-letter-exchange",
                            "",
                            "x-dead-letter-routing-key",
                            parked));
            for (int number = 10; number < 18; number++) client.publish("", parked, "" + number);

            assertThat(first.run("queue", "redrive", parked, "--to=" + small).out())
                    .contains("Moved 5 messages");

            assertThat(client.ready(small)).containsExactly("10", "11", "12", "13", "14");
            assertThat(client.ready(parked)).containsExactly("15", "16", "17");
            for (String queue : List.of(small, parked)) await(client.queues.delete(queue));
        }
    }

    @Test
    void importedDefinitionsRouteAndSurviveABackup(@TempDir Path folder) throws Exception {
        String file = Files.writeString(folder.resolve("definitions.json"), DEFINITIONS)
                .toString();
        var imported = first.run("queue", "import", file);
        imported.refused("3 parts left out");
        assertThat(imported.out())
                .contains("Imported 1 virtual host, 1 exchange, 1 queue and 1 binding.")
                .contains(
                        "x-random",
                        "queue events in shop",
                        "x-queue-mode",
                        "1 policy, 1 user",
                        "binding of exchange later");
        second.run("queue", "import", file).refused("3 parts left out");
        assertThat(second.run("exchange", "list", "--vhost=shop").succeeded().out())
                .containsPattern("orders +headers +durable");
        assertThat(second.run("exchange", "list").succeeded().out()).doesNotContain("orders");
        TestConnection shop = connect(second, ADMIN, "shop");
        await(shop.host.publish("orders", message("", "before", Map.of("size", 3))));
        await(shop.host.publish("orders", message("", "small", Map.of("size", 1))));
        try (TestConnection other = connect(second, ADMIN, "/")) {
            assertThat(other.publish("", "Orders:Large", "")).isEqualTo(Routed.UNROUTABLE);
            assertThat(other.publish("", "vhost:shop:Orders:Large", "")).isEqualTo(Routed.UNROUTABLE);
            assertFails(other.queues.purge("vhost:shop:Orders:Large"), ACCESS_REFUSED, "another virtual host");
        }
        String backup = folder.resolve("backup").toString();
        second.run("backup", backup).succeeded();

        assertThat(first.run("exchange", "vhost", "delete", "shop").succeeded().out())
                .contains("1 queue");
        assertThat(await(shop.closed)).contains("was deleted");
        shop.close();
        first.run("exchange", "list", "--vhost=shop").refused("no virtual host");
        first.run("restore", backup).succeeded();
        assertThat(second.run("policy", "list", "--vhost=shop").out()).contains("message-ttl=6000000");
        assertThat(await(second.client(ADMIN)
                                .service(ExchangeAdmin.class)
                                .listHosts(ListVirtualHostsRequest.getDefaultInstance()))
                        .getDescriptionsMap())
                .containsEntry(
                        "shop",
                        VirtualHostDescription.newBuilder()
                                .setText("the shop")
                                .addTags("eu")
                                .build());

        try (TestConnection restored = connect(second, ADMIN, "shop")) {
            await(restored.host.publish("orders", message("", "after", Map.of("size", 3))));
            assertThat(restored.ready("Orders:Large")).containsExactly("before", "after");
        }
    }

    /** An unfinished restore keeps the expired messages in their queues for the backup, so each restored queue has a dead letter at once. */
    @Test
    void aRestoredRingOfQueuesLosesNoDeadLetter(@TempDir Path folder) throws Exception {
        List<String> ring =
                IntStream.range(0, 8).mapToObj(number -> "ring-" + number).toList();
        String backup = folder.resolve("backup").toString();
        List<String> backUp = new ArrayList<>(List.of("backup", backup));
        Backups steps = first.client(ADMIN).service(Backups.class);
        String step = "other:" + RestoreSteps.BINDING_QUEUES;
        QueueMessage expiring = new QueueMessage(
                null,
                ByteString.copyFromUtf8("letter"),
                new MessageFields(Map.of(Property.TTL, 1L), Map.of(), Map.of()).toRecord());
        try (TestConnection client = connect(first, ADMIN, "/")) {
            await(steps.restoreSettings(
                    RestoreSettingsRequest.newBuilder().addAddSteps(step).build()));
            for (int index = 0; index < ring.size(); index++) {
                String queue = client.queue(
                        ring.get(index),
                        true,
                        Map.of(
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                ring.get((index + 1) % ring.size())));
                await(client.queues.publish(queue, List.of(expiring)));
                backUp.add("--topic=" + queue);
            }
            first.run(backUp.toArray(String[]::new)).succeeded();
            for (String queue : ring) await(client.queues.delete(queue));
            await(steps.restoreSettings(
                    RestoreSettingsRequest.newBuilder().addRemoveSteps(step).build()));

            first.run("restore", backup).succeeded();

            for (String queue : ring)
                Eventually.holds(
                        "the letter has left " + queue,
                        AT_MOST,
                        () -> await(client.queues.describe(queue)).counts().deadLettersDue() == 0);
            for (String queue : ring)
                assertThat(await(client.queues.delete(queue)))
                        .as("messages in " + queue)
                        .isOne();
        }
    }

    @Test
    void anExchangeAndATopicAreBoundInBothDirectionsWithoutAnEcho() {
        first.run("topic", "create", "clicks").succeeded();
        first.runWith("too early\n", "produce", "clicks").succeeded();
        first.run("exchange", "create", "web", "--type=topic").succeeded();
        second.run("exchange", "create", "web").refused("inequivalent arg 'type'");
        first.run("exchange", "bind", "web", "--to-topic=clicks", "--key=#").succeeded();
        second.run("exchange", "bind", "web", "--from-topic=clicks", "--key=page.view")
                .succeeded();
        first.run("exchange", "bind", "web", "--from-topic=clicks", "--key=page.view")
                .succeeded();
        try (TestConnection client = connect(second, ADMIN, "/")) {
            String queue = client.queue("", false, Map.of());
            client.bind("web", queue, "page.*");

            client.publish("web", "page.open", "from the exchange");
            first.runWith("from the topic\n", "produce", "clicks").succeeded();

            Eventually.holds("the record is forwarded", AT_MOST, () -> client.ready(queue)
                    .contains("from the topic"));
            assertThat(client.ready(queue)).containsExactly("from the exchange", "from the topic");
        }
        assertThat(first.run("consume", "clicks", "--format=%v\\n")
                        .succeeded()
                        .out()
                        .lines())
                .containsExactly("too early", "from the exchange", "from the topic");
        assertThat(first.run("exchange", "bindings").succeeded().out())
                .containsPattern("topic clicks +exchange web +page.view");
        first.run("exchange", "delete", "web", "--if-unused").refused("has bindings");
        first.run("exchange", "delete", "web").succeeded();
        Eventually.holds(
                "the binding's group is deleted",
                AT_MOST,
                () -> !first.run("group", "list").succeeded().out().contains("exchange:"));
        first.run("topic", "delete", "clicks").succeeded();
    }

    @Test
    void aclsNameAnExchangeAsATopic() {
        first.run("exchange", "create", "payroll", "--type=fanout").succeeded();
        first.run("acl", "allow", "clerk", "create,read", "--topic=amq.gen-*").succeeded();
        first.run("acl", "allow", "clerk", "create", "--topic=mine").succeeded();
        try (TestConnection clerk = connect(first, "clerk", "/")) {
            String queue = clerk.queue("", false, Map.of());
            assertFails(
                    clerk.exchanges.bind(Binding.toQueue("payroll", queue, "")),
                    ACCESS_REFUSED,
                    "READ on topic payroll");
            assertFails(
                    clerk.host.publish("payroll", message("", "", Map.of())), ACCESS_REFUSED, "WRITE on topic payroll");
            assertFails(clerk.host.publish("", message(queue, "", Map.of())), ACCESS_REFUSED, "WRITE");
            assertFails(clerk.exchanges.delete("payroll"), ACCESS_REFUSED, "DELETE");
            assertFails(
                    clerk.exchanges.declare(Exchange.durable("other", ExchangeType.FANOUT)), ACCESS_REFUSED, "CREATE");
            FieldTable toPayroll = FieldTable.of(Map.of(Exchange.ALTERNATE, "payroll"));
            assertFails(
                    clerk.exchanges.declare(new Exchange("mine", ExchangeType.FANOUT, true, false, false, toPayroll)),
                    ACCESS_REFUSED,
                    "WRITE on topic payroll");
            assertFails(
                    clerk.queues.declare(
                            "",
                            QueueArguments.options(false, true, false, Map.of("x-dead-letter-exchange", "payroll"))),
                    ACCESS_REFUSED,
                    "WRITE on topic payroll");
            assertThat(await(clerk.exchanges.list())).isEmpty();

            first.run("acl", "allow", "clerk", "read,write", "--topic=payroll").succeeded();
            clerk.bind("payroll", queue, "");
            assertThat(clerk.publish("payroll", "", "paid")).isEqualTo(Routed.STORED);
        }
    }

    @Test
    void connectionsOfAllNodesAreListedAndBlockedWhereTheDiskIsFull() throws Exception {
        try (TestConnection here = connect(first, "one", "/");
                TestConnection there = connect(second, "two", "/")) {
            assertThat(await(there.blocked)).isEqualTo("low on disk");

            assertThat(here.blocked).isNotDone();
            AtomicReference<String> listed = new AtomicReference<>("");
            Eventually.holds("the second node answers in time", AT_MOST, () -> {
                listed.set(first.run("exchange", "connections").succeeded().out());
                return listed.get().contains("User:two");
            });
            assertThat(listed.get())
                    .containsPattern("1 .* User:one .* running")
                    .containsPattern("2 .* User:two .* blocked");
            HttpRequest metrics = HttpRequest.newBuilder(URI.create("http://" + second.server() + "/metrics"))
                    .version(HttpClient.Version.HTTP_1_1)
                    .build();
            Eventually.holds("the metrics count the connection", AT_MOST, () -> HttpClient.newHttpClient()
                    .send(metrics, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .contains("akkord_exchange_connections{protocol=\"test\"}"));
        }
    }

    private static TestConnection connect(EmbeddedNode node, String user, String host) {
        return new TestConnection(node.client(user), host);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .copy()
                .orTimeout(AT_MOST.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
