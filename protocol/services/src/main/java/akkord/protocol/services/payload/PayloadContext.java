package akkord.protocol.services.payload;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metrics.Traffic;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.parser.SchemaParser;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.Executor;

/** The node's services for this package, and the settings of {@code akkord.payloads}. */
public record PayloadContext(
        SchemaRegistry registry,
        RegistryOutage outage,
        SchemaParser parser,
        Executor executor,
        Traffic traffic,
        MemoryBudget memory,
        Duration timeMax,
        long decodeResponseBytes,
        long encodedBytesMax,
        int unknownIdsMax,
        int batchDecompressedBytesMax) {

    public static PayloadContext of(SchemaRegistry registry, Traffic traffic, ActorSystem<?> system) {
        return of(
                registry,
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.payload-dispatcher")),
                traffic,
                NodeMemory.of(system),
                system.settings().config());
    }

    /** @param root the node's whole configuration */
    public static PayloadContext of(
            SchemaRegistry registry, Executor executor, Traffic traffic, MemoryBudget memory, Config root) {
        Config config = root.getConfig("akkord.payloads");
        return new PayloadContext(
                registry,
                new RegistryOutage(),
                new SchemaParser(SchemaLimits.from(root, memory)),
                executor,
                traffic,
                memory,
                config.getDuration("time-max"),
                config.getBytes("decode-response-size"),
                config.getBytes("encoded-size-max"),
                config.getInt("unknown-ids-max"),
                Math.toIntExact(root.getBytes("akkord.grpc.batch-decompressed-size-max")));
    }
}
