package akkord.protocol.security.directory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Hashtable;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.naming.CommunicationException;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.ldap.InitialLdapContext;
import javax.naming.ldap.LdapContext;
import javax.naming.ldap.StartTlsRequest;
import javax.naming.ldap.StartTlsResponse;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens connections to an LDAP directory, with TLS and timeouts. After a failure it prefers the next server. Any thread. */
public final class LdapConnections {
    private static final Logger LOG = LoggerFactory.getLogger(LdapConnections.class);

    /** JNDI takes a socket factory only as the name of a class, whose {@link #getDefault} it calls on the connecting thread. */
    private static final ThreadLocal<SocketFactory> CONNECTING = new ThreadLocal<>();

    private final LdapSettings settings;
    private final Supplier<SSLSocketFactory> tls;
    private final Duration timeout;
    private final AtomicInteger preferred = new AtomicInteger();

    public LdapConnections(LdapSettings settings, Supplier<SSLSocketFactory> tls, Duration timeout) {
        this.settings = settings;
        this.tls = tls;
        this.timeout = timeout;
    }

    /** For JNDI only. */
    public static SocketFactory getDefault() {
        return Objects.requireNonNull(CONNECTING.get(), "a lost connection is not opened again");
    }

    /** Connects and binds; anonymously if the name is empty. */
    LdapContext open(String dn, String password) throws NamingException {
        int count = settings.urls().size();
        int first = preferred.get();
        for (int attempt = 0; ; attempt++) {
            int server = (first + attempt) % count;
            try {
                return open(settings.urls().get(server), dn, password);
            } catch (NamingException failed) {
                if (LdapDirectory.isRefusal(failed)) throw failed;
                preferred.compareAndSet(server, (server + 1) % count);
                if (attempt == count - 1) throw failed;
            }
        }
    }

    @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI takes a Hashtable; no object is looked up
    private LdapContext open(String url, String dn, String password) throws NamingException {
        boolean isLdaps = url.startsWith("ldaps:");
        LdapSocket socket = new LdapSocket(isLdaps ? tls.get() : SocketFactory.getDefault());
        CONNECTING.set(socket);
        // JNDI has no timeout for the handshake of StartTLS.
        CompletableFuture<Void> opened = new CompletableFuture<>();
        opened.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).whenCompleteAsync((none, failure) -> {
            if (failure != null) socket.close();
        });
        try {
            LdapContext context = new InitialLdapContext(
                    new Hashtable<>(Map.of(
                            Context.INITIAL_CONTEXT_FACTORY,
                            "com.sun.jndi.ldap.LdapCtxFactory",
                            Context.PROVIDER_URL,
                            url,
                            "java.naming.ldap.version",
                            "3",
                            "java.naming.ldap.attributes.binary",
                            SecurityIds.ATTRIBUTE,
                            "java.naming.ldap.factory.socket",
                            LdapConnections.class.getName(),
                            "com.sun.jndi.ldap.connect.timeout",
                            Long.toString(timeout.toMillis()),
                            "com.sun.jndi.ldap.read.timeout",
                            Long.toString(timeout.toMillis()))),
                    null);
            // From here on JNDI cannot reconnect by itself, which would send the password without StartTLS.
            CONNECTING.remove();
            if (!isLdaps && settings.startTls()) startTls(context);
            if (!dn.isEmpty()) {
                context.addToEnvironment(Context.SECURITY_AUTHENTICATION, "simple");
                context.addToEnvironment(Context.SECURITY_PRINCIPAL, dn);
                context.addToEnvironment(Context.SECURITY_CREDENTIALS, password);
                context.reconnect(null);
            }
            opened.complete(null);
            return context;
        } finally {
            CONNECTING.remove();
            opened.cancel(false);
        }
    }

    private void startTls(LdapContext context) throws CommunicationException {
        try {
            ((StartTlsResponse) context.extendedOperation(new StartTlsRequest())).negotiate(tls.get());
        } catch (IOException | NamingException failed) {
            CommunicationException wrapped =
                    new CommunicationException("StartTLS has failed (" + LdapSettings.BLOCK + "start-tls)");
            wrapped.initCause(failed);
            throw wrapped;
        }
    }

    static void close(LdapContext context) {
        try {
            context.close();
        } catch (NamingException broken) {
            LOG.debug("an LDAP connection did not close cleanly", broken);
        }
    }

    /** Makes the one unconnected socket that JNDI asks for when it has a connect timeout, and can close it. */
    private static final class LdapSocket extends SocketFactory {
        private final SocketFactory factory;
        private volatile @Nullable Socket made;

        LdapSocket(SocketFactory factory) {
            this.factory = factory;
        }

        void close() {
            Socket socket = made;
            try {
                if (socket != null) socket.close();
            } catch (IOException broken) {
                LOG.debug("an LDAP socket did not close cleanly", broken);
            }
        }

        @Override
        public Socket createSocket() throws IOException {
            Socket socket = factory.createSocket();
            socket.setTcpNoDelay(true);
            made = socket;
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return factory.createSocket(host, port);
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
            return factory.createSocket(host, port, local, localPort);
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return factory.createSocket(host, port);
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
            return factory.createSocket(host, port, local, localPort);
        }
    }
}
