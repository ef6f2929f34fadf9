package akkord.protocol.services.registry;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schemas.SchemaLimits;
import com.google.common.base.Suppliers;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the service {@code Schemas} needs from its node.
 *
 * @param executor runs parsers and comparisons
 * @param limits of the schema formats; read at the first request, so that an unused registry loads none of their classes
 */
public record RegistryContext(
        SchemaRegistry registry,
        Executor executor,
        Supplier<SchemaLimits> limits,
        int lanes,
        int waitingMax,
        Duration timeout) {

    /** @param root the node's whole configuration */
    public static RegistryContext of(SchemaRegistry registry, Executor executor, MemoryBudget memory, Config root) {
        Config config = root.getConfig("akkord.schema-registry");
        return new RegistryContext(
                registry,
                executor,
                Suppliers.memoize(() -> SchemaLimits.from(root, memory)),
                Math.max(1, config.getInt("parsed-at-a-time-max")),
                config.getInt("requests-max"),
                config.getDuration("request-timeout"));
    }
}
