package akkord.protocol.services.exchange.routing;

import static akkord.protocol.security.Operation.CREATE;
import static akkord.protocol.security.Operation.DELETE;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.Link;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.exchange.Exchanges;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.guard.QueueGuard;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import akkord.protocol.services.space.Space;
import akkord.protocol.share.SubscriptionGroups;
import io.grpc.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The exchanges and bindings of a virtual host, under one client's rights. ACLs name an exchange as they name a queue. Any thread. */
final class HostExchanges implements Exchanges {

    private static final Comparator<Binding> ORDER = Comparator.<Binding, String>comparing(
                    binding -> binding.source().name())
            .thenComparing(binding -> binding.destination().name())
            .thenComparing(Binding::key);

    private final NodeExchanges broker;
    private final String host;
    private final QueueGuard guard;
    private final CombinedQueues queues;
    private final boolean appliesRules;

    /** @param queues the connection's own access, which may use its exclusive queues
     * @param appliesRules false for administrators, who could change the rules of the space anyway
     */
    HostExchanges(NodeExchanges broker, String host, QueueGuard guard, CombinedQueues queues, boolean appliesRules) {
        this.appliesRules = appliesRules;
        this.broker = broker;
        this.host = host;
        this.guard = guard;
        this.queues = queues;
    }

    @Override
    public CompletionStage<Void> declare(Exchange exchange) {
        String name = QueueName.in(host, exchange.name());
        return lookUp(exchange.name()).thenCompose(existing -> {
            // a client that sees the exchange may repeat its declaration, but must not create it if it has just been
            // deleted
            Rights rights = guard.rights("DeclareExchange");
            if (existing.isPresent() && rights.sees(QueueGuard.resource(name)) && !mayCreate(rights, name)) {
                TopologyRules.requireEquivalent(host, existing.get(), exchange);
                return completedFuture(null);
            }
            guard.requireOnQueueOrCluster("DeclareExchange", CREATE, name);
            if (existing.isEmpty())
                exchange.alternate()
                        .ifPresent(alternate ->
                                guard.require("DeclareExchange", WRITE, QueueName.ofExchange(host, alternate)));
            return requireTarget(existing.isEmpty() ? exchange.alternate().orElse(null) : null)
                    .thenCompose(allowed -> broker.change(new TopologyChange.AddExchange(host, exchange)));
        });
    }

    @Override
    public CompletionStage<Optional<Exchange>> find(String name) {
        return checked(
                () -> guard.require("FindExchange", DESCRIBE, QueueName.ofExchange(host, name)), () -> lookUp(name));
    }

    @Override
    public CompletionStage<List<Exchange>> list() {
        return broker.read(topology -> topology.exchanges(host)).thenApply(all -> {
            Rights rights = guard.rights("ListExchanges");
            return all.stream()
                    .filter(exchange -> rights.sees(resource(Endpoint.exchange(exchange.name()))))
                    .toList();
        });
    }

    @Override
    public CompletionStage<Void> delete(String name, Queues.Precondition... only) {
        return checked(
                () -> guard.requireOnQueueOrCluster("DeleteExchange", DELETE, QueueName.ofExchange(host, name)),
                () -> broker.change(new TopologyChange.RemoveExchange(
                        host, name, List.of(only).contains(Queues.Precondition.UNUSED))));
    }

    @Override
    public CompletionStage<Void> bind(Binding binding) {
        return storedForm(binding).thenCompose(stored -> bind(stored, UnaryOperator.identity()));
    }

    /** Returns the binding with wide numbers, unless release 0.3.0 has stored it with the client's own. */
    private CompletionStage<Binding> storedForm(Binding binding) {
        Binding wide = binding.withWideNumbers();
        if (wide.equals(binding)) return completedFuture(binding);
        return broker.read(topology ->
                topology.links(new TopologyChange.Unbind(host, binding)).isEmpty() ? wide : binding);
    }

    /** Binds a topic, so that it is forwarded from the offsets that a forwarder's group has. */
    CompletionStage<Void> bindWithGroup(Binding binding, String group) {
        OptionalLong number = SubscriptionGroups.forwarderNumber(group);
        if (number.isEmpty() || binding.source().kind() != Endpoint.Kind.TOPIC)
            throw new RefusedException(
                    ErrorCode.INVALID_CONFIG,
                    "only a binding from a topic has a group, which must be one that ListBindings has named");
        return bind(binding, topic -> new Instance(topic.owner(), topic.node(), number.getAsLong()));
    }

    private CompletionStage<Void> bind(Binding binding, UnaryOperator<Instance> numbered) {
        return requireRights("Bind", binding).thenCompose(allowed -> prepareSpace(binding)
                .thenCompose(prepared -> instance(binding))
                .thenCompose(found -> {
                    Link link = new Link(host, binding, found.map(numbered).orElse(null));
                    return broker.change(new TopologyChange.Bind(
                                    link, broker.context.metadata().image().version()))
                            .thenCompose(bound -> afterBind(link));
                }));
    }

    @Override
    public CompletionStage<Void> unbind(Binding binding) {
        return requireRights("Unbind", binding).thenCompose(checked -> requireSource(binding)
                .thenCompose(allowed -> unlessMissing(instance(binding)))
                .thenCompose(found -> storedForm(binding))
                .thenCompose(stored -> broker.change(new TopologyChange.Unbind(host, stored))));
    }

    @Override
    public CompletionStage<List<Binding>> bindings() {
        return broker.read(topology -> topology.links()
                        .filter(link -> link.host().equals(host))
                        .toList())
                .thenApply(links -> {
                    Rights rights = guard.rights("ListBindings");
                    MetadataImage image = broker.context.metadata().image();
                    return links.stream()
                            .filter(link ->
                                    link.instance() == null || link.instance().existsIn(image))
                            .map(Link::binding)
                            .filter(binding -> rights.sees(resource(binding.source()))
                                    && rights.sees(resource(binding.destination())))
                            .distinct()
                            .sorted(ORDER)
                            .toList();
                });
    }

    /** Fails unless the client may read everything that the queue's bindings bring. */
    CompletionStage<Void> requireSourcesOf(String queue) {
        return broker.read(topology -> List.copyOf(topology.linksTo(host, Endpoint.queue(queue))))
                .thenCompose(links -> {
                    CompletionStage<Void> allowed = completedFuture(null);
                    for (Link link : links) {
                        Binding binding = link.binding();
                        if (!isFromSpace(binding)) guard.rights("Claim").require(READ, resource(binding.source()));
                        allowed = allowed.thenCompose(earlier -> requireSource(binding));
                    }
                    return allowed;
                });
    }

    private CompletionStage<Void> prepareSpace(Binding binding) {
        Endpoint to = binding.destination();
        if (!isFromSpace(binding)) return requireTarget(to.kind() == Endpoint.Kind.EXCHANGE ? to.name() : null);
        return requireSource(binding).thenCompose(allowed -> broker.forwarders.prepareSpace());
    }

    private CompletionStage<Void> requireSource(Binding binding) {
        if (!appliesRules || !isFromSpace(binding)) return completedFuture(null);
        Space space = broker.context.space().get();
        return space.loaded().thenRun(() -> space.permissions(guard.login()).requireBinding(binding.key()));
    }

    private CompletionStage<Void> requireTarget(@Nullable String exchange) {
        return broker.context.space().requireTarget(guard.login(), host, appliesRules ? exchange : null);
    }

    private boolean isFromSpace(Binding binding) {
        return binding.source().kind() == Endpoint.Kind.EXCHANGE
                && broker.context.space().includes(host, binding.source().name());
    }

    private CompletionStage<Optional<Exchange>> lookUp(String name) {
        return broker.read(topology -> Optional.ofNullable(topology.exchange(host, name)));
    }

    /** The queue or topic at an end of the binding; empty between two exchanges. */
    private CompletionStage<Optional<Instance>> instance(Binding binding) {
        Endpoint end = binding.source().kind() == Endpoint.Kind.TOPIC ? binding.source() : binding.destination();
        return switch (end.kind()) {
            case EXCHANGE -> completedFuture(Optional.empty());
            case TOPIC ->
                completedFuture(end).thenApply(topic -> Optional.of(plainTopic(topic, topic.equals(binding.source()))));
            case QUEUE -> queues.instanceToBind(QueueName.in(host, end.name())).thenApply(Optional::of);
        };
    }

    private Instance plainTopic(Endpoint end, boolean isSource) {
        TopicImage topic =
                broker.context.metadata().image().topic(end.name()).orElseThrow(() -> TopologyRules.missing(host, end));
        if (topic.config().containsKey(QueueConfig.KEY) || end.name().startsWith("__"))
            throw new RefusedException(
                    ErrorCode.INVALID_CONFIG,
                    end + " is a queue or an internal topic, and cannot be bound as a plain topic");
        return new Instance(
                topic.id().toString(),
                Instance.NO_NODE,
                isSource ? ThreadLocalRandom.current().nextLong() : 0);
    }

    /** A temporary queue that was deleted while the binding was on its way has already removed its other bindings. */
    private CompletionStage<Void> afterBind(Link link) {
        if (link.binding().source().kind() == Endpoint.Kind.TOPIC) return awaitForwarding(link.binding());
        Instance bound = link.instance();
        if (bound == null || bound.node() == Instance.NO_NODE) return completedFuture(null);
        return unlessMissing(instance(link.binding()))
                .thenCompose(
                        now -> now.equals(Optional.of(bound)) ? completedFuture(null) : broker.removeBindings(bound));
    }

    private CompletionStage<Void> awaitForwarding(Binding binding) {
        return broker.read(topology -> topology.links(new TopologyChange.Unbind(host, binding)))
                .thenCompose(links -> links.isEmpty()
                        ? completedFuture(null)
                        : broker.forwarders.awaitStart(links.get(links.size() - 1)));
    }

    private static CompletionStage<Optional<Instance>> unlessMissing(CompletionStage<Optional<Instance>> found) {
        return found.exceptionallyCompose(failure -> CallFailure.of(failure).code() == Status.Code.NOT_FOUND
                ? completedFuture(Optional.empty())
                : failedFuture(failure));
    }

    /** A client may bind a queue that it may create, so that a subscriber needs no right to write. */
    private CompletionStage<Void> requireRights(String call, Binding binding) {
        Endpoint to = binding.destination();
        boolean isQueue = to.kind() == Endpoint.Kind.QUEUE;
        return checked(
                        () -> {
                            TopologyRules.checkForm(new TopologyChange.Unbind(host, binding));
                            if (QueueName.hasHost(to.name())) throw HostQueues.foreign(to.name());
                        },
                        () -> isQueue
                                ? guard.lookUp(queues, QueueName.in(host, to.name()))
                                : completedFuture(resource(to)))
                .thenAccept(target -> {
                    Rights rights = guard.rights(call);
                    if (!appliesRules || !isFromSpace(binding)) rights.require(READ, resource(binding.source()));
                    rights.require(isQueue && rights.allows(CREATE, target) ? CREATE : WRITE, target);
                });
    }

    private Resource resource(Endpoint end) {
        return switch (end.kind()) {
            case EXCHANGE -> QueueGuard.resource(QueueName.ofExchange(host, end.name()));
            case QUEUE -> QueueGuard.resource(QueueName.in(host, end.name()));
            case TOPIC -> Resource.topic(end.name());
        };
    }

    private static boolean mayCreate(Rights rights, String name) {
        return rights.allows(CREATE, Resource.CLUSTER) || rights.allows(CREATE, QueueGuard.resource(name));
    }

    private static <T> CompletionStage<T> checked(Runnable check, Supplier<CompletionStage<T>> call) {
        return completedFuture(check).thenCompose(checking -> {
            checking.run();
            return call.get();
        });
    }
}
