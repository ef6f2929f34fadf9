package akkord.protocol.services.access;

import akkord.protocol.security.pem.Http2Suites;
import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsMaterial;
import akkord.protocol.security.tls.TlsSettings;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * TLS for a channel to another node. A channel outlives its connections, so each new connection uses the current keys.
 */
final class RenewedClientTls extends SslContext {
    private final TlsContexts tls;
    private final SslContext first;

    RenewedClientTls(TlsContexts tls) {
        this.tls = tls;
        this.first = current();
    }

    private SslContext current() {
        TlsMaterial material = tls.current();
        TlsSettings settings = tls.settings();
        SslContextBuilder builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .keyManager(material.keys())
                .trustManager(material.trust())
                .protocols(settings.protocols());
        if (settings.cipherSuites().isEmpty()) builder.ciphers(Http2Suites.ALL, SupportedCipherSuiteFilter.INSTANCE);
        else builder.ciphers(settings.cipherSuites());
        try {
            if (Objects.requireNonNullElse(settings.hostNameCheck(), "").isEmpty())
                builder.trustManager(new AnyHostTrust(material));
            return builder.build();
        } catch (IOException unfit) {
            throw new IllegalStateException("the keys of the gRPC port cannot be used to call other nodes", unfit);
        }
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return current().newEngine(allocator, host, port);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current().newEngine(allocator);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return first.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // deprecated, but abstract in SslContext
    public io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return first.applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return first.sessionContext();
    }
}
