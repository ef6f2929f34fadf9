package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSelection;
import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.Identify;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.javadsl.Adapter;
import akka.pattern.Patterns;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.sharding.membership.AkkaConnections;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Akka's remoting by itself, keyed by a secret. */
class ClusterPortTlsTest {

    private static final int HANDSHAKES_MAX = 8;
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final List<ActorSystem> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> assertThat(system.getWhenTerminated()).succeedsWithin(PATIENCE));
    }

    @Test
    void aNodeThatComesLateIsReachedWithoutWaitingForAkkasTimeout() {
        int port = FreePort.check("127.0.0.1", 0, "", "");
        ActorSelection late = start(0).actorSelection("akka://nodes@127.0.0.1:" + port + "/user");
        assertThat(answers(late)).isFalse();

        start(port);

        assertThat(IntStream.range(0, 90).anyMatch(attempt -> answers(late))).isTrue();
    }

    @Test
    void silentConnectionsPushEachOtherOutAndNoNode() throws IOException {
        int port = FreePort.check("127.0.0.1", 0, "", "");
        start(port);
        ActorSelection node = start(0).actorSelection("akka://nodes@127.0.0.1:" + port + "/user");
        assertThat(IntStream.range(0, 90).anyMatch(attempt -> answers(node))).isTrue();

        List<Socket> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < 5 * HANDSHAKES_MAX; i++) crowd.add(new Socket("127.0.0.1", port));
            awaitClosed(crowd.get(0));
            assertThat(Patterns.ask(node, new Identify("who"), PATIENCE)).succeedsWithin(PATIENCE);
        } finally {
            for (Socket socket : crowd) socket.close();
        }
    }

    /** A time-out is thrown if it stays open. */
    private static void awaitClosed(Socket socket) throws IOException {
        socket.setSoTimeout((int) PATIENCE.toMillis());
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            // closed as well
        }
    }

    private static boolean answers(ActorSelection actor) {
        return Patterns.ask(actor, new Identify("who"), Duration.ofSeconds(1))
                .handle((answer, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    private ActorSystem start(int port) {
        Config config = ConfigFactory.parseString("""
                akka.actor.provider = remote
                akka.remote.artery {
                  transport = tls-tcp
                  canonical { hostname = 127.0.0.1, port = %d }
                  bind.bind-timeout = 60 s
                  advanced.handshake-timeout = 1 h
                }
                """.formatted(port));
        ClusterPortTls engines =
                new ClusterPortTls(ClusterSecret.of("s".repeat(32), Clock.systemUTC()), HANDSHAKES_MAX);
        ActorSystem system = ActorSystem.create(
                "nodes",
                ActorSystemSetup.create(BootstrapSetup.create(config), SSLEngineProviderSetup.create(own -> engines)));
        systems.add(system);
        AkkaConnections.abortAtTermination(Adapter.toTyped(system));
        return system;
    }
}
