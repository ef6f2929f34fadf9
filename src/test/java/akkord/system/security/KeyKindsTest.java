package akkord.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.net.ChannelTls;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.system.http.Http;
import com.typesafe.config.ConfigFactory;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Handshakes at the Kafka port between nodes with keys of all kinds, also mixed, as they are while certificates are replaced. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class KeyKindsTest {

    @TempDir
    static Path folder;

    private static Authority authority;
    private static Authority.Issued usual;
    private static EventLoopGroup loop;

    @BeforeAll
    static void start() throws IOException {
        authority = new Authority(folder);
        usual = authority.issue("usual");
        loop = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    }

    @AfterAll
    static void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** Newer JDKs rule out DSA in {@code jdk.tls.disabledAlgorithms}, for Kafka too. */
    static Stream<KeyKind> kindsThatTheJdkAllows() throws Exception {
        String[] suites = SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites();
        boolean allowsDsa = Stream.of(suites).anyMatch(suite -> suite.contains("_DSS_"));
        return Stream.of(KeyKind.values()).filter(kind -> kind != KeyKind.DSA || allowsDsa);
    }

    @ParameterizedTest
    @MethodSource("kindsThatTheJdkAllows")
    void aKeyServesInBothRoles(KeyKind kind) throws Exception {
        Authority.Issued key = authority.issue(kind.name(), kind);
        for (String protocol : kind == KeyKind.DSA ? new String[] {"TLSv1.2"} : new String[] {"TLSv1.2", "TLSv1.3"})
            for (String clientAuth : new String[] {"none", "required"}) {
                String what = protocol + ", ssl.client.auth=" + clientAuth;
                ChannelTls ofKind = tls(key, protocol, clientAuth);
                ChannelTls ofUsual = tls(usual, protocol, clientAuth);
                assertThat(handshake(ofKind, ofKind)).as(what).isEmpty();
                assertThat(handshake(ofKind, ofUsual)).as(what).isEmpty();
                // This client learns from its first connection that BoringSSL does not verify the server's key.
                handshake(ofUsual, ofKind);
                assertThat(handshake(ofUsual, ofKind)).as(what).isEmpty();
            }
    }

    private static ChannelTls tls(Authority.Issued key, String protocol, String clientAuth) {
        BrokerSettings settings = BrokerSettings.of(Map.of(
                "security.inter.broker.protocol",
                "SSL",
                "ssl.keystore.location",
                key.store().toString(),
                "ssl.truststore.location",
                authority.certificate().toString(),
                "ssl.enabled.protocols",
                protocol,
                "ssl.client.auth",
                clientAuth));
        return new ChannelTls(
                NodeSecurity.of(settings, ConfigFactory.defaultReference(), Optional.empty(), () -> SecurityImage.EMPTY)
                        .interBroker());
    }

    /** Why it has failed, at either side; empty if it has not. */
    private static String handshake(ChannelTls client, ChannelTls server) throws InterruptedException {
        SslHandler connecting = client.client(ByteBufAllocator.DEFAULT, "localhost", 9092);
        SslHandler accepting = server.server(ByteBufAllocator.DEFAULT);
        CompletableFuture<String> outcome = outcome(connecting).thenCombine(outcome(accepting), String::concat);
        Channel port = new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childHandler(accepting)
                .bind(LocalAddress.ANY)
                .sync()
                .channel();
        Channel channel = new Bootstrap()
                .group(loop)
                .channel(LocalChannel.class)
                .handler(connecting)
                .connect(port.localAddress())
                .sync()
                .channel();
        try {
            return Http.await(outcome);
        } finally {
            channel.close();
            port.close();
        }
    }

    private static CompletableFuture<String> outcome(SslHandler side) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        side.handshakeFuture()
                .addListener(done -> outcome.complete(done.isSuccess() ? "" : ChannelTls.reason(done.cause())));
        return outcome;
    }
}
