package akkord.system.security;

import static akkord.system.amqp10.Jms.available;
import static akkord.system.amqp10.Jms.send;
import static akkord.system.amqp10.Jms.texts;
import static akkord.system.security.SecuredSettings.ADMIN;
import static akkord.system.security.SecuredSettings.ADMIN_PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsSettings;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp10.Jms;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.ArrayList;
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
import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** AMQP 1.0 at a node with TLS, logins and ACLs. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp10")
class SecuredJmsTest {

    private static final int PORT = Ports.free();

    private static SecuredSettings settings;
    private static RunningNode node;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        settings = new SecuredSettings(folder);
        node = RunningNode.start(
                folder.resolve("node"),
                settings.option(
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:" + ADMIN),
                "--amqp-port=" + PORT);
        admin = Admin.create(settings.admin(node.kafkaServer()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void aClientNeedsAPasswordWhoseUserItsMessagesMayName() throws Exception {
        assertThatThrownBy(() -> connect(ADMIN, "wrong")).isInstanceOf(JMSSecurityException.class);
        assertThatThrownBy(() -> connect(null, null)).isInstanceOf(JMSSecurityException.class);
        assertThatThrownBy(() -> connect(null, null, "amqp.saslLayer=false")).isInstanceOf(JMSException.class);

        try (Connection owner = connect(ADMIN, ADMIN_PASSWORD, "jms.populateJMSXUserID=true")) {
            Session session = owner.createSession();
            Topic topic = session.createTopic("signed");
            MessageConsumer consumer = session.createConsumer(topic);
            send(session, topic, "signed");
            Message signed = Jms.next(consumer);
            assertThat(signed.getStringProperty("JMSXUserID")).isEqualTo(ADMIN);
        }
    }

    @Test
    void aUserWithoutRightsIsRefusedEveryKindOfLink() throws Exception {
        SecuredSettings.addUser(admin, "nobody", "secret");
        try (Connection owner = connect(ADMIN, ADMIN_PASSWORD);
                Connection nobody = connect("nobody", "secret", "jms.forceSyncSend=true")) {
            Session owned = owner.createSession();
            Topic topic = owned.createTopic("payroll");
            owned.createSharedDurableConsumer(topic, "payroll").close();
            send(owned, topic, "secret");
            send(owned, owned.createQueue("payroll"), "secret");
            Session session = nobody.createSession();
            Session transacted = nobody.createSession(Session.SESSION_TRANSACTED);
            List<ThrowingCallable> calls = new ArrayList<>(List.of(
                    session::createTemporaryQueue,
                    () -> session.createBrowser(session.createQueue("payroll"))
                            .getEnumeration()
                            .hasMoreElements(),
                    () -> session.createSharedConsumer(topic, "payroll"),
                    () -> session.createSharedDurableConsumer(topic, "payroll"),
                    () -> session.createSharedDurableConsumer(topic, "new"),
                    () -> session.unsubscribe("payroll")));
            List<Destination> destinations = new ArrayList<>(List.of(topic));
            for (String address : List.of("payroll", "new", "/queues/payroll", "/exchanges/amq.fanout"))
                destinations.add(session.createQueue(address));
            for (Destination each : destinations) {
                calls.add(() -> session.createConsumer(each));
                calls.add(() -> send(session, each, "forged"));
                calls.add(() -> session.createProducer(null).send(each, session.createMessage()));
                calls.add(() -> send(transacted, each, "forged"));
            }

            for (ThrowingCallable call : calls)
                assertThatThrownBy(call, "call %d", calls.indexOf(call)).isInstanceOf(JMSSecurityException.class);

            assertThat(available(owned.createConsumer(owned.createQueue("payroll"))))
                    .containsExactly("secret");
            assertThat(available(owned.createSharedDurableConsumer(topic, "payroll")))
                    .containsExactly("secret");
        }
    }

    @Test
    void aSubscriberNeedsOnlyTheDocumentedRightsAndLosesItsLinkWithThem() throws Exception {
        SecuredSettings.addUser(admin, "reader", "secret");
        AclBinding read = allow("amq.gen-", AclOperation.READ);
        admin.createAcls(List.of(read, allow("amq.gen-", AclOperation.CREATE), allow("amq.topic", AclOperation.READ)))
                .all()
                .get();
        try (Connection owner = connect(ADMIN, ADMIN_PASSWORD);
                Connection reader = connect("reader", "secret")) {
            Session writing = owner.createSession();
            Topic topic = writing.createTopic("news");
            MessageConsumer consumer = reader.createSession().createConsumer(topic);
            send(writing, topic, "allowed");
            assertThat(texts(consumer, 1)).containsExactly("allowed");

            admin.deleteAcls(List.of(read.toFilter())).all().get();
            send(writing, topic, "no longer allowed");

            assertThatThrownBy(() -> {
                        assertThat(consumer.receive(Jms.WITHIN_MILLIS)).isNull();
                        consumer.receiveNoWait();
                    })
                    .isInstanceOf(JMSException.class)
                    .hasStackTraceContaining("amqp:unauthorized-access");
        }
    }

    private static AclBinding allow(String prefix, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:reader", "*", operation, AclPermissionType.ALLOW));
    }

    private static Connection connect(String user, String password, String... options) throws JMSException {
        Map<String, String> tls = Map.of(
                "ssl.truststore.location", settings.authority().certificate().toString());
        JmsConnectionFactory factory = Jms.factory("amqps://127.0.0.1:" + PORT, options);
        factory.setSslContext(TlsContexts.of(TlsSettings.of(tls::get)).current().context());
        Connection connection = factory.createConnection(user, password);
        try {
            return Jms.started(connection);
        } catch (JMSException refused) {
            connection.close();
            throw refused;
        }
    }
}
