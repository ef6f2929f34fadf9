package akkord.system.security;

import static akkord.system.mqtt.MqttSocket.client;
import static akkord.system.security.SecuredSettings.ADMIN;
import static akkord.system.security.SecuredSettings.ADMIN_PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.mqtt.Packet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The MQTT door of a node with TLS, logins and ACLs. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("mqtt")
class SecuredMqttTest {

    private static final int PORT = Ports.free();
    private static final int NOT_AUTHORIZED = 0x87;
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private static SecuredSettings settings;
    private static RunningNode node;
    private static Admin admin;
    private static Path passwordFile;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        settings = new SecuredSettings(folder);
        passwordFile = Files.writeString(folder.resolve("admin.password"), ADMIN_PASSWORD);
        node = RunningNode.start(
                folder.resolve("node"),
                settings.option(AUTHORIZER, "super.users=User:" + ADMIN, "akkord.security.audit=refused"),
                "--mqtt-port=" + PORT);
        admin = Admin.create(settings.admin(node.kafkaServer()));
        for (String user : List.of("nobody", "lamp", "oven", "reader", "guest", "worker", "clerk", "leaver"))
            SecuredSettings.addUser(admin, user, "secret");
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void aClientNeedsAPasswordOrAToken() throws Exception {
        try (MqttSocket none = open();
                MqttSocket wrong = open();
                MqttSocket old = open();
                MqttSocket token = open()) {
            assertThat(none.tryConnect(client("")).code()).isEqualTo(NOT_AUTHORIZED);
            assertThat(wrong.tryConnect(client("").login("lamp", "wrong")).code())
                    .isEqualTo(0x86);
            assertThat(old.tryConnect(client("").version3().login("", "no token"))
                            .code())
                    .isEqualTo(4);
            token.connect(client("").version3().login("", settings.issuer().token(ADMIN)))
                    .publish("by/token", "");
        }
    }

    @Test
    void aUserWithoutRightsIsRefusedEveryRequest() throws Exception {
        try (MqttSocket owner = open().connect(client("payroll").login(ADMIN, ADMIN_PASSWORD));
                MqttSocket nobody = as("nobody");
                MqttSocket withWill = open();
                MqttSocket thief = open()) {
            owner.publish("payroll", "secret", 1, true);

            assertThat(nobody.tryPublish("payroll", "forged", Bytes.of()).code())
                    .isEqualTo(NOT_AUTHORIZED);
            for (int flags : List.of(3, 4))
                assertThat(nobody.write(nobody.publishPacket("payroll", "", flags, 1, Bytes.of()))
                                .response()
                                .code())
                        .isEqualTo(NOT_AUTHORIZED);
            nobody.publish("payroll", "forged", 0, true);
            for (String filter : List.of("payroll", "#", "$share/g/payroll"))
                assertThat(nobody.trySubscribe(filter, 1, Bytes.of()).code()).isEqualTo(NOT_AUTHORIZED);
            assertThat(withWill.tryConnect(
                                    client("").will("payroll", "forged", 0).login("nobody", "secret"))
                            .code())
                    .isEqualTo(NOT_AUTHORIZED);
            assertThat(thief.tryConnect(client("payroll").login("nobody", "secret"))
                            .code())
                    .isEqualTo(NOT_AUTHORIZED);

            assertThat(owner.subscribe("payroll", 1).payloads(1)).containsExactly("secret");
            Eventually.holds("the audit log names the user", Duration.ofSeconds(90), () -> node.logTail()
                    .contains("refused principal=\"User:nobody\""));
        }
    }

    @Test
    void aRuleWithAPlaceholderKeepsDevicesApartAndChangesApplyAtOnce() throws Exception {
        mqtt("rule", "allow", "devices/%u/#", "--for-user=*");
        try (MqttSocket lamp = as("lamp").subscribe("devices/lamp/#", 1);
                MqttSocket oven = as("oven");
                MqttSocket owner = open().connect(client("").login(ADMIN, ADMIN_PASSWORD))) {
            assertThat(oven.publish("devices/oven/temp", "200")
                            .tryPublish("devices/lamp/set", "off", Bytes.of())
                            .code())
                    .isEqualTo(NOT_AUTHORIZED);
            for (String filter : List.of("devices/lamp/set", "devices/+/set", "$share/g/devices/#"))
                assertThat(oven.trySubscribe(filter, 1, Bytes.of()).code()).isEqualTo(NOT_AUTHORIZED);

            mqtt("rule", "deny", "devices/+/key", "--for-user=lamp", "--subscribe");
            owner.publish("devices/lamp/key", "hidden").publish("devices/lamp/set", "on");

            assertThat(lamp.payloads(1)).containsExactly("on");
            assertThat(lamp.trySubscribe("$share/g/devices/lamp/#", 1, Bytes.of())
                            .code())
                    .isEqualTo(NOT_AUTHORIZED);
            assertThat(mqtt("rule", "list")).containsPattern("User:lamp +devices/\\+/key +deny +subscribe");
        }
    }

    @Test
    void anAclShowsOnlyTheMessagesOfItsTopicUntilThePasswordChanges() throws Exception {
        mqtt("route", "set", "news/#", "news");
        addAcl("reader", AclPermissionType.ALLOW, AclOperation.READ, "news");
        try (MqttSocket owner = open().connect(client("").login(ADMIN, ADMIN_PASSWORD));
                MqttSocket reader = as("reader")) {
            owner.publish("gossip/today", "hidden", 1, true).publish("news/today", "kept", 1, true);

            assertThat(reader.subscribe("+/today", 0).payloads(1)).containsExactly("kept");
            SecuredSettings.addUser(admin, "reader", "another");
            owner.publish("news/today", "too late");

            assertThat(reader.write(Bytes.of(0xC0, 0)).read())
                    .extracting(each -> each.type, Packet::code)
                    .containsExactly(Packet.DISCONNECT, NOT_AUTHORIZED);
        }
    }

    @Test
    void aWillIsDroppedIfItsUserHasLostTheRightToPublishIt() throws Exception {
        addAcl("leaver", AclPermissionType.ALLOW, AclOperation.WRITE, "mqtt");
        try (MqttSocket owner =
                open().connect(client("").login(ADMIN, ADMIN_PASSWORD)).subscribe("farewell/#", 1)) {
            for (String name : List.of("dropped", "kept")) {
                try (MqttSocket first = open();
                        MqttSocket second = open()) {
                    first.connect(
                            client("leaver").will("farewell/" + name, name, 0).login("leaver", "secret"));
                    if (name.equals("dropped")) mqtt("rule", "deny", "farewell/dropped", "--for-user=leaver");
                    second.connect(client("leaver").login("leaver", "secret"));
                }
            }

            assertThat(owner.payloads(1)).containsExactly("kept");
        }
    }

    @Test
    void anAclThatDeniesOverridesARule() throws Exception {
        mqtt("route", "set", "hotel/safe", "safe");
        mqtt("rule", "allow", "hotel/#", "--for-user=guest");
        addAcl("guest", AclPermissionType.DENY, AclOperation.ALL, "safe");
        try (MqttSocket owner = open().connect(client("").login(ADMIN, ADMIN_PASSWORD));
                MqttSocket guest = as("guest").subscribe("hotel/#", 1)) {
            owner.publish("hotel/safe", "hidden").publish("hotel/lobby", "open");

            assertThat(guest.payloads(1)).containsExactly("open");
            assertThat(guest.tryPublish("hotel/safe", "forged", Bytes.of()).code())
                    .isEqualTo(NOT_AUTHORIZED);
            for (String filter : List.of("hotel/safe", "$share/g/hotel/#"))
                assertThat(guest.trySubscribe(filter, 1, Bytes.of()).code()).isEqualTo(NOT_AUTHORIZED);
        }
    }

    @Test
    void aSharedSubscriptionGetsNoRecordOfATopicThatItsMembersMayNotRead() throws Exception {
        mqtt("route", "set", "jobs/#", "jobs");
        mqtt("route", "set", "wages/#", "wages");
        addAcl("worker", AclPermissionType.ALLOW, AclOperation.READ, "jobs");
        try (MqttSocket owner =
                        open().connect(client("").login(ADMIN, ADMIN_PASSWORD)).subscribe("jobs/#", 1);
                MqttSocket worker = as("worker").subscribe("$share/g/jobs/#", 1);
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        settings.admin(node.kafkaServer()), new StringSerializer(), new StringSerializer())) {
            owner.publish("jobs/1", "first");
            for (MqttSocket each : List.of(worker, owner))
                assertThat(each.payloads(1)).containsExactly("first");
            producer.send(new ProducerRecord<>("wages", "jobs/2", "hidden")).get();
            assertThat(owner.payloads(1)).containsExactly("hidden");
            producer.send(new ProducerRecord<>("jobs", "jobs/3", "last")).get();

            assertThat(worker.payloads(1)).containsExactly("last");
        }
    }

    @Test
    void aPrefixedAclDoesNotOpenTheQueueOfASharedSubscription() throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "mqtt", PatternType.PREFIXED),
                        new AccessControlEntry("User:clerk", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all()
                .get();
        String longTopic = "long/" + "x".repeat(300);
        try (MqttSocket owner = open().connect(client("").login(ADMIN, ADMIN_PASSWORD));
                Admin clerk = Admin.create(settings.login(node.kafkaServer(), "SCRAM-SHA-256", "clerk", "secret"))) {
            owner.subscribe("$share/g/short", 1).subscribe("$share/g/" + longTopic, 1);
            assertThat(owner.publish("short", "1").publish(longTopic, "2").payloads(2))
                    .containsExactlyInAnyOrder("1", "2");

            assertThat(clerk.listTopics().names().get()).containsExactly("mqtt");
        }
    }

    @Test
    void aClientIsTheUserOfItsCertificate(@TempDir Path folder) throws Exception {
        int port = Ports.free();
        SecuredSettings own = new SecuredSettings(folder);
        String option = own.option(
                AUTHORIZER,
                "super.users=User:meter",
                "listener.security.protocol.map=MAIN:SSL",
                "ssl.client.auth=requested",
                "ssl.principal.mapping.rules=RULE:^CN=(.*),O=Tests$/$1/");
        Authority.Issued meter = own.authority().issue("meter");
        try (RunningNode mutual = RunningNode.start(folder.resolve("node"), option, "--mqtt-port=" + port);
                MqttSocket known = certified(own, port, meter);
                MqttSocket other = certified(own, port, own.authority().issue("other"));
                MqttSocket anonymous = new MqttSocket(own.authority().connect("127.0.0.1:" + port, Map.of()))
                        .connect(client("").login("meter", "ignored"))) {
            assertThat(known.subscribe("power", 1).publish("power", "5 W").payloads(1))
                    .containsExactly("5 W");
            for (MqttSocket refused : List.of(other, anonymous))
                assertThat(refused.tryPublish("power", "forged", Bytes.of()).code())
                        .isEqualTo(NOT_AUTHORIZED);
        }
    }

    private static MqttSocket certified(SecuredSettings own, int port, Authority.Issued certificate)
            throws IOException {
        Map<String, String> key = Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                certificate.store().toString());
        return new MqttSocket(own.authority().connect("127.0.0.1:" + port, key)).connect(client(""));
    }

    private static void addAcl(String user, AclPermissionType permission, AclOperation operation, String topic)
            throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                        new AccessControlEntry("User:" + user, "*", operation, permission))))
                .all()
                .get();
    }

    private static String mqtt(String... arguments) {
        Stream<String> login = Stream.of(
                "--tls-ca=" + settings.authority().certificate(), "--user=" + ADMIN, "--password-file=" + passwordFile);
        return node.run(Stream.of(Stream.of("mqtt"), Stream.of(arguments), login)
                        .flatMap(each -> each)
                        .toArray(String[]::new))
                .succeeded()
                .out();
    }

    private static MqttSocket open() throws IOException {
        return new MqttSocket(settings.authority().connect("127.0.0.1:" + PORT, Map.of()));
    }

    private static MqttSocket as(String user) throws IOException {
        return open().connect(client("").login(user, "secret"));
    }
}
