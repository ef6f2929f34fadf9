package akkord.protocol.services.access;

import akka.actor.ClassicActorSystemProvider;
import akka.grpc.GrpcClientSettings;
import akka.grpc.javadsl.AkkaGrpcClient;
import akkord.protocol.metadata.NodeImage;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Caches one gRPC client for each other node, and replaces it when that node restarts. Any thread. */
public final class PeerClients<C extends AkkaGrpcClient> {

    private final PeerPorts ports;
    private final BiFunction<GrpcClientSettings, ClassicActorSystemProvider, C> create;
    private final UnaryOperator<NettyChannelBuilder> channel;
    private final Map<Integer, Peer<C>> peers = new HashMap<>();

    private record Peer<C>(NodeImage node, C client) {}

    /** @param channel applies additional channel settings */
    public PeerClients(
            PeerPorts ports,
            BiFunction<GrpcClientSettings, ClassicActorSystemProvider, C> create,
            UnaryOperator<NettyChannelBuilder> channel) {
        this.ports = ports;
        this.create = create;
        this.channel = channel;
    }

    public synchronized C of(NodeImage node) {
        Peer<C> peer = peers.get(node.id());
        if (peer != null && peer.node().incarnation().equals(node.incarnation())) return peer.client();
        if (peer != null) peer.client().close();
        C client = create.apply(ports.of(node, channel), ports.system());
        peers.put(node.id(), new Peer<>(node, client));
        return client;
    }
}
