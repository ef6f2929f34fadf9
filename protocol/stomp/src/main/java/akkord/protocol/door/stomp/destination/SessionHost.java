package akkord.protocol.door.stomp.destination;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.QueueName;
import akkord.protocol.roster.ClientReport;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.SubscriptionOwners;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.space.Space;
import akkord.protocol.services.space.SpaceAccess;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One connection's virtual host. The default one is opened at the first use of its exchanges. Event loop only. */
public final class SessionHost {

    private final Client client;
    private final SpaceAccess space;
    private final MetadataCache metadata;
    private final boolean hasOwners;
    private final Connection connection;
    private final Executor eventLoop;
    private @Nullable VirtualHost host;

    /** Completes when the calls that wait for the opening have been made. Never fails. */
    private CompletableFuture<?> opening = completedFuture(null);

    /** @param onForcedClose ends the connection */
    public SessionHost(
            Client client,
            NodeServices node,
            Connection.Facts facts,
            Consumer<Throwable> onForcedClose,
            Executor eventLoop) {
        this.client = client;
        space = node.space();
        metadata = node.metadata();
        hasOwners = node.security().authorizer().isEnabled();
        this.eventLoop = eventLoop;
        this.connection = new Connection() {
            @Override
            public Facts facts() {
                return facts;
            }

            @Override
            public void forceClose(String reason) {
                eventLoop.execute(() -> onForcedClose.accept(new StompException(Status.Code.UNAVAILABLE, reason)));
            }
        };
    }

    /**
     * Opens the virtual host that CONNECT names. Many clients send a server's name there, so an unknown name means the default virtual
     * host if that is the only one, or if the name is this node's.
     *
     * @return the connection's queues
     */
    public CompletionStage<Queues> choose(String name, boolean isNodesName, boolean refusesUnknown) {
        if (name.isEmpty() || name.equals(VirtualHost.DEFAULT)) return completedFuture(client.queues());
        CompletionStage<VirtualHost> opened = QueueName.hostRefusal(name).isPresent()
                ? failedFuture(Status.NOT_FOUND.asRuntimeException())
                : client.virtualHost(name, connection);
        return opened.handleAsync(
                        (found, failure) -> {
                            host = found;
                            if (failure == null) return completedFuture(found.queues());
                            if (CallFailure.of(failure).code() != Status.Code.NOT_FOUND) throw CallFailure.of(failure);
                            if (refusesUnknown) throw unknown(name, "");
                            return isNodesName ? completedFuture(client.queues()) : defaultIfOnlyHost(name);
                        },
                        eventLoop)
                .thenCompose(queues -> queues);
    }

    private CompletionStage<Queues> defaultIfOnlyHost(String name) {
        return client.virtualHost(VirtualHost.DEFAULT, connection).thenApply(opened -> {
            try (opened) {
                if (opened.isOnlyHost()) return client.queues();
            }
            throw unknown(name, "; if this is a name of the node, add it to akkord.http.allowed-hosts");
        });
    }

    private static StompException unknown(String name, String hint) {
        return new StompException(
                Status.Code.NOT_FOUND,
                "there is no virtual host " + StompException.quoted(name) + ": create it, or send host:/" + hint);
    }

    /** Makes a call about the owner of a durable subscription. Without an authorizer subscriptions have none. */
    public CompletionStage<?> withOwners(Function<SubscriptionOwners, CompletionStage<?>> change) {
        return hasOwners ? call(opened -> change.apply(opened.owners()).thenRun(() -> {})) : completedFuture(null);
    }

    /** The topics behind {@code /topic/} belong to the default virtual host. Any other one uses its own exchanges of those names. */
    public Destination destination(String text) {
        Destination parsed = Destination.parse(text);
        return parsed instanceof Destination.Routed routed
                        && host != null
                        && !host.name().equals(VirtualHost.DEFAULT)
                ? new Destination.InExchange(routed.topic(), routed.key())
                : parsed;
    }

    /** Whether a result of {@link #destination} is a part of the publish/subscribe space. */
    public boolean isInSpace(Destination destination) {
        return destination instanceof Destination.Routed routed && space.includes(VirtualHost.DEFAULT, routed.topic());
    }

    public Space space() {
        return space.get();
    }

    /** Whether the topic still exists that held {@code /topic/} before the spaces were joined. */
    public boolean hasFormerTopic() {
        return metadata.image().topics().containsKey(Destination.DEFAULT_TOPIC);
    }

    /** Calls keep their order. */
    <T> CompletionStage<T> call(Function<VirtualHost, CompletionStage<T>> call) {
        if (host != null && opening.isDone()) return call.apply(host);
        CompletableFuture<CompletionStage<T>> made = opening.thenComposeAsync(
                        earlier -> host == null
                                ? client.virtualHost(VirtualHost.DEFAULT, connection)
                                : completedFuture(host),
                        eventLoop)
                .thenApplyAsync(
                        opened -> {
                            host = opened;
                            return call.apply(opened);
                        },
                        eventLoop);
        opening = made.handle((result, failure) -> null);
        return made.thenCompose(result -> result);
    }

    public String name() {
        return host == null ? VirtualHost.DEFAULT : host.name();
    }

    /** Names a queue for the list of clients. */
    public ClientReport.Origin origin(String queue) {
        return name().equals(VirtualHost.DEFAULT) || host == null
                ? ClientReport.Origin.queue(queue)
                : host.origin(queue);
    }

    /** Incomplete while the opening holds up calls. */
    CompletableFuture<?> ready() {
        return opening;
    }

    public void close() {
        opening.thenRunAsync(
                () -> {
                    if (host != null) host.close();
                },
                eventLoop);
    }
}
