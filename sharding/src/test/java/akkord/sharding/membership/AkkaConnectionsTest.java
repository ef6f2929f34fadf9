package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class AkkaConnectionsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Remoting holds up the termination only in a rare race, so here the guardian does. */
    @Test
    void aTerminationThatIsHeldUpResetsTheConnections() throws IOException {
        CountDownLatch mayStop = new CountDownLatch(1);
        ActorSystem<Object> system = ActorSystem.create(
                Behaviors.receive(Object.class)
                        .onSignal(PostStop.class, stop -> {
                            mayStop.await();
                            return Behaviors.same();
                        })
                        .build(),
                "terminating");
        AkkaConnections.abortAtTermination(system);
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout((int) PATIENCE.toMillis());
            Source.single(ByteString.fromString("a"))
                    .concat(Source.never())
                    .via(Tcp.get(system)
                            .outgoingConnection(server.getInetAddress().getHostAddress(), server.getLocalPort()))
                    .runWith(Sink.ignore(), system);
            try (Socket accepted = server.accept()) {
                accepted.setSoTimeout((int) PATIENCE.toMillis());
                assertThat(accepted.getInputStream().read()).isEqualTo('a');

                system.terminate();

                assertThatThrownBy(() -> accepted.getInputStream().read()).isInstanceOf(SocketException.class);
            }
        } finally {
            mayStop.countDown();
            system.terminate();
        }
        assertThat(system.getWhenTerminated()).succeedsWithin(PATIENCE);
    }
}
