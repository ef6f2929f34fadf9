package akkord.protocol.door.amqp.v10.address;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.queue.DefaultDeadLetters;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

/** Checks and creates the queues and exchanges that one connection names, with its client's rights. Any thread. */
public final class Destinations {

    /** The cache is cleared at this size. */
    private static final int KNOWN_MAX = 64;

    private static final String TEMPORARY_TOPIC_PREFIX = "amq.temp-topic.";

    private final VirtualHost host;

    /** The queues that have existed at their last use. */
    private final Set<String> known = ConcurrentHashMap.newKeySet(2);

    private final boolean hasDefaultDeadLetters;

    public Destinations(VirtualHost host, boolean hasDefaultDeadLetters) {
        this.hasDefaultDeadLetters = hasDefaultDeadLetters;
        this.host = host;
    }

    /** Whether a message can be published without {@link #prepare}. */
    public boolean isPrepared(Address address) {
        return !(address instanceof Address.OfQueue queue) || known.contains(queue.name());
    }

    /** Creates a missing queue if the address allows that. Otherwise fails with {@code not-found}. */
    public CompletionStage<?> prepare(Address address) {
        if (address instanceof Address.OfQueue queue) return prepare(queue);
        if (address.exchange().equals(Exchange.AMQ_TOPIC)) return completedFuture(null);
        return host.exchanges()
                .find(address.exchange())
                .thenApply(found -> found.orElseThrow(() -> missing("exchange", address.exchange())));
    }

    private CompletionStage<?> prepare(Address.OfQueue queue) {
        return host.streams()
                .find(queue.name())
                .thenCompose(stream ->
                        stream.isEmpty() ? prepareQueue(queue) : CompletableFuture.<Void>completedFuture(null))
                .thenRun(() -> {
                    if (known.size() >= KNOWN_MAX) known.clear();
                    known.add(queue.name());
                });
    }

    private CompletionStage<Void> prepareQueue(Address.OfQueue queue) {
        return host.queues()
                .find(queue.name())
                .thenCompose(found -> {
                    if (found.isPresent()) return completedFuture(found.get());
                    if (!queue.isCreated()) throw missing("queue", queue.name());
                    QueueName.requireUnreserved(queue.name());
                    return declare(queue.name(), QueueOptions.DURABLE);
                })
                .thenAccept(found -> {});
    }

    /** Declares a queue. A durable one gets the {@link DefaultDeadLetters}, unless the client lacks a right for that, or their name is taken. */
    CompletionStage<QueueInfo> declare(String name, QueueOptions options) {
        Queues queues = host.queues();
        Optional<String> owner =
                QueueOwners.isSubscription(name) ? host.owners().ofNew() : Optional.empty();
        if (owner.isPresent() && options.kind() == QueueOptions.Kind.DURABLE)
            return declareOwned(name, options, owner.get());
        if (options.kind() != QueueOptions.Kind.DURABLE
                || name.equals(DefaultDeadLetters.QUEUE)
                || !hasDefaultDeadLetters) return queues.declare(name, options);
        return queues.find(DefaultDeadLetters.QUEUE)
                .thenCompose(found -> found.filter(queue -> queue.options().kind() == QueueOptions.Kind.DURABLE)
                                .isPresent()
                        ? completedFuture(found.get())
                        : queues.declare(DefaultDeadLetters.QUEUE, QueueOptions.DURABLE))
                .thenCompose(exists ->
                        queues.declare(name, options.withArgument(QueueOptions.DEFAULT_DEAD_LETTERS_ARGUMENT, "true")))
                .exceptionallyCompose(failure -> AmqpException.of(failure).closesConnection()
                        ? failedFuture(failure)
                        : queues.declare(name, options));
    }

    /** Other users may read the shared dead-letter queue, so the subscriptions of each user have their own. */
    private CompletionStage<QueueInfo> declareOwned(String name, QueueOptions options, String user) {
        Queues queues = host.queues();
        String own = DefaultDeadLetters.ofUser(user);
        QueueOptions asked = hasDefaultDeadLetters && !name.equals(own)
                ? options.withArgument(QueueOptions.DEFAULT_DEAD_LETTERS_ARGUMENT, "true")
                : options;
        return queues.declare(name, asked)
                .thenCompose(declared ->
                        DefaultDeadLetters.queueOf(declared.config()).equals(Optional.of(own))
                                ? queues.declare(own, QueueOptions.DURABLE)
                                        // Without the right to create it, the dead letters wait in the subscription.
                                        .exceptionallyCompose(failure ->
                                                AmqpException.of(failure).closesConnection()
                                                        ? failedFuture(failure)
                                                        : completedFuture(declared))
                                        .thenApply(exists -> declared)
                                : completedFuture(declared));
    }

    /** The error for a message whose queue was deleted. The next message creates the queue again. */
    public AmqpException deleted(Address.OfQueue queue) {
        known.remove(queue.name());
        return missing("queue", queue.name());
    }

    /** Creates the node of a dynamic source or target. A temporary topic is only a routing key that no other client knows. */
    public CompletionStage<Address> createTemporary(Symbol @Nullable [] capabilities) {
        if (Capabilities.isTopic(capabilities))
            return completedFuture(Address.parse(TEMPORARY_TOPIC_PREFIX + UUID.randomUUID(), true));
        return host.queues()
                .declare(
                        "",
                        QueueOptions.builder().kind(QueueOptions.Kind.EXCLUSIVE).build())
                .thenApply(queue -> new Address.OfQueue(queue.name(), false));
    }

    /** Without the right to delete it, a temporary queue stays until its connection closes. */
    public CompletionStage<?> deleteTemporary(Address address) {
        if (!(address instanceof Address.OfQueue queue)) return completedFuture(null);
        known.remove(queue.name());
        return host.queues().delete(queue.name()).exceptionally(refused -> 0L);
    }

    private static AmqpException missing(String kind, String name) {
        return new AmqpException(AmqpError.NOT_FOUND, "there is no " + kind + " " + AmqpException.quoted(name));
    }
}
