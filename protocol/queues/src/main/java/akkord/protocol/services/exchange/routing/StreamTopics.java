package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.StreamName;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds the plain topic that a queue's name stands for. It checks no rights. Any thread. */
final class StreamTopics {
    private static final int KNOWN_MAX = 10_000;

    private final MetadataCache metadata;
    private final CombinedQueues queues;

    /** The topics whose name no temporary queue has. Only a queue that is older than the topic can have it. */
    private final Map<TopicId, String> known = CacheBuilder.newBuilder()
            .maximumSize(KNOWN_MAX)
            .<TopicId, String>build()
            .asMap();

    StreamTopics(MetadataCache metadata, CombinedQueues queues) {
        this.metadata = metadata;
        this.queues = queues;
    }

    /** Completes at once, except at a topic's first use. @param name in the cluster */
    CompletableFuture<Optional<String>> find(String name) {
        TopicImage topic = plainTopic(name);
        if (topic == null) return completedFuture(Optional.empty());
        if (known.containsKey(topic.id())) return completedFuture(Optional.of(topic.name()));
        return queues.find(name).toCompletableFuture().thenApply(queue -> {
            if (queue.isEmpty()) known.put(topic.id(), topic.name());
            return found(name);
        });
    }

    /** The result of an earlier {@link #find}. */
    Optional<String> found(String name) {
        return known.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(plainTopic(name)).map(topic -> known.get(topic.id()));
    }

    /** Completes when {@link #found} can answer for all the routing keys of a message of the default exchange. */
    CompletableFuture<?> lookUp(String host, String key, List<String> moreKeys) {
        CompletableFuture<?> all = QueueName.hasHost(key) ? completedFuture(null) : find(QueueName.in(host, key));
        for (String each : moreKeys) all = CompletableFuture.allOf(all, lookUp(host, each, List.of()));
        return all;
    }

    /** Finds only the streams that belong to their virtual host, and so have the rights of its queues. Needs no earlier {@link #find}. */
    Optional<String> declared(String name) {
        return Optional.ofNullable(plainTopic(name))
                .filter(topic -> StreamName.resource(name, metadata.image()).inHost() != null)
                .map(TopicImage::name);
    }

    private @Nullable TopicImage plainTopic(String name) {
        if (name.isEmpty() || name.startsWith("amq.") || queues.isDurable(name)) return null;
        TopicImage topic = metadata.image().topics().get(QueueName.topic(name));
        return topic == null || topic.config().containsKey(QueueConfig.KEY) ? null : topic;
    }
}
