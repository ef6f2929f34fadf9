package akkord.protocol.services.queue.temporary;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Instance;
import akkord.protocol.grpc.v1.AlterQueueRequest;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One connection's access to durable and temporary queues, which share their names. It checks no rights. Any thread. */
public final class CombinedQueues implements Queues {

    private final Queues durable;
    private final ConnectionAccess temporary;
    private final MetadataCache metadata;

    /** @param durable its {@code find} completes at once, so choosing the kind keeps the order of calls */
    CombinedQueues(Queues durable, ConnectionAccess temporary, MetadataCache metadata) {
        this.durable = durable;
        this.temporary = temporary;
        this.metadata = metadata;
    }

    /** A new name for a temporary queue on this node, which only this connection can declare. */
    public String generateName() {
        return temporary.generateName();
    }

    /** Whether the name has the form of {@link #generateName}'s results. */
    public static boolean isGenerated(String name) {
        return GeneratedNames.node(name).isPresent();
    }

    /** Identifies the queue for a binding. Fails if it is missing, or exclusive to another connection. */
    public CompletionStage<Instance> instanceToBind(String name) {
        if (kindOf(name).equals(temporary)) return temporary.instanceToBind(name);
        return QueueConfig.find(metadata.image(), name)
                .<CompletionStage<Instance>>map(topic -> CompletableFuture.completedFuture(Instance.of(topic.id())))
                .orElseGet(() -> refused(QueueHost.unknown(name)));
    }

    /** Fails if the temporary queue of that name would refuse the messages now. */
    public CompletionStage<Void> checkRoom(String name, List<QueueMessage> messages) {
        return find(name)
                .thenCompose(found -> found.filter(queue -> QueueMessage.mustFit(queue.options(), messages))
                                .isEmpty()
                        ? completedFuture(null)
                        : temporary.checkRoom(name, messages));
    }

    /** Changes a temporary queue's own options. */
    public CompletionStage<QueueInfo> alterTemporary(AlterQueueRequest change) {
        return temporary.alter(change);
    }

    /** Publishes to a bound queue. The caller has checked {@link Instance#existsIn}. */
    public CompletionStage<Void> publish(String name, Instance queue, List<QueueMessage> messages) {
        return queue.node() == Instance.NO_NODE
                ? durable.publish(name, messages)
                : temporary.publish(name, queue, messages);
    }

    @Override
    public CompletionStage<QueueInfo> declare(String name, QueueOptions options) {
        if (options.kind() == QueueOptions.Kind.DURABLE) return declareDurable(name, options);
        return temporaryRefusal(name, options)
                .map(CombinedQueues::<QueueInfo>refused)
                .orElseGet(() -> temporary.declare(name, options));
    }

    @Override
    public CompletionStage<Optional<QueueInfo>> find(String name) {
        return kindOf(name).find(name);
    }

    @Override
    public CompletionStage<QueueDescription> describe(String name) {
        return kindOf(name).describe(name);
    }

    @Override
    public CompletionStage<List<QueueInfo>> list() {
        return temporary.list().thenCombine(durable.list(), (inMemory, stored) -> {
            Map<String, QueueInfo> byName = new TreeMap<>();
            inMemory.forEach(queue -> byName.put(queue.name(), queue));
            stored.forEach(queue -> byName.put(queue.name(), queue));
            return List.copyOf(byName.values());
        });
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        return kindOf(name).purge(name);
    }

    @Override
    public CompletionStage<Long> delete(String name, Precondition... only) {
        return kindOf(name).delete(name, only);
    }

    @Override
    public CompletionStage<Void> publish(String name, List<QueueMessage> messages) {
        return kindOf(name).publish(name, messages);
    }

    @Override
    public CompletionStage<Subscription> consume(String name, ConsumeOptions options, DeliveryListener listener) {
        return kindOf(name).consume(name, options, listener);
    }

    @Override
    public CompletionStage<List<QueueDelivery>> browse(String name, long fromId, int countMax) {
        return kindOf(name).browse(name, fromId, countMax);
    }

    @Override
    public void close() {
        durable.close();
        temporary.close();
    }

    /** A name that cannot be a temporary queue's goes to the durable queues, which refuse it without asking other nodes. */
    private Queues kindOf(String name) {
        boolean isGenerated = GeneratedNames.node(name).isPresent();
        if (!isGenerated && (isDurable(name) || QueueName.refusal(name).isPresent())) return durable;
        return temporary;
    }

    public boolean isDurable(String name) {
        return durable.find(name).toCompletableFuture().join().isPresent();
    }

    private CompletionStage<QueueInfo> declareDurable(String name, QueueOptions options) {
        if (GeneratedNames.node(name).isPresent())
            return refused(new Refusal(
                    ErrorCode.INVALID_TOPIC_EXCEPTION,
                    "\"" + name + "\" has the form of a generated name, which only temporary queues have"));
        return find(name).thenCompose(existing -> {
            if (existing.isEmpty() || existing.get().options().kind() == QueueOptions.Kind.DURABLE)
                return durable.declare(name, options);
            if (options.autoDelete()) return declare(name, QueueArguments.inMemory(options));
            return refused(taken(name, "a temporary queue"));
        });
    }

    private Optional<Refusal> temporaryRefusal(String name, QueueOptions options) {
        if (options.hasOrderOptions()) return Optional.of(QueueHost.NO_ORDER);
        MetadataImage image = metadata.image();
        String topic = QueueName.topic(name);
        return QueueName.refusal(name)
                .or(() -> QueueConfig.refusal(topic, 1, new QueueConfig(name, options).topicConfig()))
                .or(() -> isDurable(name) ? Optional.of(taken(name, "a durable queue")) : Optional.empty())
                .or(() -> image.topic(topic).map(existing -> taken(name, "a topic")));
    }

    private static Refusal taken(String name, String owner) {
        return new Refusal(
                ErrorCode.TOPIC_ALREADY_EXISTS, "\"" + name + "\" is the name of " + owner + ": choose another name");
    }

    private static <T> CompletionStage<T> refused(Refusal why) {
        return CompletableFuture.failedFuture(new RefusedException(why));
    }
}
