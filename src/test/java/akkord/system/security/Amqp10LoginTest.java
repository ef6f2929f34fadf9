package akkord.system.security;

import static akkord.system.security.SecuredSettings.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp10.Jms;
import com.google.protobuf.ByteString;
import jakarta.jms.Connection;
import jakarta.jms.JMSSecurityException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The logins of AMQP 1.0 that have no password. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp10")
class Amqp10LoginTest {

    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private static final int SASL_PORT = Ports.free();
    private static final int CERTIFICATE_PORT = Ports.free();

    private static SecuredSettings settings;
    private static RunningNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        settings = new SecuredSettings(folder);
        node = RunningNode.start(
                folder.resolve("node"),
                settings.option(
                        AUTHORIZER,
                        "listener.security.protocol.map=MAIN:SASL_SSL,MUTUAL:SSL",
                        "listener.name.mutual.ssl.client.auth=required",
                        "super.users=User:CN=owner,O=Tests"),
                "--amqp-listeners=MAIN://127.0.0.1:" + SASL_PORT + ",MUTUAL://127.0.0.1:" + CERTIFICATE_PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aTokenIsThePasswordOfAnEmptyUser() throws Exception {
        SSLContext tls = settings.authority().context(Map.of());

        assertThat(logIn(tls, settings.issuer().token(ADMIN)))
                .as(node.logTail())
                .isEqualTo(SaslCode.OK);
        assertThat(logIn(tls, "no-token")).isEqualTo(SaslCode.AUTH);
    }

    @Test
    void externalTakesTheUserFromTheCertificate() throws Exception {
        try (Connection owner = connect("owner");
                Connection stranger = connect("stranger")) {
            assertThat(owner.createSession().createTemporaryQueue())
                    .as(node.logTail())
                    .isNotNull();
            assertThatThrownBy(stranger.createSession()::createTemporaryQueue).isInstanceOf(JMSSecurityException.class);
        }
    }

    /** Qpid JMS does not choose PLAIN without a user's name, so this writes the frames itself. */
    private SaslCode logIn(SSLContext tls, String token) throws IOException {
        ByteString header = ByteString.fromHex("414d515003010000");
        SaslInit plain = new SaslInit()
                .setMechanism(Symbol.valueOf("PLAIN"))
                .setInitialResponse(new Binary(("\0\0" + token).getBytes(StandardCharsets.UTF_8)));
        try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", SASL_PORT)) {
            socket.setSoTimeout((int) Jms.WITHIN_MILLIS);
            header.concat(Frame.of(Frame.SASL, 0, Codec.SASL.encode(plain)).bytes())
                    .writeTo(socket.getOutputStream());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(header.size());
            while (true) {
                int size = in.readInt();
                byte[] frame = ByteBuffer.allocate(size).putInt(size).array();
                in.readFully(frame, Integer.BYTES, size - Integer.BYTES);
                if (Codec.SASL.decode(new Frame(ByteString.copyFrom(frame)).body()) instanceof SaslOutcome outcome)
                    return outcome.getCode();
            }
        }
    }

    private Connection connect(String user) throws Exception {
        String keys = settings.authority().issue(user).store().toString();
        JmsConnectionFactory factory =
                Jms.factory("amqps://127.0.0.1:" + CERTIFICATE_PORT, "amqp.saslMechanisms=EXTERNAL");
        factory.setSslContext(
                settings.authority().context(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", keys)));
        return Jms.started(factory.createConnection());
    }
}
