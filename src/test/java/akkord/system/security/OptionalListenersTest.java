package akkord.system.security;

import static akkord.system.mqtt.MqttSocket.client;
import static akkord.system.security.SecuredSettings.ADMIN;
import static akkord.system.security.SecuredSettings.ADMIN_PASSWORD;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import akkord.system.stomp.StompSocket;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.ConnectionFactory;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** One node whose optional protocols each have several ports, with different TLS and logins. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("optional listeners")
class OptionalListenersTest {

    private static final int NOT_AUTHORIZED = 0x87;
    private static final Map<String, Integer> PORTS = new HashMap<>();

    private static SecuredSettings settings;
    private static RunningNode node;
    private static SSLContext tls;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        settings = new SecuredSettings(folder);
        tls = settings.authority().context(Map.of());
        node = RunningNode.start(
                folder.resolve("node"),
                settings.option(
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "listener.security.protocol.map=MAIN:SASL_SSL,DEVICES:SSL",
                        "listener.name.devices.ssl.client.auth=required",
                        "super.users=User:admin;User:CN=owner,O=Tests"),
                listeners("mqtt", "PLAINTEXT", "MAIN", "MAIN+proxy"),
                listeners("stomp", "PLAINTEXT+proxy", "DEVICES", "MAIN+ws"),
                listeners("amqp", "PLAINTEXT", "MAIN", "MAIN+ws"),
                listeners("sql", "SASL_PLAINTEXT", "MAIN"));
        try (Admin admin = Admin.create(settings.admin(node.kafkaServer()))) {
            SecuredSettings.addUser(admin, "reader", "secret");
            admin.createAcls(List.of(allowTopics("User:ANONYMOUS", "192.0.2.7"), allowTopics("User:reader", "*")))
                    .all()
                    .get();
        }
    }

    private static AclBinding allowTopics(String principal, String host) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                new AccessControlEntry(principal, host, AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static String listeners(String protocol, String... names) {
        return Stream.of(names)
                .map(name -> name + "://:" + PORTS.computeIfAbsent(protocol + " " + name, key -> Ports.free()))
                .collect(Collectors.joining(",", "--" + protocol + "-listeners=", ""));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void mqttIsAnonymousAtThePlainPortAndNeedsAPasswordAtTheEncryptedOnes() throws Exception {
        try (MqttSocket plain = new MqttSocket(socket("mqtt PLAINTEXT"));
                MqttSocket nameless = new MqttSocket(encrypted(socket("mqtt MAIN")));
                MqttSocket direct = new MqttSocket(encrypted(socket("mqtt MAIN")));
                MqttSocket proxied = new MqttSocket(encrypted(proxied("mqtt MAIN+proxy", "192.0.2.9")))) {
            assertThat(nameless.tryConnect(client("")).code()).isEqualTo(NOT_AUTHORIZED);
            plain.connect(client("").login(ADMIN, "unchecked"));
            assertThat(plain.tryPublish("lamp", "off", Bytes.of()).code()).isEqualTo(NOT_AUTHORIZED);
            direct.connect(client("").login(ADMIN, ADMIN_PASSWORD)).subscribe("lamp", 1);
            proxied.connect(client("").login(ADMIN, ADMIN_PASSWORD)).publish("lamp", "on");
            assertThat(direct.payloads(1)).containsExactly("on");
        }
    }

    @Test
    void aclsSeeTheAddressThatTheProxyNames() throws Exception {
        assertThat(refusalOfSend(proxied("stomp PLAINTEXT+proxy", "192.0.2.7"))).isNull();
        assertThat(refusalOfSend(proxied("stomp PLAINTEXT+proxy", "192.0.2.8"))).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void aCertificateNamesTheUserAtAListenerWithoutSasl() throws Exception {
        for (String user : List.of("owner", "stranger")) {
            Map<String, String> keys = Map.of(
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    settings.authority().issue(user).store().toString());
            assertThat(refusalOfSend(settings.authority().connect(at("stomp DEVICES"), keys)))
                    .isEqualTo(user.equals("owner") ? null : "PERMISSION_DENIED");
        }
    }

    @Test
    void aPageOfAnySiteLogsInAtTheWebSocketPortAndTheConsolesPortHasNoWebSocket() {
        HttpClient http = HttpClient.newBuilder().sslContext(tls).build();
        var page = http.newWebSocketBuilder()
                .header("Origin", "https://shop.example")
                .subprotocols("v12.stomp");
        for (String password : List.of(ADMIN_PASSWORD, "wrong"))
            try (StompSocket socket = StompSocket.open(page, URI.create("wss://" + at("stomp MAIN+ws") + "/ws"))) {
                socket.send(
                        StompClient.frame("CONNECT", "", "accept-version:1.2", "login:admin", "passcode:" + password));
                assertThat(socket.next()).startsWith(password.equals("wrong") ? "ERROR" : "CONNECTED");
            }
        assertThatThrownBy(() ->
                        StompSocket.open(http.newWebSocketBuilder(), URI.create("wss://" + node.server() + "/stomp")))
                .hasStackTraceContaining("WebSocketHandshakeException");
    }

    @Test
    void eachAmqpPortChecksLoginsByItsOwnRules() throws Exception {
        ConnectionFactory rabbit = Rabbit.factory(PORTS.get("amqp PLAINTEXT"));
        rabbit.newConnection().close();
        rabbit.useSslProtocol(tls);
        rabbit.setPort(PORTS.get("amqp MAIN"));
        assertThatThrownBy(rabbit::newConnection).isInstanceOf(AuthenticationFailureException.class);
        rabbit.setUsername(ADMIN);
        rabbit.setPassword(ADMIN_PASSWORD);
        rabbit.newConnection().close();
        try (var anonymous = Jms.factory("amqp://" + at("amqp PLAINTEXT")).createConnection()) {
            anonymous.start();
        }
    }

    @Test
    void jmsWorksOverWebSocket() {
        JmsConnectionFactory qpid = Jms.factory("amqpwss://" + at("amqp MAIN+ws"));
        qpid.setSslContext(tls);
        try (JMSContext jms = qpid.createContext(ADMIN, ADMIN_PASSWORD)) {
            var queue = jms.createTemporaryQueue();
            String large = "job".repeat(100_000);
            jms.createProducer().send(queue, large);
            assertThat(jms.createConsumer(queue).receiveBody(String.class, 90_000))
                    .isEqualTo(large);
        }
    }

    @Test
    void sqlNegotiatesTlsOnlyAtItsEncryptedPort() throws Exception {
        logInToSql("sql SASL_PLAINTEXT", "disable");
        logInToSql("sql MAIN", "require");
        assertThatThrownBy(() -> logInToSql("sql MAIN", "disable")).isInstanceOf(SQLException.class);
    }

    private static void logInToSql(String listener, String mode) throws SQLException {
        DriverManager.getConnection(
                        "jdbc:postgresql://" + at(listener) + "/akkord?sslResponseTimeout=90000&sslmode=" + mode,
                        "reader",
                        "secret")
                .close();
    }

    private static String refusalOfSend(Socket socket) {
        try (StompClient client = new StompClient(socket).connect()) {
            return client.request("SEND", "", "destination:/topic/a").header("code");
        }
    }

    private static String at(String listener) {
        return "127.0.0.1:" + PORTS.get(listener);
    }

    private static Socket socket(String listener) throws IOException {
        return new Socket("127.0.0.1", PORTS.get(listener));
    }

    private static Socket proxied(String listener, String client) throws IOException {
        Socket socket = socket(listener);
        socket.getOutputStream().write(("PROXY TCP4 " + client + " 192.0.2.1 4711 1\r\n").getBytes(ISO_8859_1));
        return socket;
    }

    private static Socket encrypted(Socket plain) throws IOException {
        return tls.getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true);
    }
}
