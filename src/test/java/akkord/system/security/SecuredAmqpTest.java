package akkord.system.security;

import static akkord.system.amqp.Rabbit.WITHIN;
import static akkord.system.amqp.Rabbit.consume;
import static akkord.system.amqp.Rabbit.refusal;
import static akkord.system.amqp.Rabbit.send;
import static akkord.system.security.SecuredSettings.ADMIN;
import static akkord.system.security.SecuredSettings.ADMIN_PASSWORD;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.impl.AMQChannel;
import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.LongStringHelper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** AMQP 0-9-1 at a node with TLS, logins and ACLs. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp")
class SecuredAmqpTest {

    private static final int PORT = Ports.free();
    private static final int CERTIFICATE_PORT = Ports.free();
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private static SecuredSettings settings;
    private static RunningNode node;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        settings = new SecuredSettings(folder);
        node = RunningNode.start(
                folder.resolve("node"),
                settings.option(
                        AUTHORIZER,
                        "listener.security.protocol.map=MAIN:SASL_SSL,MUTUAL:SSL",
                        "listener.name.mutual.ssl.client.auth=required",
                        "super.users=User:CN=owner,O=Tests;User:" + ADMIN),
                "--amqp-listeners=MAIN://127.0.0.1:" + PORT + ",MUTUAL://127.0.0.1:" + CERTIFICATE_PORT);
        admin = Admin.create(settings.admin(node.kafkaServer()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void aClientNeedsAPasswordOrAToken() throws Exception {
        assertThatThrownBy(() -> connect("guest", "guest")).isInstanceOf(AuthenticationFailureException.class);
        assertThatThrownBy(() -> connect("", "no-token")).isInstanceOf(AuthenticationFailureException.class);
        try (Connection byToken = connect("", settings.issuer().token(ADMIN))) {
            assertThat(refusal(byToken, channel -> publishAs(channel, ADMIN))).isEqualTo("no refusal");
            assertThat(refusal(byToken, channel -> publishAs(channel, "another")))
                    .startsWith("406");
        }
    }

    @Test
    void aNewSecretOfTheSameUserKeepsTheConnectionAlive() throws Exception {
        SecuredSettings.addUser(admin, "renewing", "old");
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "renewed", PatternType.LITERAL),
                        new AccessControlEntry("User:renewing", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                .all()
                .get();
        try (Connection connection = connect("renewing", "old")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("renewed", true, false, false, null);
            SecuredSettings.addUser(admin, "renewing", "new");
            updateSecret(connection, "new");
            send(channel, "", "renewed", "after");
            assertThat(consume(channel, "renewed", true).bodies(1)).containsExactly("after");
        }
        Connection byToken = connect("", settings.issuer().token(ADMIN));
        updateSecret(byToken, settings.issuer().token(ADMIN));
        assertThat(refusal(
                        byToken,
                        channel -> updateSecret(byToken, settings.issuer().token("renewing"))))
                .startsWith("530")
                .contains("another user");
        Connection wrong = connect("renewing", "new");
        assertThat(refusal(wrong, channel -> updateSecret(wrong, "old"))).startsWith("530");
    }

    /** The client has no method for this but its service that refreshes tokens, which uses channel 0 in the same way. */
    private static void updateSecret(Connection connection, String secret) throws Exception {
        var field = AMQConnection.class.getDeclaredField("_channel0");
        field.setAccessible(true);
        ((AMQChannel) field.get(connection))
                .rpc(new AMQImpl.Connection.UpdateSecret(LongStringHelper.asLongString(secret), "test"));
    }

    @Test
    void aUserWithoutRightsIsRefusedEveryMethodThatNamesAQueueOrAnExchange() throws Exception {
        SecuredSettings.addUser(admin, "nobody", "secret");
        Map<String, Rabbit.Step> methods = new LinkedHashMap<>();
        for (String name : List.of("payroll", "missing")) {
            methods.put("exchange.declare " + name, channel -> channel.exchangeDeclare(name, "fanout", true));
            methods.put("exchange.declare passive " + name, channel -> channel.exchangeDeclarePassive(name));
            methods.put("exchange.delete " + name, channel -> channel.exchangeDelete(name));
            methods.put("exchange.bind " + name, channel -> channel.exchangeBind("amq.fanout", name, ""));
            methods.put("exchange.unbind " + name, channel -> channel.exchangeUnbind("amq.fanout", name, ""));
            methods.put("queue.declare " + name, channel -> channel.queueDeclare(name, true, false, false, null));
            methods.put("queue.declare passive " + name, channel -> channel.queueDeclarePassive(name));
            methods.put("queue.bind " + name, channel -> channel.queueBind(name, name, ""));
            methods.put("queue.unbind " + name, channel -> channel.queueUnbind(name, name, ""));
            methods.put("queue.purge " + name, channel -> channel.queuePurge(name));
            methods.put("queue.delete " + name, channel -> channel.queueDelete(name));
            methods.put("basic.consume " + name, channel -> consume(channel, name, true));
            methods.put("basic.get " + name, channel -> channel.basicGet(name, true));
            methods.put("basic.publish to the exchange " + name, channel -> send(channel, name, "", "forged"));
            methods.put("basic.publish to the queue " + name, channel -> send(channel, "", name, "forged"));
            methods.put("tx.commit " + name, channel -> {
                channel.txSelect();
                send(channel, "", name, "forged");
                channel.txCommit();
            });
        }
        methods.put("queue.declare without a name", Channel::queueDeclare);
        methods.put("direct reply-to", channel -> consume(channel, "amq.rabbitmq.reply-to", true));

        try (Connection owner = connect(ADMIN, ADMIN_PASSWORD);
                Connection nobody = connect("nobody", "secret")) {
            Channel channel = owner.createChannel();
            channel.exchangeDeclare("payroll", "fanout", true);
            channel.queueDeclare("payroll", true, false, false, null);
            channel.queueBind("payroll", "payroll", "");
            send(channel, "payroll", "", "secret");
            channel.basicQos(0);

            for (Map.Entry<String, Rabbit.Step> method : methods.entrySet())
                assertThat(refusal(nobody, method.getValue()))
                        .as(method.getKey())
                        .startsWith("403");

            assertThat(Rabbit.drain(channel, "payroll")).containsExactly("secret");
        }
    }

    @Test
    void aReaderCannotPublishByCcAndLosesItsChannelWithItsRight() throws Exception {
        SecuredSettings.addUser(admin, "reader", "secret");
        AclBinding read = allow("news", AclOperation.READ);
        admin.createAcls(List.of(read, allow("own", AclOperation.WRITE))).all().get();
        AMQP.BasicProperties copied = new AMQP.BasicProperties.Builder()
                .headers(Map.of("CC", List.of("news")))
                .build();
        try (Connection owner = connect(ADMIN, ADMIN_PASSWORD);
                Connection reader = connect("reader", "secret")) {
            Channel writing = owner.createChannel();
            writing.queueDeclare("news", true, false, false, null);
            Channel reading = reader.createChannel();
            CompletableFuture<ShutdownSignalException> closed = new CompletableFuture<>();
            reading.addShutdownListener(closed::complete);
            Rabbit.Inbox inbox = consume(reading, "news", true);
            assertThat(refusal(reader, channel -> channel.basicPublish("", "own", copied, new byte[0])))
                    .startsWith("403");
            send(writing, "", "news", "allowed");
            assertThat(inbox.bodies(1)).containsExactly("allowed");

            admin.deleteAcls(List.of(read.toFilter())).all().get();
            send(writing, "", "news", "no longer allowed");

            assertThat(Rabbit.reason(closed.get(WITHIN.toSeconds(), SECONDS))).startsWith("403");
        }
    }

    @Test
    void externalTakesTheUserFromTheCertificate() throws Exception {
        for (String user : List.of("owner", "stranger")) {
            String keys = settings.authority().issue(user).store().toString();
            ConnectionFactory factory =
                    encrypted(CERTIFICATE_PORT, Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", keys));
            factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
            try (Connection connection = factory.newConnection()) {
                assertThat(refusal(connection, Channel::queueDeclare))
                        .as(node.logTail())
                        .startsWith(user.equals("owner") ? "no refusal" : "403");
            }
        }
    }

    private static void publishAs(Channel channel, String user) throws IOException {
        channel.basicPublish(
                "amq.fanout",
                "",
                new AMQP.BasicProperties.Builder().userId(user).build(),
                new byte[0]);
    }

    private static AclBinding allow(String queue, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, queue, PatternType.LITERAL),
                new AccessControlEntry("User:reader", "*", operation, AclPermissionType.ALLOW));
    }

    private static Connection connect(String user, String password) throws Exception {
        ConnectionFactory factory = encrypted(PORT, Map.of());
        factory.setUsername(user);
        factory.setPassword(password);
        return factory.newConnection();
    }

    private static ConnectionFactory encrypted(int port, Map<String, String> keys) {
        ConnectionFactory factory = Rabbit.factory(port);
        factory.useSslProtocol(settings.authority().context(keys));
        return factory;
    }
}
