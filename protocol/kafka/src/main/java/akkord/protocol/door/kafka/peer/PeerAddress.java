package akkord.protocol.door.kafka.peer;

import akkord.protocol.address.HostLookup;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.net.Transport;
import akkord.protocol.security.listener.ListenerSecurity;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Where another node's Kafka port is, and how it is reached.
 *
 * @param receiveBufferBytes of the socket; the system's own choice where it is not positive
 */
public record PeerAddress(String host, int port, Transport transport, Duration connectTimeout, int receiveBufferBytes) {

    /**
     * Uses the node's listener with the name of this node's inter-broker listener, or else the node's own inter-broker
     * listener.
     */
    public static PeerAddress of(
            NodeImage node,
            PeerSecurity security,
            Transport transport,
            Duration connectTimeout,
            int receiveBufferBytes) {
        return node.listener(security.listener().name())
                .map(at -> new PeerAddress(at.host(), at.port(), transport, connectTimeout, receiveBufferBytes))
                .orElseGet(() -> of(node, transport, connectTimeout, receiveBufferBytes));
    }

    public static PeerAddress of(NodeImage node, Transport transport, Duration connectTimeout, int receiveBufferBytes) {
        return new PeerAddress(node.host(), node.kafkaPort(), transport, connectTimeout, receiveBufferBytes);
    }

    /**
     * Connects, and performs the TLS handshake and the login that {@code security} requires.
     *
     * @param done receives the open connection or the failure; runs in {@code loop}, like {@code listener}
     */
    public void connect(
            EventLoop loop,
            PeerSecurity security,
            PeerRequests requests,
            PeerChannel.Listener listener,
            BiConsumer<@Nullable PeerChannel, @Nullable Throwable> done) {
        // Given a name, Netty would resolve it in the event loop.
        HostLookup.SYSTEM
                .toConnect(host)
                .whenCompleteAsync(
                        (address, unknown) -> {
                            if (unknown != null) done.accept(null, unknown);
                            else
                                bootstrap(loop).connect(address, port).addListener((ChannelFutureListener) attempt -> {
                                    if (attempt.isSuccess())
                                        enter(attempt.channel(), security, requests, listener, done);
                                    else done.accept(null, attempt.cause());
                                });
                        },
                        loop);
    }

    private void enter(
            Channel channel,
            PeerSecurity security,
            PeerRequests requests,
            PeerChannel.Listener listener,
            BiConsumer<@Nullable PeerChannel, @Nullable Throwable> done) {
        ListenerSecurity asked = security.listener();
        boolean isEncrypted = asked.protocol().isEncrypted();
        if (isEncrypted) security.encrypt(channel, host, port);
        PeerChannel open = new PeerChannel(channel, requests, listener, isEncrypted);
        channel.pipeline().addLast(open);
        if (asked.secret().isEmpty()) {
            done.accept(open, null);
            return;
        }
        new PeerLogin(
                        open,
                        asked.secret().orElseThrow(),
                        requests.clientId(),
                        asked.bounds().requestBytesMax())
                .begin(channel.eventLoop(), asked.bounds().timeout())
                .whenComplete((in, failure) -> {
                    if (failure == null) open.use(requests, listener);
                    done.accept(failure == null ? open : null, failure);
                });
    }

    private Bootstrap bootstrap(EventLoop loop) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(transport.clientChannel())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .handler(new ChannelInboundHandlerAdapter());
        if (receiveBufferBytes > 0) bootstrap.option(ChannelOption.SO_RCVBUF, receiveBufferBytes);
        return bootstrap;
    }
}
