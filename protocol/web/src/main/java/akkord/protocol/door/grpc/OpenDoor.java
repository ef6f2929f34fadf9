package akkord.protocol.door.grpc;

import akka.stream.javadsl.Tcp.ServerBinding;
import akkord.protocol.door.grpc.port.HttpPort;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.HealthService;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The gRPC port while it accepts connections. */
public final class OpenDoor implements Door.Open {

    private final ServerBinding binding;
    private final HttpPort connections;
    private final HealthService health;
    private final Duration deadline;

    OpenDoor(ServerBinding binding, HttpPort connections, HealthService health, Duration deadline) {
        this.binding = binding;
        this.connections = connections;
        this.health = health;
        this.deadline = deadline;
    }

    public int port() {
        return binding.localAddress().getPort();
    }

    /** Sets the health to NOT_SERVING and accepts no new connections. Calls in progress continue. */
    @Override
    public CompletionStage<Void> unbind() {
        health.stop();
        return binding.unbind().thenApply(done -> null);
    }

    /** After {@link #unbind}: waits for the calls in progress, then ends those that are left and all connections. */
    @Override
    public CompletionStage<Void> drain() {
        return unbind().thenCompose(unbound -> connections.terminate(deadline)).thenApply(done -> null);
    }
}
