package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static akkord.system.amqp.Rabbit.refusal;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.protocol.grpc.v1.QueueStatistics;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.system.Akkord.Outcome;
import akkord.system.Tenant.Holding;
import akkord.system.amqp.Rabbit;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.security.SecuredSettings;
import akkord.system.stomp.StompClient;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and virtual hosts that share a node with logins and ACLs stay apart. */
@Tag("faults")
class TenantsTest {

    private static final String ADMIN = "admin";
    private static final String PASSWORD = Tenant.PASSWORD;
    private static final int AMQP_PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();
    private static final int MQTT_PORT = Ports.free();
    private static final int MANAGEMENT_PORT = Ports.free();
    private static final int SQL_PORT = Ports.free();

    @TempDir
    static Path folder;

    private static RunningNode node;
    private static ClusterContents asAdmin;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(folder.resolve("password"), PASSWORD);
        node = RunningNode.start(
                folder.resolve("node"),
                "--amqp-port=" + AMQP_PORT,
                "--stomp-port=" + STOMP_PORT,
                "--mqtt-port=" + MQTT_PORT,
                "--management-port=" + MANAGEMENT_PORT,
                "--sql-port=" + SQL_PORT,
                "-Dakkord.cluster.secret=" + SecuredSettings.CLUSTER_SECRET,
                "-Dakkord.security.first-user.name=" + ADMIN,
                "-Dakkord.security.first-user.password=" + PASSWORD,
                "-Dbroker.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "-Dbroker.super.users=User:" + ADMIN,
                "-Dbroker.listeners=SASL_PLAINTEXT://127.0.0.1:0",
                "-Dbroker.inter.broker.listener.name=SASL_PLAINTEXT",
                "-Dbroker.sasl.enabled.mechanisms=SCRAM-SHA-512");
        asAdmin = kafka(ADMIN);
        for (String host : List.of("shop", "shop-eu"))
            run(ADMIN, "exchange", "vhost", "create", host).succeeded();
    }

    @AfterAll
    static void stop() {
        if (asAdmin != null) asAdmin.close();
        if (node != null) node.close();
    }

    @Test
    void twoTenantsAreRefusedEveryOperationOfEveryDoorOnEachOthersQueuesAndStreams() throws Exception {
        try (Tenant ann = addTenant("ann", "bob");
                Tenant bob = addTenant("bob", "ann");
                Tenant admin = tenant(ADMIN)) {
            List<Holding> ofAnn = ann.createHoldings();
            List<Holding> ofBob = bob.createHoldings();
            List<Holding> all = Stream.concat(ofAnn.stream(), ofBob.stream()).toList();
            for (Holding each : all)
                Eventually.holds(each + " has its message", PATIENCE, () -> messages(admin, each) == 1);

            List<String> notRefused = new ArrayList<>(new Trespasses(bob, ann).tryAll(ofAnn));
            notRefused.addAll(new Trespasses(ann, bob).tryAll(ofBob));

            assertThat(notRefused).isEmpty();
            for (String relay : List.of("ann-relay", "bob-relay"))
                Eventually.holds(
                        relay + " has passed on its dead letters",
                        PATIENCE,
                        () -> messages(admin, new Holding("/", relay, Holding.Kind.DURABLE, false)) == 0);
            for (Holding each : all)
                assertThat(messages(admin, each)).as("%s", each).isEqualTo(1);
            for (Holding each : ofAnn)
                if (each.kind() != Holding.Kind.STREAM)
                    assertThat(describe(admin, each).getPolicy()).as("%s", each).isNotEqualTo("bob");
            try (StompClient returned = ann.stomp("/").subscribe("/topic/ann.news", "id:news", "durable:true")) {
                assertThat(returned.bodies(1)).containsExactly(ann.secret());
            }
            assertThat(ann.management("GET", "queues", ""))
                    .contains("jms.shared.|ann-live", "jms.durable.|ann-kept", "ann-orders");
        } finally {
            for (String policy : List.of("ann", "bob")) run(ADMIN, "policy", "delete", policy);
        }
    }

    /** The tenant has all rights in its own virtual host, and shares {@code /} with the documented rights for subscriptions and replies. */
    private static Tenant addTenant(String name, String neighbour) throws Exception {
        Tenant tenant = addAccount(name, "policymaker", name + "-host", "/");
        for (String topics : List.of("vhost:" + name + "-host:*", "stomp.durable.*", "jms.*", "amq.gen-*", "mqtt-*"))
            run(ADMIN, "acl", "allow", name, "all", "--topic=" + topics).succeeded();
        run(ADMIN, "space", "rule", "deny", neighbour + "/#", "--for-user=" + name)
                .succeeded();
        return tenant;
    }

    private static QueueSummary describe(Tenant caller, Holding queue) throws Exception {
        return caller.grpc()
                .call(
                        QueueAdminMethods.MEASURE,
                        MeasureQueuesRequest.newBuilder()
                                .addNames(queue.inCluster())
                                .build())
                .getQueues(0);
    }

    /** -1 if the queue is missing. */
    private static long messages(Tenant caller, Holding holding) throws Exception {
        if (holding.kind() == Holding.Kind.STREAM)
            return asAdmin.values(holding.topic()).size();
        QueueSummary queue = describe(caller, holding);
        QueueStatistics counts = queue.getStatistics();
        return queue.hasError()
                ? -1
                : counts.getReady() + counts.getHeld() + counts.getDelayed() + counts.getDeadLettersDue();
    }

    @Test
    void aSubscriptionWithoutAnOwnerIsClosedUntilItsSubscriberReturns() throws Exception {
        String queue = "stomp.durable.s|ledger.entries";
        run(ADMIN, "queue", "create", queue).succeeded();
        run(ADMIN, "exchange", "bind", "amq.topic", "--to-queue=" + queue, "--key=ledger.entries")
                .succeeded();
        for (String user : List.of("auditor", "deputy", "stranger")) addUser(user, "all", "stomp.durable.*");
        for (String user : List.of("auditor", "deputy"))
            run(ADMIN, "space", "rule", "allow", "ledger/#", "--for-user=" + user)
                    .succeeded();
        String[] subscription = {"destination:/topic/ledger.entries", "id:s", "durable:true"};
        try (Tenant admin = tenant(ADMIN);
                Tenant stranger = tenant("stranger");
                StompClient unsubscriber = stranger.stomp("/");
                StompClient auditor = tenant("auditor").stomp("/");
                StompClient deputy = tenant("deputy").stomp("/")) {
            admin.send("/", "amq.topic", "ledger.entries");
            assertThat(refusal(stranger.amqp("/"), channel -> channel.basicGet(queue, true)))
                    .startsWith("403");
            assertThat(unsubscriber.request("UNSUBSCRIBE", "", subscription).header("code"))
                    .isEqualTo("PERMISSION_DENIED");

            assertThat(auditor.call("SUBSCRIBE", subscription).bodies(1)).containsExactly(admin.secret());

            assertThat(deputy.request("SUBSCRIBE", "", subscription).header("message"))
                    .contains("another user's");
        }
        run(ADMIN, "acl", "allow", "deputy", "read,create", "--topic=" + QueueName.topic(queue))
                .succeeded();
        tenant("deputy").stomp("/").call("SUBSCRIBE", subscription).close();
    }

    @Test
    void aDurableSubscriptionToATopicIsItsSubscribersUntilItIsDeleted() throws Exception {
        asAdmin.create("bulletins", 1, Map.of());
        for (String user : List.of("first", "second")) {
            addUser(user, "read", "bulletins");
            run(ADMIN, "acl", "allow", user, "all", "--group=subscription:*").succeeded();
        }
        String[] subscription = {"destination:/log/bulletins", "id:s", "durable:true"};
        try (StompClient first = tenant("first").stomp("/").call("SUBSCRIBE", subscription);
                StompClient early = tenant("second").stomp("/");
                StompClient late = tenant("second").stomp("/")) {
            assertThat(early.request("SUBSCRIBE", "", subscription).header("code"))
                    .isEqualTo("PERMISSION_DENIED");
            run("second", "group", "delete", "subscription:s:/log/bulletins").refused("not authorized");

            first.call("UNSUBSCRIBE", subscription);

            late.call("SUBSCRIBE", subscription);
        }
    }

    @Test
    void permissionsCoverTheStreamsOfTheirVirtualHostAndNoPlainTopic() throws Exception {
        asAdmin.create("payroll", 1, Map.of());
        try (Tenant user = addAccount("streamer", "", "river", "/")) {
            for (String host : List.of("river", "/")) {
                Channel channel = user.amqp(host).createChannel();
                declareStream(channel, "levels");
                channel.queueBind("levels", "amq.direct", "level");
                user.send(host, "", "levels");
                user.send(host, "amq.direct", "level");
                assertThat(readStream(channel, "levels").bodies(2)).containsOnly(user.secret());
                String topic = QueueName.topic(QueueName.in(host, "levels"));
                assertThat(user.kafka().values(topic)).hasSize(2);
                try (KafkaProducer<String, String> idempotent = user.kafka().producer()) {
                    idempotent.send(new ProducerRecord<>(topic, "third")).get();
                }
                assertThat(run("streamer", "sql", "SELECT count(*) FROM \"" + topic + "\"")
                                .succeeded()
                                .out())
                        .contains("3");
                run("streamer", "topic", "delete", topic).succeeded();
            }
            assertThat(run("streamer", "sql", "SELECT count(*) FROM payroll").err())
                    .contains("READ on topic payroll");
            assertThat(refusal(user.amqp("/"), channel -> declareStream(channel, "payroll")))
                    .startsWith("403");
            run(ADMIN, "acl", "allow", "clerk", "write,create", "--topic=ledger-*")
                    .succeeded();
            assertThat(refusal(user.amqp("/"), channel -> declareStream(channel, "ledger-next-year")))
                    .startsWith("403");
            assertThat(refusal(user.amqp("/"), channel -> readStream(channel, "payroll")))
                    .matches("40[34].*");
            assertThat(refusal(user.amqp("/"), channel -> declareStream(channel, QueueName.topic("vhost:river:next"))))
                    .startsWith("403");
        }
    }

    @Test
    void aVirtualHostThatIsCreatedAgainHasNoStreamsOfTheFormerOne() throws Exception {
        for (String host : List.of("inn", "inn-eu"))
            run(ADMIN, "exchange", "vhost", "create", host).succeeded();
        // Release 0.4.0 stored a stream as a plain topic of this name, without a setting.
        List<String> old = Stream.of("vhost:inn:eu-guests", "vhost:inn-eu:guests", "vhost:inn-eu:guests:vip")
                .map(QueueName::topic)
                .toList();
        for (String topic : old) asAdmin.create(topic, 1, Map.of());
        try (Connection inn = amqp(ADMIN, "inn")) {
            declareStream(inn.createChannel(), "rooms: all");
        }

        run(ADMIN, "exchange", "vhost", "delete", "inn").refused(old.get(2), "may be a stream");
        run(ADMIN, "topic", "alter", old.get(2), "--config=akkord.stream=vhost:inn-eu:guests:vip")
                .succeeded();
        run(ADMIN, "exchange", "vhost", "delete", "inn").succeeded();

        assertThat(asAdmin.admin.listTopics().names().get())
                .filteredOn(topic -> topic.startsWith("vhost-inn-"))
                .containsExactlyInAnyOrder(old.get(1), old.get(2));
        asAdmin.create(old.get(0), 1, Map.of());
        run(ADMIN, "exchange", "vhost", "create", "inn").refused("former virtual host");
        run(ADMIN, "exchange", "vhost", "delete", "inn").succeeded();
        run(ADMIN, "exchange", "vhost", "create", "inn").succeeded();
    }

    @Test
    void noWayOfNamingADeadLetterOrAlternateExchangeSkipsTheRulesOfTheSpace() throws Exception {
        try (Tenant user = addAccount("maker", "policymaker", "/")) {
            run(ADMIN, "acl", "allow", "maker", "all", "--topic=maker-*").succeeded();
            run(ADMIN, "acl", "allow", "maker", "write", "--topic=amq.topic").succeeded();
            run(ADMIN, "space", "rule", "deny", "plant/#", "--for-user=maker").succeeded();
            for (String key : List.of("dead-letter-exchange", "alternate-exchange"))
                assertThat(user.management(
                                "PUT",
                                "policies/%2F/in",
                                "{'pattern': '^maker-', 'definition': {'" + key + "': 'amq.topic'}}"))
                        .contains("a rule denies publishing");
            run("maker", "policy", "set", "out", "^amq.topic$", "alternate-exchange=maker-tap")
                    .refused("a rule denies subscribing");
            run("maker", "queue", "create", "maker-jobs", "--dead-letter-exchange=amq.topic")
                    .refused("a rule denies publishing");
            run("maker", "queue", "create", "maker-jobs").succeeded();
            run("maker", "queue", "alter", "maker-jobs", "--dead-letter-exchange=amq.topic")
                    .refused("a rule denies publishing");
            QueueConfig bySettings = new QueueConfig(
                    "maker-topic",
                    QueueOptions.builder().deadLetterExchange("amq.topic").build());
            assertThatThrownBy(() -> user.kafka().create("maker-topic", 1, bySettings.topicConfig()))
                    .hasMessageContaining("not authorized");

            run("maker", "policy", "set", "own", "^maker-", "dead-letter-exchange=amq.fanout")
                    .succeeded();
        }
    }

    @Test
    void anImportedTopicPermissionAllowsOnlyItsRoutingKeys() throws Exception {
        String definitions = """
                {'users': [{'name': 'meter7', 'password': '%s', 'tags': []}],
                 'permissions': [{'user': 'meter7', 'vhost': '/', 'configure': '.*', 'write': '.*', 'read': '.*'}],
                 'topic_permissions': [{'user': 'meter7', 'vhost': '/', 'exchange': 'amq.topic', 'write': 'KEYS', 'read': 'KEYS'}]}
                """.formatted(PASSWORD).replace("KEYS", "^meters\\\\.{username}\\\\.");
        Path file = Files.writeString(folder.resolve("definitions.json"), definitions.replace('\'', '"'));
        assertThat(run(ADMIN, "queue", "import", file.toString()).succeeded().out())
                .contains("2 rules");
        assertThat(tenant(ADMIN).management("POST", "definitions", definitions)).startsWith("20");

        try (Tenant meter = tenant("meter7");
                MqttSocket mqtt = meter.mqtt().connect(meter.mqttLogin("meter7"))) {
            Channel channel = meter.amqp("/").createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", "meters.meter7.#");
            meter.send("/", "amq.topic", "meters.meter7.power");
            assertThat(Rabbit.drain(channel, queue)).containsExactly(meter.secret());

            assertThat(refusal(meter.amqp("/"), other -> other.queueBind(queue, "amq.topic", "meters.#")))
                    .startsWith("403");
            assertThatThrownBy(() -> meter.send("/", "amq.topic", "meters.meter8.power"))
                    .hasStackTraceContaining("403");
            assertThat(mqtt.trySubscribe("#", 1, Bytes.of()).reason()).contains("not authorized");
            assertThat(mqtt.tryPublish("meters/meter8/power", "0", Bytes.of()).reason())
                    .contains("not authorized");
        }
    }

    @Test
    void aChangedTopicPermissionOrDeletedPermissionsTakeTheImportedRulesAway() throws Exception {
        String definitions = """
                {'users': [{'name': 'moved', 'password': '%s', 'tags': []}],
                 'permissions': [{'user': 'moved', 'vhost': '/', 'configure': '.*', 'write': '.*', 'read': '.*'}],
                 'topic_permissions': [{'user': 'moved', 'vhost': '/', 'exchange': 'amq.topic', 'write': '^KEY$', 'read': '^$'}]}
                """.formatted(PASSWORD);
        Path file = Files.writeString(
                folder.resolve("moved.json"),
                definitions.replace("KEY", "third").replace('\'', '"'));
        run(ADMIN, "space", "rule", "deny", "denied", "--for-user=moved").succeeded();
        try (Tenant admin = tenant(ADMIN)) {
            for (String key : List.of("first", "second"))
                assertThat(admin.management("POST", "definitions", definitions.replace("KEY", key)))
                        .startsWith("204");
            assertThat(rulesOf("moved")).contains("second", "denied").doesNotContain("first");

            run(ADMIN, "queue", "import", file.toString()).succeeded();
            assertThat(rulesOf("moved")).contains("third", "denied").doesNotContain("second");

            assertThat(admin.management("DELETE", "permissions/%2F/moved", "")).startsWith("204");
            assertThat(rulesOf("moved")).contains("denied").doesNotContain("third");
        }
    }

    private static String rulesOf(String user) {
        return run(ADMIN, "space", "rule", "list")
                .succeeded()
                .out()
                .lines()
                .filter(line -> line.contains(user))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void anImportWithARefusedUserNameImportsNothing() throws Exception {
        String definitions = """
                {'queues': [{'name': 'not-imported', 'vhost': '/', 'durable': true}],
                 'users': [{'name': 'svc:orders', 'password': 'secret', 'tags': []}]}
                """;
        try (Tenant admin = tenant(ADMIN)) {
            assertThat(admin.management("POST", "definitions", definitions))
                    .startsWith("400")
                    .contains("nothing was imported", "colon");
            assertThat(admin.management("GET", "queues/%2F/not-imported", "")).startsWith("404");
        }
    }

    private static void declareStream(Channel channel, String stream) throws IOException {
        channel.queueDeclare(stream, true, false, false, Map.of("x-queue-type", "stream"));
    }

    private static Rabbit.Inbox readStream(Channel channel, String stream) throws IOException {
        BlockingQueue<Delivery> messages = new LinkedBlockingQueue<>();
        channel.basicQos(10);
        String tag = channel.basicConsume(
                stream, false, Map.of("x-stream-offset", "first"), (own, message) -> messages.add(message), own -> {});
        return new Rabbit.Inbox(tag, messages, new CompletableFuture<>());
    }

    @Test
    void aServerNamedQueueIsItsOwnersAndOthersMayOnlyReplyToIt() throws Exception {
        addUser("owner", "create,read", "amq.gen-*");
        addUser("neighbour", "create,read", "amq.gen-*");
        addUser("replier", "write", "amq.gen-*");
        try (Connection owner = amqp("owner", "/");
                Connection ownerAgain = amqp("owner", "/");
                Connection neighbour = amqp("neighbour", "/");
                Connection replier = amqp("replier", "/")) {
            for (boolean durable : List.of(false, true)) {
                String queue = owner.createChannel()
                        .queueDeclare("", durable, false, false, null)
                        .getQueue();

                assertThat(run("neighbour", "queue", "list", "--names")
                                .succeeded()
                                .out())
                        .doesNotContain(queue);
                assertThat(refusal(neighbour, channel -> Rabbit.consume(channel, queue, true)))
                        .startsWith("403");
                assertThat(refusal(neighbour, channel -> channel.queuePurge(queue)))
                        .startsWith("403");

                assertThat(run("owner", "queue", "list", "--names").succeeded().out())
                        .contains(queue);
                Rabbit.send(replier.createChannel(), "", queue, "reply");
                assertThat(Rabbit.consume(ownerAgain.createChannel(), queue, true)
                                .bodies(1))
                        .containsExactly("reply");
            }
        }
    }

    @Test
    void aServerNamedQueueIsMissingInOtherVirtualHosts() throws Exception {
        try (Connection shop = amqp(ADMIN, "shop");
                Connection other = amqp(ADMIN, "/")) {
            String queue = shop.createChannel()
                    .queueDeclare("", false, false, false, null)
                    .getQueue();

            assertThat(refusal(other, channel -> Rabbit.consume(channel, queue, true)))
                    .startsWith("404");
            assertThat(refusal(other, channel -> channel.queueBind(queue, "amq.fanout", "")))
                    .startsWith("404");
            assertThat(refusal(shop, channel -> Rabbit.consume(channel, queue, true)))
                    .isEqualTo("no refusal");
        }
    }

    @Test
    void thePrefixOfAVirtualHostDoesNotCoverOneWithALongerName() throws Exception {
        addUser("seller", "all", "vhost-shop-*");
        addUser("european", "all", "vhost:shop-eu:*");
        try (Connection european = amqp("european", "shop-eu");
                Connection europeanInShop = amqp("european", "shop");
                Connection seller = amqp("seller", "shop");
                Connection sellerInEurope = amqp("seller", "shop-eu");
                ClusterContents sellerByKafka = kafka("seller");
                ClusterContents europeanByKafka = kafka("european")) {
            assertThat(refusal(european, channel -> declare(channel, "orders"))).isEqualTo("no refusal");
            assertThat(refusal(seller, channel -> declare(channel, "eu-sales"))).isEqualTo("no refusal");

            assertThat(refusal(sellerInEurope, channel -> channel.basicGet("orders", true)))
                    .startsWith("403");
            assertThat(refusal(sellerInEurope, channel -> channel.exchangeDeclare("x", "fanout")))
                    .startsWith("403");
            assertThat(refusal(europeanInShop, channel -> channel.basicGet("eu-sales", true)))
                    .startsWith("403");
            run("seller", "queue", "purge", "vhost:shop-eu:orders").refused("not authorized");
            List<String> topics =
                    List.copyOf(europeanByKafka.admin.listTopics().names().get());
            assertThat(topics).singleElement().asString().startsWith("vhost-shop-eu-orders-");
            assertThatThrownBy(sellerByKafka.admin.describeTopics(topics).allTopicNames()::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void stompUsesTheVirtualHostThatConnectNames() throws Exception {
        try (StompClient shop = stomp("shop").subscribe("/topic/prices");
                StompClient other = stomp("/");
                StompClient lost = StompClient.open(STOMP_PORT);
                Connection byAmqp = amqp(ADMIN, "shop")) {
            other.send("/topic/prices", "in /");
            shop.send("/topic/prices", "in shop").send("/queue/baskets", "full");

            assertThat(shop.bodies(1)).containsExactly("in shop");
            assertThat(Rabbit.consume(byAmqp.createChannel(), "baskets", true).bodies(1))
                    .containsExactly("full");
            assertThat(other.request("SEND", "", "destination:/amq/queue/baskets")
                            .header("code"))
                    .isEqualTo("NOT_FOUND");
            assertThat(lost.tryConnect("host:staging", "login:" + ADMIN, "passcode:" + PASSWORD)
                            .header("message"))
                    .contains("no virtual host");
            for (String ownName : List.of("localhost", "127.0.0.1", "broker.default.svc"))
                stomp(ownName).close();

            shop.call("BEGIN", "transaction:t")
                    .send("/queue/tills", "committed", "transaction:t")
                    .call("COMMIT", "transaction:t");
            assertThat(Rabbit.drain(byAmqp.createChannel(), "tills")).containsExactly("committed");
        }
    }

    @Test
    void noDoorLetsAClientGiveAMessageAnotherUsersId() throws Exception {
        run(ADMIN, "queue", "create", "signed").succeeded();
        asAdmin.create("unsigned", 1, Map.of());
        run(ADMIN, "exchange", "create", "relay", "--type=fanout").succeeded();
        run(ADMIN, "exchange", "bind", "relay", "--to-queue=signed").succeeded();
        run(ADMIN, "exchange", "bind", "relay", "--from-topic=unsigned").succeeded();
        try (Connection connection = amqp(ADMIN, "/");
                KafkaProducer<String, String> producer = asAdmin.producer("compression.type", "gzip")) {
            for (String destination : List.of("/queue/signed", "/exchange/relay", "/topic/any", "/log/signed"))
                try (StompClient client = stomp("/")) {
                    assertThat(client.request("SEND", "", "destination:" + destination, "user-id:boss")
                                    .header("message"))
                            .as(destination)
                            .contains("user-id");
                }
            run(ADMIN, "forged\n".getBytes(UTF_8), "produce", "signed", "--header=user-id=boss")
                    .refused("user-id");
            assertThatThrownBy(producer.send(from("boss", "signed"))::get)
                    .hasCauseInstanceOf(InvalidRecordException.class);

            Rabbit.Inbox inbox = Rabbit.consume(connection.createChannel(), "signed", true);
            producer.send(from(ADMIN, "signed")).get();
            assertThat(inbox.next().getProperties().getUserId()).isEqualTo(ADMIN);
            producer.send(from("boss", "unsigned")).get();
            AMQP.BasicProperties forwarded = inbox.next().getProperties();
            assertThat(forwarded.getUserId()).isNull();
            assertThat(forwarded.getHeaders().get("user-id")).hasToString("boss");
        }
    }

    @Test
    void aRemovedUserLosesItsKafkaConnectionsAndLiveQueries() throws Exception {
        addUser("leaver", "all", "leaver_*");
        asAdmin.create("leaver_in", 1, Map.of());
        try (ClusterContents leaver = kafka("leaver");
                KafkaProducer<String, String> producer = leaver.producer()) {
            producer.send(new ProducerRecord<>("leaver_in", "{\"n\":1}")).get();
            run("leaver", "sql", "CREATE LIVE QUERY leaver_out AS SELECT n FROM leaver_in")
                    .succeeded();
            Eventually.holds(
                    "the query runs",
                    PATIENCE,
                    () -> asAdmin.values("leaver_out").size() == 1);
            leaver.admin.listTopics().names().get();

            run(ADMIN, "user", "remove", "leaver").succeeded();

            assertThatThrownBy(leaver.admin.listTopics().names()::get)
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
            producer.close(Duration.ZERO);
        }
        run(ADMIN, "{\"n\":2}".getBytes(UTF_8), "produce", "leaver_in").succeeded();
        Eventually.holds("the query has stopped", PATIENCE, () -> run(ADMIN, "sql", "DESCRIBE LIVE QUERY leaver_out")
                .out()
                .contains("was removed"));
        assertThat(asAdmin.values("leaver_out")).hasSize(1);
        run(ADMIN, "sql", "DROP LIVE QUERY leaver_out").succeeded();
    }

    @Test
    void aRemovedUserLosesItsKafkaConnectionsAlsoIfItsNameIsGivenAwayAtOnce() throws Exception {
        SecuredSettings.addUser(asAdmin.admin, "replaced", PASSWORD);
        try (ClusterContents former = kafka("replaced");
                Tenant admin = tenant(ADMIN)) {
            former.admin.listTopics().names().get();

            assertThat(admin.management("DELETE", "users/replaced", "")).startsWith("204");
            assertThat(admin.management("PUT", "users/replaced", "{'password': 'another', 'tags': ''}"))
                    .startsWith("201");

            assertThatThrownBy(former.admin.listTopics().names()::get)
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    @Test
    void recordsThatAreSentToBeRoutedCountAgainstTheByteQuota() throws Exception {
        addUser("router", "all", "routed");
        asAdmin.create("routed", 1, Map.of());
        run(ADMIN, "quota", "set", "--for-user=router", "producer_byte_rate=100")
                .succeeded();
        NewRecord large = NewRecord.newBuilder()
                .setValue(ByteString.copyFrom(new byte[500_000]))
                .build();
        try (AkkordClient client = new AkkordClient(
                ServerAddress.parse(node.server()), PATIENCE, ClientSecurity.NONE.withPassword("router", PASSWORD))) {
            client.call(
                    BatchesMethods.LOCATE,
                    LocateTopicRequest.newBuilder()
                            .setTopic("routed")
                            .addRecords(large)
                            .build());

            ProduceRequest small = ProduceRequest.newBuilder()
                    .setTopic("routed")
                    .addRecords(NewRecord.getDefaultInstance())
                    .build();
            assertThatThrownBy(() -> client.call(ProducerMethods.PRODUCE, small))
                    .hasMessageContaining("producer_byte_rate");
        }
    }

    @Test
    void aMirrorsPasswordIsInNoFileOfItsCluster() throws Exception {
        run(ADMIN, "copied".getBytes(UTF_8), "produce", "mirrored").succeeded();
        Path login = Files.writeString(
                folder.resolve("source.properties"),
                Tenant.kafkaLogin(ADMIN).entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining("\n")));
        try (RunningNode target = RunningNode.start(
                        folder.resolve("target"), "-Dakkord.cluster.secret=" + SecuredSettings.CLUSTER_SECRET);
                ClusterContents copies = new ClusterContents(target.kafkaServer())) {
            target.run(
                            "mirror",
                            "create",
                            "copy",
                            "--from=" + node.kafkaServer(),
                            "--topics=mirrored",
                            "--client-properties=" + login)
                    .succeeded();
            Eventually.holds("the mirror has logged in", PATIENCE, () -> copies.values("mirrored")
                    .contains("copied"));

            target.stop();
            try (Stream<Path> files = Files.walk(target.data())) {
                assertThat(files.filter(Files::isRegularFile).map(TenantsTest::contents))
                        .anyMatch(text -> text.contains(node.kafkaServer()))
                        .noneMatch(text -> text.contains(PASSWORD));
            }
        }
    }

    private static String contents(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static ProducerRecord<String, String> from(String user, String topic) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, "signed");
        record.headers().add("user-id", user.getBytes(UTF_8));
        return record;
    }

    private static void declare(Channel channel, String queue) throws IOException {
        channel.queueDeclare(queue, true, false, false, null);
    }

    private static void addUser(String user, String operations, String topics) throws Exception {
        SecuredSettings.addUser(asAdmin.admin, user, PASSWORD);
        run(ADMIN, "acl", "allow", user, operations, "--topic=" + topics).succeeded();
    }

    private static Outcome run(String user, String... arguments) {
        return run(user, new byte[0], arguments);
    }

    private static Outcome run(String user, byte[] input, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--user=" + user, "--password-file=" + folder.resolve("password")));
        return node.run(input, all.toArray(String[]::new));
    }

    private static Connection amqp(String user, String host) throws Exception {
        ConnectionFactory factory = Rabbit.factory(AMQP_PORT);
        factory.setUsername(user);
        factory.setPassword(PASSWORD);
        factory.setVirtualHost(host);
        return factory.newConnection();
    }

    private static StompClient stomp(String host) {
        return StompClient.open(STOMP_PORT).connect("host:" + host, "login:" + ADMIN, "passcode:" + PASSWORD);
    }

    private static ClusterContents kafka(String user) {
        return new ClusterContents(node.kafkaServer(), Tenant.kafkaLogin(user));
    }

    private static Tenant tenant(String name) {
        return new Tenant(name, new Tenant.Doors(node, AMQP_PORT, STOMP_PORT, MQTT_PORT, MANAGEMENT_PORT, SQL_PORT));
    }

    /** Adds a user with the permissions {@code .*} in the virtual hosts, which it creates. */
    private static Tenant addAccount(String name, String tags, String... hosts) throws Exception {
        Tenant admin = tenant(ADMIN);
        assertThat(admin.management("PUT", "users/" + name, "{'password': '" + PASSWORD + "', 'tags': '" + tags + "'}"))
                .startsWith("201");
        for (String host : hosts) {
            run(ADMIN, "exchange", "vhost", "create", host).succeeded();
            assertThat(admin.management(
                            "PUT",
                            "permissions/" + Tenant.escaped(host) + "/" + name,
                            "{'configure': '.*', 'write': '.*', 'read': '.*'}"))
                    .startsWith("201");
        }
        return tenant(name);
    }
}
