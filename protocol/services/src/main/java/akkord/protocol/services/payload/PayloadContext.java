package akkord.protocol.services.payload;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.parser.SchemaParser;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.Executor;

/** What this package needs from its node, and the settings of {@code akkord.payloads}. */
public record PayloadContext(
        SchemaRegistry registry,
        RegistryOutage outage,
        SchemaParser parser,
        Executor executor,
        Duration timeMax,
        long decodeResponseBytes,
        long encodedBytesMax,
        int unknownIdsMax,
        int batchDecompressedBytesMax) {

    public static PayloadContext of(SchemaRegistry registry, ActorSystem<?> system) {
        return of(
                registry,
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.payload-dispatcher")),
                system.settings().config());
    }

    /** @param root the node's whole configuration */
    public static PayloadContext of(SchemaRegistry registry, Executor executor, Config root) {
        Config config = root.getConfig("akkord.payloads");
        return new PayloadContext(
                registry,
                new RegistryOutage(),
                new SchemaParser(SchemaLimits.from(root)),
                executor,
                config.getDuration("time-max"),
                config.getBytes("decode-response-size"),
                config.getBytes("encoded-size-max"),
                config.getInt("unknown-ids-max"),
                Math.toIntExact(root.getBytes("akkord.grpc.batch-decompressed-size-max")));
    }
}
