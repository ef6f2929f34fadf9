package akkord.protocol.door.kafka.peer;

import akkord.protocol.net.ChannelTls;
import akkord.protocol.security.listener.ListenerSecurity;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * The security for connections to other nodes, which follows this node's own inter-broker listener. Event loop only.
 */
public final class PeerSecurity {

    private final ListenerSecurity listener;
    private @Nullable ChannelTls tls;

    public PeerSecurity(ListenerSecurity interBroker) {
        this.listener = interBroker;
    }

    ListenerSecurity listener() {
        return listener;
    }

    /** Adds TLS to the channel. Writes are queued until the handshake completes. */
    void encrypt(Channel channel, String host, int port) {
        if (tls == null) tls = new ChannelTls(listener);
        channel.pipeline().addLast(tls.client(channel.alloc(), host, port));
    }
}
