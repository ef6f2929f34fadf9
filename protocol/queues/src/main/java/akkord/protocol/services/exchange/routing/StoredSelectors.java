package akkord.protocol.services.exchange.routing;

import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Instance;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.exchange.core.Destination;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.SubscriptionFilters;
import com.google.common.cache.CacheBuilder;
import java.util.Map;
import java.util.function.Predicate;

/** Keeps the messages that a durable subscription does not want out of its queue, where they would count against its limits. Any thread. */
final class StoredSelectors {
    private static final int COMPILED_MAX = 10_000;

    private final ExchangeContext context;

    /** A subscription with another selector has another queue, so an entry is never outdated. */
    private final Map<Instance, Predicate<QueueMessage>> compiled = CacheBuilder.newBuilder()
            .maximumSize(COMPILED_MAX)
            .<Instance, Predicate<QueueMessage>>build()
            .asMap();

    StoredSelectors(ExchangeContext context) {
        this.context = context;
    }

    boolean exclude(String host, Destination to, QueueMessage message) {
        Instance queue = to.instance();
        String name = to.endpoint().name();
        if (queue == null
                || to.endpoint().kind() != Endpoint.Kind.QUEUE
                || !name.startsWith(SubscriptionFilters.QUEUE_PREFIX)) return false;
        Predicate<QueueMessage> wants = compiled.computeIfAbsent(
                queue, first -> QueueConfig.find(context.metadata().image(), QueueName.in(host, name))
                        .filter(topic -> topic.id().toString().equals(queue.owner()))
                        .flatMap(QueueConfig::of)
                        .map(context.filters()::of)
                        .orElse(null));
        return wants != null && !wants.test(message);
    }
}
