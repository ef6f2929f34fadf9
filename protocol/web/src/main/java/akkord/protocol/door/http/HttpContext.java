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
 * What the door and its routes know of their node.
 *
 * @param host as it is advertised
 * @param isCutOff whether the node hears most of the others no more
 * @param stopping completes when the node takes no more connections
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

    /** Of this very node, without a slash at its end. */
    public String url() {
        String advertised = config().getString("advertised-url");
        if (!advertised.isEmpty()) return advertised.replaceFirst("/$", "");
        return (access.isEncrypted() ? "https://" : "http://") + HostAndPort.fromParts(host, port);
    }

    /** Completes after so long. */
    public CompletionStage<Done> after(Duration pause) {
        return akka.pattern.Patterns.after(pause, system, () -> completedFuture(Done.done()));
    }
}
