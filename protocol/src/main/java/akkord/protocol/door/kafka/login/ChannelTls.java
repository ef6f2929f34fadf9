package akkord.protocol.door.kafka.login;

import akkord.protocol.security.authentication.CheckingThread;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsMaterial;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of one listener as handlers for channels, with its newest certificates: by BoringSSL where that can be loaded. Any thread. */
public final class ChannelTls {

    private static final Logger LOG = LoggerFactory.getLogger(ChannelTls.class);

    private final TlsContexts tls;
    private final boolean isNative;
    private final Executor handshakes;
    private @Nullable Contexts contexts;

    /** Without contexts where BoringSSL does not take these keys. */
    private record Contexts(
            TlsMaterial material,
            @Nullable SslContext server,
            @Nullable SslContext client) {}

    /** @param listener an encrypted one */
    public ChannelTls(ListenerSecurity listener) {
        tls = listener.tls().orElseThrow();
        // BoringSSL lets nobody choose among the suites of TLS 1.3.
        isNative = listener.nativeTls() && tls.settings().cipherSuites().isEmpty() && OpenSsl.isAvailable();
        handshakes =
                new CheckingThread("akkord-handshakes", 2 * listener.bounds().connectionsMax());
    }

    /** Who encrypts, for the log. */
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
        SslContext context = contexts().client();
        return withoutTimeout(
                context == null
                        ? new SslHandler(tls.clientEngine(host, port), handshakes)
                        : context.newHandler(memory, host, port, handshakes));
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
        boolean isUsual = material.certificates().stream().allMatch(one -> List.of("RSA", "EC")
                .contains(one.getPublicKey().getAlgorithm()));
        if (!isNative || !isUsual) return new Contexts(material, null, null);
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
            return new Contexts(material, build(server, material), build(client, material));
        } catch (SSLException refused) {
            LOG.warn("the JDK encrypts, since BoringSSL does not take these keys: {}", reason(refused));
            return new Contexts(material, null, null);
        }
    }

    private SslContext build(SslContextBuilder builder, TlsMaterial material) throws SSLException {
        return builder.sslProvider(SslProvider.OPENSSL)
                .trustManager(material.trust())
                .protocols(tls.settings().protocols())
                .build();
    }
}
