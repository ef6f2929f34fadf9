package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static akkord.system.amqp.Rabbit.refusal;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.system.Akkord.Outcome;
import akkord.system.amqp.Rabbit;
import akkord.system.security.SecuredSettings;
import akkord.system.stomp.StompClient;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private static final String PASSWORD = "one-password-for-all";
    private static final int AMQP_PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();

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
                "-Dakkord.stomp.refuse-unknown-hosts=true",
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
                login(ADMIN).entrySet().stream().map(Object::toString).collect(Collectors.joining("\n")));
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
        return new ClusterContents(node.kafkaServer(), login(user));
    }

    private static Map<String, String> login(String user) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, PASSWORD));
    }
}
