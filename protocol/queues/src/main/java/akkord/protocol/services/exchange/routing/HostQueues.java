package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Translates between the names of a virtual host's queues and their names in the cluster. Any thread. */
final class HostQueues implements Queues {

    private static final int GENERATED_CHARS = 24;

    private final NodeExchanges broker;
    private final String host;
    private final String principal;
    private final Supplier<String> newName;
    private final Queues cluster;

    /** @param newName generates the name of a temporary queue, which only {@code cluster} can declare */
    HostQueues(NodeExchanges broker, String host, String principal, Supplier<String> newName, Queues cluster) {
        this.principal = principal;
        this.newName = newName;
        this.broker = broker;
        this.host = host;
        this.cluster = cluster;
    }

    @Override
    public CompletionStage<QueueInfo> declare(String name, QueueOptions options) {
        String chosen = name.isEmpty() ? generateName(options.kind()) : name;
        return at(chosen, queue -> declareNamed(queue, options)).thenApply(HostQueues::local);
    }

    private String generateName(QueueOptions.Kind kind) {
        return QueueOwners.owned(
                kind == QueueOptions.Kind.DURABLE
                        ? "amq.gen-d-"
                                + UUID.randomUUID().toString().replace("-", "").substring(0, GENERATED_CHARS)
                        : newName.get(),
                principal);
    }

    /**
     * A new durable queue is bound to the default exchange, so its declaration waits as a binding does. The creation of its topic does not
     * wait for a paused node, which would confirm messages for the queue as unroutable.
     */
    private CompletionStage<QueueInfo> declareNamed(String queue, QueueOptions options) {
        MetadataImage before = broker.context.metadata().image();
        CompletionStage<QueueInfo> declared = cluster.declare(queue, options);
        if (options.kind() != QueueOptions.Kind.DURABLE || before.nodes().size() == 1) return declared;
        Optional<TopicId> earlier = QueueConfig.find(before, queue).map(TopicImage::id);
        return declared.thenCompose(
                created -> earlier.filter(broker.context.metadata().image().topicNames()::containsKey)
                                .isPresent()
                        ? completedFuture(created)
                        : broker.topology
                                .change(new TopologyChange.RequireImage(
                                        broker.context.metadata().image().version()))
                                .thenApply(known -> created));
    }

    @Override
    public CompletionStage<Optional<QueueInfo>> find(String name) {
        return at(name, cluster::find).thenApply(found -> found.map(HostQueues::local));
    }

    @Override
    public CompletionStage<QueueDescription> describe(String name) {
        return at(name, cluster::describe)
                .thenApply(found -> new QueueDescription(local(found.queue()), found.counts()));
    }

    @Override
    public CompletionStage<List<QueueInfo>> list() {
        return cluster.list()
                .thenApply(all ->
                        all.stream().filter(this::isHere).map(HostQueues::local).toList());
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        return at(name, cluster::purge);
    }

    /** Other deletions lose their bindings a moment later. This one waits, because an auto-delete exchange goes with them. */
    @Override
    public CompletionStage<Long> delete(String name, Precondition... only) {
        List<Instance> bound =
                broker.topology.read(router -> router.topology().linksTo(host, Endpoint.queue(name)).stream()
                        .map(link -> Objects.requireNonNull(link.instance()))
                        .distinct()
                        .toList());
        return at(name, queue -> cluster.delete(queue, only))
                .thenCompose(removed -> CompletableFuture.allOf(bound.stream()
                                .map(instance -> broker.removeBindings(instance).toCompletableFuture())
                                .toArray(CompletableFuture[]::new))
                        .thenApply(done -> removed));
    }

    @Override
    public CompletionStage<Void> publish(String name, List<QueueMessage> messages) {
        return at(name, queue -> cluster.publish(queue, messages));
    }

    @Override
    public CompletionStage<Subscription> consume(String name, ConsumeOptions options, DeliveryListener listener) {
        return at(name, queue -> cluster.consume(queue, options, listener));
    }

    @Override
    public CompletionStage<List<QueueDelivery>> browse(String name, long fromId, int countMax) {
        return at(name, queue -> cluster.browse(queue, fromId, countMax));
    }

    @Override
    public void close() {
        cluster.close();
    }

    static RefusedException foreign(String name) {
        return TopologyRules.forbidden("the name '" + name + "' has the form of a name in another virtual host");
    }

    private <T> CompletionStage<T> at(String name, Function<String, CompletionStage<T>> call) {
        return QueueName.hasHost(name) ? failedFuture(foreign(name)) : call.apply(QueueName.in(host, name));
    }

    private boolean isHere(QueueInfo queue) {
        return QueueName.host(queue.name()).equals(host);
    }

    private static QueueInfo local(QueueInfo queue) {
        return new QueueInfo(QueueName.local(queue.name()), queue.topic(), queue.options(), queue.own());
    }
}
