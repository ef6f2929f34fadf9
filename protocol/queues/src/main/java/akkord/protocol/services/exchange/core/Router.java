package akkord.protocol.services.exchange.core;

import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.Link;
import akkord.protocol.exchange.Topology;
import akkord.protocol.policy.Policies;
import akkord.protocol.policy.Target;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.field.MessageFields;
import akkord.protocol.services.queue.DelayedMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A topology with indexes of its bindings, which finds the destinations of a message. Several threads may route while none changes it. */
public final class Router {

    private record Source(String host, String exchange) {}

    private final Map<Source, BindingIndex> indexes = new HashMap<>();
    private final Set<Link> fromTopics = new HashSet<>(0);
    private final Topology topology = new Topology(new Indexer());

    private final Supplier<Policies> policies;

    public Router() {
        this(() -> Policies.NONE);
    }

    public Router(Supplier<Policies> policies) {
        this.policies = policies;
    }

    /** Changes of the result reach the indexes. */
    public Topology topology() {
        return topology;
    }

    /** The bindings whose source is a topic. */
    public Set<Link> linksFromTopics() {
        return Set.copyOf(fromTopics);
    }

    /**
     * Visits each exchange once, whatever the paths to it, so cycles end. An exchange without a matching binding passes the message to
     * its alternate exchange. Exchanges that do not exist route nothing.
     *
     * @param fields called only for an exchange that looks at more than the keys
     * @param exists false for a deleted queue or topic whose bindings are still listed
     */
    public Set<Destination> route(
            String host,
            String exchange,
            List<String> keys,
            Supplier<MessageFields> fields,
            Predicate<Instance> exists) {
        return route(host, exchange, keys, fields, exists, new HashSet<>(2));
    }

    /** @param visited empty; gets the exchanges that the message passes */
    public Set<Destination> route(
            String host,
            String exchange,
            List<String> keys,
            Supplier<MessageFields> fields,
            Predicate<Instance> exists,
            Set<String> visited) {
        Set<Destination> destinations = new LinkedHashSet<>(2);
        Deque<String> next = new ArrayDeque<>(1);
        List<Link> matched = new ArrayList<>(1);
        Predicate<Link> isAlive = link -> link.instance() == null || exists.test(link.instance());
        for (String name = exchange; name != null; name = next.poll()) {
            Exchange found = topology.exchange(host, name);
            if (found == null || !visited.add(name)) continue;
            if (found.type() == ExchangeType.X_DELAYED_MESSAGE && DelayedMessage.delayMillis(fields.get()) > 0) {
                destinations.add(new Destination(Endpoint.exchange(name), null));
                continue;
            }
            if (name.equals(Exchange.DEFAULT))
                for (String key : keys)
                    if (isOpenToDefault(host, key, visited.size() > 1))
                        destinations.add(new Destination(Endpoint.queue(key), null));
            BindingIndex index = indexes.get(new Source(host, name));
            if (index != null) index.match(keys, fields, isAlive, matched::add);
            matched.removeIf(isAlive.negate());
            if (matched.isEmpty()) alternate(host, found).ifPresent(next::add);
            for (Link link : matched) {
                Endpoint to = link.binding().destination();
                if (to.kind() == Endpoint.Kind.EXCHANGE) next.add(to.name());
                else destinations.add(new Destination(to, link.instance()));
            }
            matched.clear();
        }
        return destinations;
    }

    /**
     * A message in the queue of delayed messages could name any delayed exchange. And nobody has checked the right to a subscription's queue
     * if the default exchange is an alternate one.
     */
    private static boolean isOpenToDefault(String host, String queue, boolean isAlternate) {
        return !queue.equals(QueueName.DELAYED) && !(isAlternate && QueueName.isPrivate(QueueName.in(host, queue)));
    }

    /** The exchange's own argument counts before a policy. */
    private Optional<String> alternate(String host, Exchange exchange) {
        return exchange.alternate().or(() -> policies.get()
                .match(host, Target.EXCHANGES, exchange.name())
                .policy()
                .map(policy -> policy.definition().get(Exchange.ALTERNATE)));
    }

    private final class Indexer implements Topology.Listener {

        @Override
        public void added(Link link) {
            Endpoint from = link.binding().source();
            if (from.kind() == Endpoint.Kind.TOPIC) {
                fromTopics.add(link);
                return;
            }
            Exchange exchange = Objects.requireNonNull(topology.exchange(link.host(), from.name()));
            indexes.computeIfAbsent(new Source(link.host(), from.name()), first -> new BindingIndex(exchange))
                    .add(link);
        }

        @Override
        public void removed(Link link) {
            Endpoint from = link.binding().source();
            fromTopics.remove(link);
            if (from.kind() == Endpoint.Kind.EXCHANGE)
                indexes.computeIfPresent(new Source(link.host(), from.name()), (source, index) -> {
                    index.remove(link);
                    return index.isEmpty() ? null : index;
                });
        }
    }
}
