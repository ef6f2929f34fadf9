package akkord.protocol.services.deadletter;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.OwnWrites;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The dependencies of dead-letter copies.
 *
 * @param node this node's current settings
 * @param fetch reads from the partition's leader on any node
 * @param produce writes to the partition's leader on any node
 * @param create creates a topic with this name and settings, and completes when it is ready
 * @param messageBytesMax the largest batch that a topic accepts
 */
public record DeadLetterContext(
        MetadataCache metadata,
        Supplier<BrokerSettings> node,
        GroupConfigs groups,
        Fetch fetch,
        OwnWrites produce,
        BiFunction<String, Map<String, String>, CompletionStage<TopicImage>> create,
        ToIntFunction<TopicImage> messageBytesMax,
        Executor threads,
        DeadLetterSettings settings) {}
