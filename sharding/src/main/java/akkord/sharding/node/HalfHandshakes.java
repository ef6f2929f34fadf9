package akkord.sharding.node;

import akka.actor.ActorCell$;
import akka.actor.ActorRef;
import akka.stream.StreamTcpException;
import akka.stream.impl.FanIn;
import akka.stream.impl.io.TLSActor;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Limits pending TLS handshakes on the cluster port, each of which holds 100 KiB of heap. A connection is closed if its
 * handshake is unfinished when {@code countMax} later ones have arrived. Akka's remoting has no such limit and exposes
 * neither socket nor address, so this class uses its internal API (decision 23). There is no timeout, because nodes
 * watch each other through idle connections. Thread-safe.
 */
final class HalfHandshakes {

    private final int countMax;
    private final Runnable onClosed;
    private final Queue<Accepted> latest = new ArrayDeque<>();

    /** @param owner the actor that drives the engine */
    private record Accepted(SSLEngine engine, ActorRef owner) {

        boolean isPending() {
            try {
                engine.getSession().getPeerCertificates();
                return false;
            } catch (SSLPeerUnverifiedException notYet) {
                return !engine.isInboundDone();
            }
        }
    }

    HalfHandshakes(int countMax, Runnable onClosed) {
        this.countMax = countMax;
        this.onClosed = onClosed;
    }

    /** Must be called while Akka requests an engine, which is in the constructor of the owning actor. */
    synchronized void add(SSLEngine engine) {
        ActorRef owner = ActorCell$.MODULE$
                .contextStack()
                .get()
                .find(Objects::nonNull)
                .get()
                .self();
        latest.add(new Accepted(engine, owner));
        if (latest.size() <= countMax) return;
        Accepted oldest = latest.remove();
        if (!oldest.isPending()) return;
        // As if its socket had broken. An actor that is merely stopped leaves the socket open.
        oldest.owner()
                .tell(
                        new FanIn.OnError(TLSActor.TransportIn(), new StreamTcpException("no handshake")),
                        ActorRef.noSender());
        onClosed.run();
    }
}
