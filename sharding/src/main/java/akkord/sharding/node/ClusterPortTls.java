package akkord.sharding.node;

import akka.remote.artery.tcp.SSLEngineProvider;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.tls.ClusterTls;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/** The engines of Akka's remoting, keyed by the cluster's secret. The handshake decides; nothing is left to verify after it. */
final class ClusterPortTls implements SSLEngineProvider {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterPortTls.class);

    /** A node with another secret tries several times a second. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterTls tls;
    private volatile long quietUntilNanos = System.nanoTime();

    ClusterPortTls(ClusterSecret secret) {
        tls = new ClusterTls(secret.seeds(), this::stranger);
    }

    private void stranger() {
        long now = System.nanoTime();
        if (now - quietUntilNanos < 0) return;
        quietUntilNanos = now + QUIET_NANOS;
        LOG.warn(
                "a connection among nodes was refused: the other side does not have this node's akkord.cluster.secret");
    }

    @Override
    public SSLEngine createServerSSLEngine(String host, int port) {
        return tls.serverEngine();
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
