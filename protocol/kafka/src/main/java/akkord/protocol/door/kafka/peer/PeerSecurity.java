package akkord.protocol.door.kafka.peer;

import akkord.protocol.net.ChannelTls;
import akkord.protocol.security.listener.ListenerSecurity;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/** How this node comes in at the inter-broker listeners of others: as its own would ask it to. Event loop only. */
public final class PeerSecurity {

    private final ListenerSecurity listener;
    private @Nullable ChannelTls tls;

    public PeerSecurity(ListenerSecurity interBroker) {
        this.listener = interBroker;
    }

    ListenerSecurity listener() {
        return listener;
    }

    /** Where the listener is encrypted; what is written waits for the handshake. */
    void encrypt(Channel channel, String host, int port) {
        if (tls == null) tls = new ChannelTls(listener);
        channel.pipeline().addLast(tls.client(channel.alloc(), host, port));
    }
}
