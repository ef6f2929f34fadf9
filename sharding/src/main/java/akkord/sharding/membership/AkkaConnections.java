package akkord.sharding.membership;

import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorRefWithCell;
import akka.actor.typed.ActorSystem;
import akka.io.Tcp;
import akka.io.TcpConnection;
import akka.io.TcpMessage;
import java.net.InetAddress;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The TCP connections of an actor system: those of its remoting and its gRPC port, and those that watch other nodes. Akka has no
 * public way to list them, so this class uses its internal API (decision 7).
 */
final class AkkaConnections {

    private AkkaConnections() {}

    /** Resets all connections to and from that address. Remoting then resolves the name again and reconnects. */
    static void abort(ActorSystem<?> system, InetAddress address) {
        abortBelow(Tcp.get(system).manager(), address);
    }

    private static void abortBelow(ActorRef ref, InetAddress address) {
        if (!(ref instanceof ActorRefWithCell parent)) return;
        if (parent.underlying() instanceof ActorCell cell
                && cell.actor() instanceof TcpConnection connection
                && address.equals(connection.channel().socket().getInetAddress()))
            ref.tell(TcpMessage.abort(), ActorRef.noSender());
        for (ActorRef child : CollectionConverters.asJava(parent.children())) abortBelow(child, address);
    }
}
