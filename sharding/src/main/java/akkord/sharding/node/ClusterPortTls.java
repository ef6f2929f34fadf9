package akkord.sharding.node;

import akka.remote.artery.tcp.SSLEngineProvider;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.tls.ClusterTls;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * The TLS engines of Akka's remoting, with keys derived from the cluster secret. The handshake authenticates the peer,
 * so no session check is needed afterwards.
 */
final class ClusterPortTls implements SSLEngineProvider {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterPortTls.class);

    /** The minimum interval between warnings: a node with another secret retries several times a second. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterTls tls;
    private final HalfHandshakes halfHandshakes;

    ClusterPortTls(ClusterSecret secret, int handshakesMax) {
        tls = new ClusterTls(
                secret.seeds(),
                rateLimited(
                        "a connection among nodes was refused: the other side does not have this node's akkord.cluster.secret"));
        halfHandshakes = new HalfHandshakes(
                handshakesMax,
                rateLimited("closing a connection to the cluster port: it has not finished its handshake, and "
                        + handshakesMax + " later ones have come (akkord.cluster.handshakes-max)"));
    }

    private static Runnable rateLimited(String warning) {
        AtomicLong quietUntilNanos = new AtomicLong(System.nanoTime());
        return () -> {
            long now = System.nanoTime();
            if (now - quietUntilNanos.get() < 0) return;
            quietUntilNanos.set(now + QUIET_NANOS);
            LOG.warn(warning);
        };
    }

    @Override
    public SSLEngine createServerSSLEngine(String host, int port) {
        SSLEngine engine = tls.serverEngine();
        halfHandshakes.add(engine);
        return engine;
    }

    @Override
    public SSLEngine createClientSSLEngine(String host, int port) {
        return tls.clientEngine();
    }

    @Override
    public Option<Throwable> verifyClientSession(String host, SSLSession session) {
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String host, SSLSession session) {
        return Option.empty();
    }
}
