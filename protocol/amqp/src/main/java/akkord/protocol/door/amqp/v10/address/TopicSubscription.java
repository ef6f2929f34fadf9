package akkord.protocol.door.amqp.v10.address;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.message.OutgoingMessage;
import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.SubscriptionFilters;
import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

/**
 * A subscription to a topic or an exchange, which is a queue that is bound to it. The queue's arguments store this definition. A
 * durable queue gets only the messages that the filters select. The consumers of any other drop the rest.
 *
 * @param queue empty for a subscription that ends with its only link, whose queue has a generated name
 */
public record TopicSubscription(
        String queue, Address.OfExchange topic, Filters filters, boolean isDurable, boolean isShared) {

    private static final String DURABLE_PREFIX = SubscriptionFilters.QUEUE_PREFIX;
    private static final String SHARED_PREFIX = "jms.shared.";

    /** Qpid JMS appends this and a suffix to a subscription's name, to make the names of its links unique. */
    private static final char DELIMITER = '|';

    private static final String EXCHANGE = "jms-exchange";
    private static final String TOPIC = "jms-topic";
    private static final String SELECTOR = "jms-selector";
    private static final String NO_LOCAL = "jms-no-local";
    private static final String SHARED = "jms-shared";

    public static TopicSubscription of(String container, String link, Source source, Address.OfExchange topic) {
        boolean isDurable = source.getDurable() != null && source.getDurable() != TerminusDurability.NONE;
        boolean isShared = Capabilities.has(source.getCapabilities(), Capabilities.SHARED);
        String name = name(container, link, source.getCapabilities());
        String queue = isDurable ? DURABLE_PREFIX + name : isShared ? SHARED_PREFIX + name : "";
        return new TopicSubscription(queue, topic, Filters.of(source, true), isDurable, isShared);
    }

    /** Looks up the durable subscription of a link that has no source. Fails with {@code not-found} if there is none. */
    public static CompletionStage<TopicSubscription> find(
            VirtualHost host, String container, String link, Symbol @Nullable [] capabilities) {
        String queue = DURABLE_PREFIX + name(container, link, capabilities);
        return claimAndFind(host, queue).thenApply(found -> {
            Map<String, String> stored =
                    found.map(info -> info.options().arguments()).orElse(Map.of());
            String exchange = stored.get(EXCHANGE);
            if (exchange == null)
                throw new AmqpException(
                        AmqpError.NOT_FOUND, "there is no durable subscription " + AmqpException.quoted(link));
            return new TopicSubscription(
                    queue,
                    new Address.OfExchange(
                            exchange, stored.getOrDefault(TOPIC, ""), exchange.equals(Exchange.AMQ_TOPIC)),
                    Filters.of(stored.getOrDefault(SELECTOR, ""), stored.containsKey(NO_LOCAL)),
                    true,
                    stored.containsKey(SHARED));
        });
    }

    /** Implements {@link SubscriptionFilters}. A queue that another protocol has declared with a wrong selector gets all messages. */
    public static Predicate<QueueMessage> storedFilter(QueueConfig queue) {
        Map<String, String> stored = queue.options().arguments();
        String name = QueueName.local(queue.name());
        String container =
                name.substring(DURABLE_PREFIX.length(), Math.max(DURABLE_PREFIX.length(), name.lastIndexOf(DELIMITER)));
        Filters filters =
                Filters.of(stored.getOrDefault(SELECTOR, ""), stored.containsKey(NO_LOCAL) && !container.isEmpty());
        if (filters.entries().isEmpty()) return message -> true;
        try {
            Predicate<OutgoingMessage> selects = filters.compile(Filters.originOf(container));
            return message -> selects.test(new OutgoingMessage(new QueueDelivery(0, 0, false, 0, message)));
        } catch (AmqpException wrongSelector) {
            return message -> true;
        }
    }

    private static CompletionStage<Optional<QueueInfo>> claimAndFind(VirtualHost host, String queue) {
        return host.owners().claimQueue(queue).thenCompose(claimed -> host.queues()
                .find(queue));
    }

    private static String name(String container, String link, Symbol @Nullable [] capabilities) {
        int delimiter = link.indexOf(DELIMITER);
        return (Capabilities.has(capabilities, Capabilities.GLOBAL) ? "" : container)
                + DELIMITER
                + (delimiter < 0 ? link : link.substring(0, delimiter));
    }

    /** The source for a client that has attached without one. */
    public Source source() {
        String key = topic.routingKey();
        return new Source()
                .setAddress(
                        topic.isTopic() ? key : "/exchange/" + topic.exchange().replace("/", "%2F") + "/" + key)
                .setDurable(TerminusDurability.UNSETTLED_STATE)
                .setExpiryPolicy(TerminusExpiryPolicy.NEVER)
                .setCapabilities(Capabilities.TOPIC);
    }

    /** Creates the queue, and returns its name. As JMS asks, an unused subscription with another topic or selector is replaced. */
    public CompletionStage<String> declare(VirtualHost host, Destinations destinations) {
        QueueOptions options = options();
        CompletionStage<Optional<QueueInfo>> existing =
                queue.isEmpty() ? completedFuture(Optional.empty()) : claimAndFind(host, queue);
        return existing.thenCompose(found -> {
                    Map<String, String> stored =
                            found.map(info -> info.options().arguments()).orElse(options.arguments());
                    if (Maps.filterKeys(stored, name -> name.startsWith("jms-")).equals(options.arguments()))
                        return completedFuture(null);
                    if (!stored.containsKey(EXCHANGE) || stored.containsKey(SHARED) != isShared)
                        throw new AmqpException(
                                AmqpError.PRECONDITION_FAILED,
                                AmqpException.quoted(queue) + " exists, and is no " + (isShared ? "shared" : "unshared")
                                        + " subscription");
                    return delete(host);
                })
                .thenCompose(free -> destinations.declare(queue, options))
                .thenApply(QueueInfo::name);
    }

    public CompletionStage<Void> bind(VirtualHost host, String declared) {
        return host.exchanges().bind(Binding.toQueue(topic.exchange(), declared, topic.routingKey()));
    }

    /** Fails with {@code resource-locked} while the subscription has a consumer. */
    public CompletionStage<Void> delete(VirtualHost host) {
        return host.queues().delete(queue, Queues.Precondition.UNUSED).handle((messages, failure) -> {
            if (failure == null) return null;
            AmqpException error = AmqpException.of(failure);
            throw error.is(AmqpError.PRECONDITION_FAILED)
                    ? new AmqpException(
                            AmqpError.RESOURCE_LOCKED,
                            "the subscription " + AmqpException.quoted(queue) + " has consumers")
                    : error;
        });
    }

    private QueueOptions options() {
        if (queue.isEmpty())
            return QueueOptions.builder()
                    .kind(QueueOptions.Kind.EXCLUSIVE)
                    .autoDelete(true)
                    .build();
        Map<String, String> arguments = new HashMap<>(Map.of(EXCHANGE, topic.exchange(), TOPIC, topic.routingKey()));
        if (!filters.selector().isEmpty()) arguments.put(SELECTOR, filters.selector());
        if (filters.noLocal()) arguments.put(NO_LOCAL, "true");
        if (isShared) arguments.put(SHARED, "true");
        return QueueOptions.builder()
                .kind(isDurable ? QueueOptions.Kind.DURABLE : QueueOptions.Kind.TEMPORARY)
                .autoDelete(!isDurable)
                .arguments(arguments)
                .build();
    }
}
