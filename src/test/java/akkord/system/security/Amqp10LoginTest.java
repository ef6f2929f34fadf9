package akkord.system.security;

import static akkord.system.security.SecuredSettings.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsSettings;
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
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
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

    private final int port = Ports.free();

    @Test
    void aTokenIsThePasswordOfAnEmptyUser(@TempDir Path folder) throws Exception {
        SecuredSettings settings = new SecuredSettings(folder);
        try (RunningNode node = RunningNode.start(folder.resolve("node"), settings.option(), "--amqp-port=" + port)) {
            SSLContext tls = tls(settings, Map.of());

            assertThat(logIn(tls, settings.issuer().token(ADMIN)))
                    .as(node.logTail())
                    .isEqualTo(SaslCode.OK);
            assertThat(logIn(tls, "no-token")).isEqualTo(SaslCode.AUTH);
        }
    }

    @Test
    void externalTakesTheUserFromTheCertificate(@TempDir Path folder) throws Exception {
        SecuredSettings settings = new SecuredSettings(folder);
        String option = settings.option(
                AUTHORIZER,
                "listener.security.protocol.map=MAIN:SSL",
                "ssl.client.auth=required",
                "super.users=User:CN=owner,O=Tests");
        try (RunningNode node = RunningNode.start(folder.resolve("node"), option, "--amqp-port=" + port);
                Connection owner = connect(settings, "owner");
                Connection stranger = connect(settings, "stranger")) {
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
        try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", port)) {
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

    private Connection connect(SecuredSettings settings, String user) throws Exception {
        String keys = settings.authority().issue(user).store().toString();
        JmsConnectionFactory factory = Jms.factory("amqps://127.0.0.1:" + port, "amqp.saslMechanisms=EXTERNAL");
        factory.setSslContext(tls(settings, Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", keys)));
        return Jms.started(factory.createConnection());
    }

    private static SSLContext tls(SecuredSettings settings, Map<String, String> keys) {
        Map<String, String> all = new HashMap<>(keys);
        all.put("ssl.truststore.location", settings.authority().certificate().toString());
        return TlsContexts.of(TlsSettings.of(all::get)).current().context();
    }
}
