package akkord.protocol.services.access;

import akka.actor.typed.ActorSystem;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import akka.grpc.GrpcClientSettings;
import akkord.protocol.address.HostLookup;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.security.listener.ListenerSecurity;
import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NegotiationType;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * Client settings for the gRPC ports of other nodes: with the TLS of this node's port, and authenticated as a node. The
 * other node checks no rights and counts no quotas, so a forwarded client request must have passed {@link
 * GuardedServices} on this node.
 */
public record PeerPorts(ActorSystem<?> system, DoorSecurity security) {

    /** The header in which a node sends a token derived from the cluster's secret. */
    public static final String NODE_HEADER = "akkord-node";

    private static final long PING_EVERY_SECONDS = 10;
    private static final long ANSWER_WITHIN_SECONDS = 10;

    public GrpcClientSettings of(NodeImage node) {
        return of(node, channel -> channel);
    }

    /** @param special applies additional channel settings */
    public GrpcClientSettings of(NodeImage node, UnaryOperator<NettyChannelBuilder> special) {
        return GrpcClientSettings.usingServiceDiscovery(bracketedHost(node), new NodeDiscovery(node), system)
                .withDefaultPort(node.grpcPort())
                .withTls(false)
                .withCallCredentials(new NodeToken(security.listener()))
                .withChannelBuilderOverrides(channel -> special.apply(prepared(channel)));
    }

    static String bracketedHost(NodeImage node) {
        return node.host().contains(":") ? "[" + node.host() + "]" : node.host();
    }

    /** The same TLS and authentication, for a channel of grpc-java. */
    public ChannelCredentials credentials() {
        return CompositeChannelCredentials.create(
                security.listener()
                        .tls()
                        .map(tls -> NettySslContextChannelCredentials.create(new RenewedClientTls(tls)))
                        .orElseGet(InsecureChannelCredentials::create),
                new NodeToken(security.listener()));
    }

    /** Adds TLS, and keep-alive pings that detect a peer that died without closing the connection. */
    private NettyChannelBuilder prepared(NettyChannelBuilder channel) {
        security.listener().tls().ifPresent(tls -> channel.negotiationType(NegotiationType.TLS)
                .sslContext(new RenewedClientTls(tls)));
        return channel.keepAliveTime(PING_EVERY_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(ANSWER_WITHIN_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true);
    }

    /** Hands Akka gRPC a resolved address. Given only a name, it would resolve it on the default dispatcher. */
    private static final class NodeDiscovery extends ServiceDiscovery {
        private final NodeImage node;

        NodeDiscovery(NodeImage node) {
            this.node = node;
        }

        @Override
        public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
            return FutureConverters.asScala(
                    HostLookup.SYSTEM.toConnect(node.host()).thenApply(address -> {
                        ResolvedTarget target =
                                new ResolvedTarget(node.host(), Option.apply(node.grpcPort()), Option.apply(address));
                        return new Resolved(
                                lookup.serviceName(),
                                CollectionConverters.asScala(List.of(target)).toList());
                    }));
        }
    }

    private static final class NodeToken extends CallCredentials {
        private static final Metadata.Key<String> KEY = Metadata.Key.of(NODE_HEADER, Metadata.ASCII_STRING_MARSHALLER);

        private final ListenerSecurity listener;

        NodeToken(ListenerSecurity listener) {
            this.listener = listener;
        }

        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
            String method = request.getMethodDescriptor().getFullMethodName();
            Metadata metadata = new Metadata();
            metadata.put(
                    KEY, listener.secret().map(secret -> secret.token(method)).orElse("no secret"));
            applier.apply(metadata);
        }
    }
}
