package akkord.protocol.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.security.tls.ClusterTls;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class ClusterSecretTest {

    private static final String OLD = "o".repeat(32);
    private static final String NEW = "n".repeat(32);
    private static final Clock CLOCK = Clock.systemUTC();

    @Test
    void nodesMoveToANewSecretInTurn() throws SSLException {
        List<String> steps = List.of(OLD, OLD + "\n" + NEW, NEW + "\n" + OLD, NEW + "\n");
        for (int step = 1; step < steps.size(); step++) {
            assertThat(carried(tls(steps.get(step)).clientEngine(), steps.get(step - 1)))
                    .isEqualTo("hello");
            assertThat(secret(steps.get(step))
                            .accepts(secret(steps.get(step - 1)).token("a"), "a"))
                    .isTrue();
        }
    }

    @Test
    void theClusterPortRefusesWhoTrustsItAndHasAnotherSecret() {
        assertThatThrownBy(() -> carried(tls(NEW + "\n" + OLD).clientEngine(), OLD))
                .hasMessageContaining("secret");
    }

    @Test
    void aNodeSaysNothingToAPortWithAnotherSecret() {
        assertThatThrownBy(() -> carried(tls(OLD).clientEngine(), NEW + "\n" + OLD))
                .hasMessageContaining("secret");
        assertThat(tls(OLD).serverEngine().getNeedClientAuth()).isTrue();
    }

    @Test
    void aTokenIsOfOneSecretAndOneTime() {
        String stale =
                ClusterSecret.of(OLD, Clock.offset(CLOCK, Duration.ofHours(-1))).token("a");
        assertThat(List.of(
                        secret(NEW).token("a"),
                        secret(OLD).token("b"),
                        stale,
                        stale.replaceFirst("\\d+", "" + CLOCK.millis()),
                        "",
                        OLD))
                .noneMatch(token -> secret(OLD).accepts(token, "a"));
    }

    @Test
    void aShortSecretIsRefusedAndNotQuoted() {
        assertThatThrownBy(() -> secret("changeit"))
                .hasMessageContaining("at least 32")
                .hasMessageNotContaining("changeit");
    }

    private static ClusterSecret secret(String text) {
        return ClusterSecret.of(text, CLOCK);
    }

    private static ClusterTls tls(String secrets) {
        return new ClusterTls(secret(secrets).seeds(), () -> {});
    }

    /** What arrives of a greeting at a port with these secrets. */
    private static String carried(SSLEngine client, String secrets) throws SSLException {
        SSLEngine server = tls(secrets).serverEngine();
        ByteBuffer greeting = UTF_8.encode("hello");
        ByteBuffer up = ByteBuffer.allocate(1 << 16);
        ByteBuffer down = ByteBuffer.allocate(1 << 16);
        ByteBuffer arrived = ByteBuffer.allocate(1 << 16);
        for (int turn = 0; turn < 30; turn++) {
            turn(client, greeting, up, down, arrived);
            turn(server, ByteBuffer.allocate(0), down, up, arrived);
        }
        return UTF_8.decode(arrived.flip()).toString();
    }

    private static void turn(SSLEngine engine, ByteBuffer said, ByteBuffer out, ByteBuffer in, ByteBuffer heard)
            throws SSLException {
        engine.wrap(said, out);
        engine.unwrap(in.flip(), heard);
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) task.run();
    }
}
