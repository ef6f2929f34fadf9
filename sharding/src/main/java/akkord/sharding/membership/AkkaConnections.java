package akkord.sharding.membership;

import akka.Done;
import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorRefWithCell;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.io.Tcp;
import akka.io.TcpConnection;
import akka.io.TcpMessage;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The TCP connections of an actor system: those of its remoting and its gRPC port, and those that watch other nodes. Akka has no
 * public way to list them, so this class uses its internal API (decision 7).
 */
public final class AkkaConnections {

    /** Longer than remoting's flush at its shutdown, which takes at most a second. */
    private static final Duration CLOSE_WITHIN = Duration.ofSeconds(2);

    private AkkaConnections() {}

    /** Resets all connections to and from that address. Remoting then resolves the name again and reconnects. */
    static void abort(ActorSystem<?> system, InetAddress address) {
        abortBelow(Tcp.get(system).manager(), address::equals);
    }

    /**
     * Resets the connections that have not closed soon after the system began to terminate. With TLS, remoting's shutdown sometimes
     * waits without limit for an outgoing connection, and a node that was removed would then never restart.
     */
    public static void abortAtTermination(ActorSystem<?> system) {
        ActorRef manager = Tcp.get(system).manager();
        CoordinatedShutdown.get(system).addTask(CoordinatedShutdown.PhaseActorSystemTerminate(), "connections", () -> {
            system.scheduler()
                    .scheduleWithFixedDelay(
                            CLOSE_WITHIN,
                            CLOSE_WITHIN,
                            () -> abortBelow(manager, any -> true),
                            system.executionContext());
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }

    private static void abortBelow(ActorRef ref, Predicate<@Nullable InetAddress> isChosen) {
        if (!(ref instanceof ActorRefWithCell parent)) return;
        if (parent.underlying() instanceof ActorCell cell
                && cell.actor() instanceof TcpConnection connection
                && isChosen.test(connection.channel().socket().getInetAddress()))
            ref.tell(TcpMessage.abort(), ActorRef.noSender());
        for (ActorRef child : CollectionConverters.asJava(parent.children())) abortBelow(child, isChosen);
    }
}
