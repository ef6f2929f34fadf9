package akkord.system.security;

import static akkord.system.security.SecuredSettings.ADMIN;
import static akkord.system.security.SecuredSettings.ADMIN_PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsSettings;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.stomp.StompClient;
import akkord.system.stomp.StompClient.Received;
import akkord.system.stomp.StompSocket;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

/** The STOMP door of a node with TLS, logins and ACLs. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("stomp")
class SecuredStompTest {

    private static final int PORT = Ports.free();
    private static final Duration WITHIN = Duration.ofSeconds(90);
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
                settings.option(AUTHORIZER, "super.users=User:" + ADMIN, "akkord.security.audit=refused"),
                "--stomp-port=" + PORT);
        admin = Admin.create(settings.admin(node.kafkaServer()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void aClientNeedsAPasswordOrAToken() throws Exception {
        for (List<String> wrong :
                List.of(List.<String>of(), List.of("login:guest", "passcode:guest"), List.of("passcode:no-token")))
            try (StompClient client = open()) {
                assertThat(client.tryConnect(wrong.toArray(String[]::new)).header("code"))
                        .isEqualTo("UNAUTHENTICATED");
            }
        try (StompClient client = open().connect("passcode:" + settings.issuer().token(ADMIN))) {
            client.send("/topic/by-token", "");
        }
    }

    @Test
    void aUserWithoutRightsIsRefusedEveryDestination() throws Exception {
        SecuredSettings.addUser(admin, "nobody", "secret");
        try (StompClient owner = asAdmin()) {
            owner.send("/queue/payroll", "secret")
                    .send("/topic/payroll", "secret")
                    .send("/exchange/amq.direct/payroll", "secret");
            owner.subscribe("/topic/payroll", "durable:true").call("DISCONNECT");
        }
        List<String> destinations = List.of(
                "/queue/payroll",
                "/queue/new",
                "/amq/queue/payroll",
                "/reply-queue/payroll",
                "/topic/payroll",
                "/exchange/amq.topic/payroll",
                "/exchange/amq.direct/payroll",
                "/log/payroll",
                "/log/amq.topic");

        for (String destination : destinations) {
            assertDenied("SEND", "destination:" + destination);
            assertDenied("SUBSCRIBE", "destination:" + destination, "id:s");
            assertDenied("SUBSCRIBE", "destination:" + destination, "id:s", "durable:true");
        }
        assertDenied("SUBSCRIBE", "destination:/queue/temporary", "id:s", "exclusive:true");
        assertDenied("SEND", "destination:/topic/payroll", "reply-to:/temp-queue/r");
        assertDenied("UNSUBSCRIBE", "destination:/topic/payroll", "id:s", "durable:true");
        Eventually.holds("the audit log names the user", WITHIN, () -> node.logTail()
                .contains("refused principal=\"User:nobody\""));
    }

    @Test
    void aCommitHasTheChecksOfAProducer() throws Exception {
        SecuredSettings.addUser(admin, "committer", "secret");
        try (StompClient owner = asAdmin().send("/queue/guarded", "");
                StompClient other = open().connect("login:committer", "passcode:secret")) {
            other.call("BEGIN", "transaction:t").send("/log/guarded", "", "transaction:t");
            owner.call("BEGIN", "transaction:t").send("/log/guarded", "", "user-id:committer", "transaction:t");

            assertThat(other.request("COMMIT", "", "transaction:t").header("code"))
                    .isEqualTo("PERMISSION_DENIED");
            assertThat(owner.request("COMMIT", "", "transaction:t").body()).contains("user-id");
        }
    }

    private static void assertDenied(String command, String... headers) throws IOException {
        try (StompClient client = open().connect("login:nobody", "passcode:secret")) {
            Received response = client.request(command, "", headers);
            assertThat(response.header("code"))
                    .as("%s %s: %s", command, List.of(headers), response)
                    .isEqualTo("PERMISSION_DENIED");
        }
    }

    @Test
    void aSubscriptionEndsWhenItsRightIsRevoked() throws Exception {
        SecuredSettings.addUser(admin, "reader", "secret");
        AclBinding read = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "amq.topic", PatternType.LITERAL),
                new AccessControlEntry("User:reader", "*", AclOperation.READ, AclPermissionType.ALLOW));
        admin.createAcls(List.of(read)).all().get();
        try (StompClient reader =
                        open().connect("login:reader", "passcode:secret").subscribe("/topic/news");
                StompClient writer = asAdmin().send("/topic/news", "allowed")) {
            assertThat(reader.bodies(1)).containsExactly("allowed");

            admin.deleteAcls(List.of(read.toFilter())).all().get();
            writer.send("/topic/news", "no longer allowed");

            assertThat(reader.next().header("code")).isEqualTo("PERMISSION_DENIED");
        }
    }

    /** The HTTP port stops reading a connection without credentials after 128 KiB. */
    @Test
    void aWebSocketLogsInWithConnect() {
        Map<String, String> trust = Map.of(
                "ssl.truststore.location", settings.authority().certificate().toString());
        HttpClient https = HttpClient.newBuilder()
                .sslContext(TlsContexts.of(TlsSettings.of(trust::get)).current().context())
                .build();
        try (StompSocket socket =
                StompSocket.open(https.newWebSocketBuilder(), URI.create("wss://" + node.server() + "/stomp"))) {
            socket.send(StompClient.frame("CONNECT", "", "login:" + ADMIN, "passcode:" + ADMIN_PASSWORD));
            assertThat(socket.next()).startsWith("CONNECTED");
            socket.send(StompClient.frame("SEND", "x".repeat(500_000), "destination:/topic/large", "receipt:r"));
            assertThat(socket.next()).startsWith("RECEIPT");
        }
    }

    private static StompClient open() throws IOException {
        return new StompClient(settings.authority().connect("127.0.0.1:" + PORT, Map.of()));
    }

    private static StompClient asAdmin() throws IOException {
        return open().connect("login:" + ADMIN, "passcode:" + ADMIN_PASSWORD);
    }
}
