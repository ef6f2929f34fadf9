package akkord.protocol.door.stomp.destination;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.VirtualHost;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One connection's access to the exchanges of the default virtual host, which is opened at its first use. Event loop only. */
public final class DefaultHost {

    private final Client client;
    private final Connection connection;
    private final Executor eventLoop;
    private @Nullable VirtualHost host;

    /** Completes when the calls that wait for the opening have been made. Never fails. */
    private CompletableFuture<?> opening = completedFuture(null);

    /** @param onForcedClose ends the connection */
    public DefaultHost(Client client, Connection.Facts facts, Consumer<Throwable> onForcedClose, Executor eventLoop) {
        this.client = client;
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
