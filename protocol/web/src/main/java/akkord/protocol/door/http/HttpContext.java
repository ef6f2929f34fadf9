package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akkord.protocol.door.grpc.port.PortAccess;
import com.google.common.net.HostAndPort;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * The node's address and state, for the HTTP door and its routes.
 *
 * <p>
 *
 * @param host the advertised host
 * @param isCutOff whether most other nodes are unreachable from this one
 * @param stopping completes when the node accepts no more connections
 */
public record HttpContext(
        ActorSystem<?> system,
        PortAccess access,
        String host,
        int port,
        String version,
        BooleanSupplier isCutOff,
        CompletionStage<?> stopping) {

    /** The block {@code akkord.http}. */
    public Config config() {
        return system.settings().config().getConfig("akkord.http");
    }

    /** This node's base URL, without a trailing slash. */
    public String url() {
        String advertised = config().getString("advertised-url");
        if (!advertised.isEmpty()) return advertised.replaceFirst("/$", "");
        return (access.isEncrypted() ? "https://" : "http://") + HostAndPort.fromParts(host, port);
    }

    /** Completes after {@code pause}. */
    public CompletionStage<Done> after(Duration pause) {
        return akka.pattern.Patterns.after(pause, system, () -> completedFuture(Done.done()));
    }
}
