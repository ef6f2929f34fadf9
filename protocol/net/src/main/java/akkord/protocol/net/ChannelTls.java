package akkord.protocol.net;

import akkord.protocol.security.authentication.CheckingThread;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsEngine;
import akkord.protocol.security.tls.TlsMaterial;
import akkord.protocol.security.tls.TlsSettings;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS of one listener as handlers for channels, with its newest certificates. Any thread.
 *
 * <p>BoringSSL is faster than the JDK, but verifies only signatures of RSA, P-256 and P-384, and Netty cannot extend that list. So
 * the JDK serves wherever the other side may have another kind of key: at a listener that asks for client certificates, and towards
 * a node with which BoringSSL's handshake has failed.
 */
public final class ChannelTls {

    private static final Logger LOG = LoggerFactory.getLogger(ChannelTls.class);
    private static final Set<Integer> NATIVE_CURVE_BITS = Set.of(256, 384);

    private final TlsContexts tls;
    private final boolean isNative;
    private final boolean isNativeServer;
    private final Executor handshakes;
    private @Nullable Contexts contexts;

    /**
     * Null for a role that the JDK serves.
     *
     * @param jdkPeers the nodes, as host and port, with which a handshake has failed, until they show a chain that BoringSSL verifies
     */
    private record Contexts(
            TlsMaterial material,
            @Nullable SslContext server,
            @Nullable SslContext client,
            Set<String> jdkPeers) {

        Contexts(TlsMaterial material, @Nullable SslContext server, @Nullable SslContext client) {
            this(material, server, client, ConcurrentHashMap.newKeySet());
        }
    }

    /** @param listener an encrypted one */
    public ChannelTls(ListenerSecurity listener) {
        tls = listener.tls().orElseThrow();
        // BoringSSL does not allow choosing the cipher suites of TLS 1.3.
        isNative = listener.engine() != TlsEngine.JDK
                && tls.settings().cipherSuites().isEmpty()
                && OpenSsl.isAvailable();
        isNativeServer = listener.engine() == TlsEngine.BORINGSSL
                || tls.settings().clientCertificate() == TlsSettings.ClientCertificate.NONE;
        handshakes =
                new CheckingThread("akkord-handshakes", 2 * listener.bounds().connectionsMax());
    }

    /** The name of the TLS implementation, for the log. */
    public String engine() {
        return contexts().server() == null ? "the JDK" : OpenSsl.versionString();
    }

    public SslHandler server(ByteBufAllocator memory) {
        SslContext context = contexts().server();
        return withoutTimeout(
                context == null
                        ? new SslHandler(tls.serverEngine(), handshakes)
                        : context.newHandler(memory, handshakes));
    }

    public SslHandler client(ByteBufAllocator memory, String host, int port) {
        Contexts current = contexts();
        SslContext context = current.client();
        String peer = host + ":" + port;
        if (context == null) return withoutTimeout(new SslHandler(tls.clientEngine(host, port), handshakes));
        SslHandler handler = current.jdkPeers().contains(peer)
                ? new SslHandler(tls.clientEngine(host, port), handshakes)
                : context.newHandler(memory, host, port, handshakes);
        // Any failure counts: a server may close the connection before its alert has been read.
        handler.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) current.jdkPeers().add(peer);
            else if (isNativeChain(handler.engine().getSession()))
                current.jdkPeers().remove(peer);
        });
        return withoutTimeout(handler);
    }

    private static boolean isNativeChain(SSLSession session) throws SSLPeerUnverifiedException {
        return Stream.of(session.getPeerCertificates())
                .map(X509Certificate.class::cast)
                .allMatch(one -> isNativeKey(one) && one.getSigAlgName().matches(".*with(RSA|ECDSA)"));
    }

    /** Handshake and login have one deadline together. */
    private static SslHandler withoutTimeout(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    /** Why a handshake has failed, without the bytes that came: they may be a password in clear. */
    public static String reason(Throwable failure) {
        if (failure instanceof NotSslRecordException) return "it does not speak TLS";
        Set<String> messages = new LinkedHashSet<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage();
            if (message != null && messages.stream().noneMatch(outer -> outer.contains(message))) messages.add(message);
        }
        return messages.isEmpty()
                ? "the connection was closed"
                : String.join(": ", messages).replaceAll("\\p{C}", " ");
    }

    private synchronized Contexts contexts() {
        TlsMaterial material = tls.current();
        if (contexts == null || !contexts.material().equals(material)) contexts = build(material);
        return contexts;
    }

    private Contexts build(TlsMaterial material) {
        if (!isNative || !material.certificates().stream().allMatch(ChannelTls::isNativeKey))
            return new Contexts(material, null, null);
        try {
            // Without the cache, key and certificates are parsed anew for each handshake.
            SslContextBuilder server = SslContextBuilder.forServer(
                            new OpenSslCachingX509KeyManagerFactory(material.keys()))
                    .clientAuth(
                            switch (tls.settings().clientCertificate()) {
                                case NONE -> ClientAuth.NONE;
                                case REQUESTED -> ClientAuth.OPTIONAL;
                                case REQUIRED -> ClientAuth.REQUIRE;
                            });
            SslContextBuilder client = SslContextBuilder.forClient()
                    .keyManager(material.keys())
                    .endpointIdentificationAlgorithm(tls.settings().hostNameCheck());
            return new Contexts(material, isNativeServer ? build(server, material) : null, build(client, material));
        } catch (SSLException refused) {
            LOG.warn("the JDK encrypts, since BoringSSL does not take these keys: {}", reason(refused));
            return new Contexts(material, null, null);
        }
    }

    private static boolean isNativeKey(X509Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        return key instanceof ECKey curve
                ? NATIVE_CURVE_BITS.contains(curve.getParams().getOrder().bitLength())
                : key.getAlgorithm().equals("RSA");
    }

    private SslContext build(SslContextBuilder builder, TlsMaterial material) throws SSLException {
        return builder.sslProvider(SslProvider.OPENSSL)
                .trustManager(material.trust())
                .protocols(tls.settings().protocols())
                .build();
    }
}
