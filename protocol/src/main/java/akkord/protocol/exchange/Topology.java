package akkord.protocol.exchange;

import akkord.protocol.exchange.TopologyChange.AddExchange;
import akkord.protocol.exchange.TopologyChange.AddHost;
import akkord.protocol.exchange.TopologyChange.Bind;
import akkord.protocol.exchange.TopologyChange.DescribeHost;
import akkord.protocol.exchange.TopologyChange.RemoveExchange;
import akkord.protocol.exchange.TopologyChange.RemoveHost;
import akkord.protocol.exchange.TopologyChange.RemoveInstance;
import akkord.protocol.exchange.TopologyChange.Unbind;
import akkord.protocol.queue.QueueName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster's virtual hosts, exchanges and bindings. The same changes give the same topology on every node. Not thread-safe. */
public final class Topology {

    /** The objects and index entries of a virtual host, exchange or binding. */
    private static final long ENTRY_BYTES = 700;

    private static final long TAG_BYTES = 48;

    /** Every virtual host has these, and they cannot be changed. */
    private static final Map<String, Exchange> PREDECLARED = Stream.of(
                    Exchange.durable(Exchange.DEFAULT, ExchangeType.DIRECT),
                    Exchange.durable(Exchange.AMQ_DIRECT, ExchangeType.DIRECT),
                    Exchange.durable("amq.fanout", ExchangeType.FANOUT),
                    Exchange.durable(Exchange.AMQ_TOPIC, ExchangeType.TOPIC),
                    Exchange.durable("amq.headers", ExchangeType.HEADERS),
                    Exchange.durable("amq.match", ExchangeType.HEADERS))
            .collect(Collectors.toUnmodifiableMap(Exchange::name, exchange -> exchange));

    /** Keeps an index of the bindings up to date. */
    public interface Listener {
        /** Called while the source exchange exists. */
        default void added(Link link) {}

        default void removed(Link link) {}
    }

    private record End(String host, Endpoint endpoint) {}

    private final Listener listener;
    private final Map<String, Map<String, Exchange>> hosts = new HashMap<>();
    private final Map<String, DescribeHost> descriptions = new HashMap<>();
    private final Map<End, Set<Link>> bySource = new HashMap<>();
    private final Map<End, Set<Link>> byDestination = new HashMap<>();
    private final Map<Instance, Set<Link>> byInstance = new HashMap<>();
    private long imageVersion;
    private long heapBytes;

    public Topology(Listener listener) {
        this.listener = listener;
        hosts.put(QueueName.DEFAULT_HOST, new HashMap<>());
    }

    /** The change must have passed {@link TopologyRules}. */
    public void apply(TopologyChange change) {
        if (change instanceof Bind bind) add(bind);
        else if (change instanceof Unbind unbind) remove(links(unbind));
        else if (change instanceof RemoveInstance gone) remove(byInstance.getOrDefault(gone.instance(), Set.of()));
        else if (change instanceof RemoveExchange gone) remove(dropExchange(gone.host(), gone.name()));
        else if (change instanceof RemoveHost gone) removeHost(gone.host());
        else if (change instanceof DescribeHost described) describe(described);
        else if (change instanceof TopologyChange.RequireImage required)
            imageVersion = Math.max(imageVersion, required.imageVersion());
        else {
            heapBytes += heapBytes(change);
            if (change instanceof AddHost added) hosts.put(added.host(), new HashMap<>());
            else if (change instanceof AddExchange added)
                declared(added.host()).put(added.exchange().name(), added.exchange());
        }
    }

    /** The changes that turn an empty topology into this one. */
    public List<TopologyChange> asChanges() {
        List<TopologyChange> changes = new ArrayList<>();
        hosts.forEach((host, exchanges) -> {
            if (!host.equals(QueueName.DEFAULT_HOST)) changes.add(new AddHost(host));
            exchanges.values().forEach(exchange -> changes.add(new AddExchange(host, exchange)));
        });
        changes.addAll(descriptions.values());
        links().forEach(link -> changes.add(new Bind(link, imageVersion)));
        if (imageVersion > 0) changes.add(new TopologyChange.RequireImage(imageVersion));
        return changes;
    }

    public Set<String> hosts() {
        return hosts.keySet();
    }

    /** By virtual host; without the empty ones. */
    public Map<String, DescribeHost> descriptions() {
        return Collections.unmodifiableMap(descriptions);
    }

    public @Nullable Exchange exchange(String host, String name) {
        Map<String, Exchange> declared = hosts.get(host);
        return declared == null ? null : declared.getOrDefault(name, PREDECLARED.get(name));
    }

    /** By name, with the predeclared ones. */
    public List<Exchange> exchanges(String host) {
        return Stream.concat(PREDECLARED.values().stream(), hosts.getOrDefault(host, Map.of()).values().stream())
                .sorted(Comparator.comparing(Exchange::name))
                .toList();
    }

    public Stream<Link> links() {
        return bySource.values().stream().flatMap(Set::stream);
    }

    public Set<Link> linksFrom(String host, Endpoint source) {
        return bySource.getOrDefault(new End(host, source), Set.of());
    }

    public Set<Link> linksTo(String host, Endpoint destination) {
        return byDestination.getOrDefault(new End(host, destination), Set.of());
    }

    /** Several, if the bindings of a deleted queue have not been removed yet. */
    public List<Link> links(Unbind unbind) {
        return linksTo(unbind.host(), unbind.binding().destination()).stream()
                .filter(link -> link.binding().equals(unbind.binding()))
                .toList();
    }

    /** The queues and topics that have bindings. */
    public Set<Instance> instances() {
        return byInstance.keySet();
    }

    /** An instance that an image of at least this version lacks has been deleted. */
    public long imageVersion() {
        return imageVersion;
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** An estimate of what the change adds to the heap, which also bounds its size in a message between nodes. */
    public static long heapBytes(TopologyChange change) {
        if (change instanceof Bind bind)
            return heapBytes(bind.link().host(), bind.link().binding());
        if (change instanceof Unbind unbind) return heapBytes(unbind.host(), unbind.binding());
        if (change instanceof AddExchange added)
            return entryBytes(
                    added.host(),
                    added.exchange().name(),
                    added.exchange().arguments().json());
        if (change instanceof DescribeHost described)
            return ENTRY_BYTES
                    + 2L * described.chars()
                    + TAG_BYTES * described.tags().size();
        return 2 * ENTRY_BYTES;
    }

    public static boolean isPredeclared(String exchange) {
        return PREDECLARED.containsKey(exchange);
    }

    private static long heapBytes(String host, Binding binding) {
        return entryBytes(
                host,
                binding.source().name(),
                binding.destination().name(),
                binding.key(),
                binding.arguments().json());
    }

    private static long entryBytes(String... texts) {
        long bytes = ENTRY_BYTES;
        for (String text : texts) bytes += 3L * text.length();
        return bytes;
    }

    private void add(Bind bind) {
        Link link = bind.link();
        imageVersion = Math.max(imageVersion, bind.imageVersion());
        heapBytes += heapBytes(bind);
        put(bySource, new End(link.host(), link.binding().source()), link);
        put(byDestination, new End(link.host(), link.binding().destination()), link);
        if (link.instance() != null) put(byInstance, link.instance(), link);
        listener.added(link);
    }

    /** An auto-delete exchange goes with its last binding, which may in turn leave another one without bindings. */
    private void remove(Collection<Link> first) {
        Deque<Link> links = new ArrayDeque<>(first);
        for (Link link = links.poll(); link != null; link = links.poll()) {
            Endpoint source = link.binding().source();
            if (!take(bySource, new End(link.host(), source), link)) continue;
            take(byDestination, new End(link.host(), link.binding().destination()), link);
            if (link.instance() != null) take(byInstance, link.instance(), link);
            heapBytes -= heapBytes(link.host(), link.binding());
            listener.removed(link);
            Exchange exchange = source.kind() == Endpoint.Kind.EXCHANGE ? exchange(link.host(), source.name()) : null;
            if (exchange != null
                    && exchange.autoDelete()
                    && linksFrom(link.host(), source).isEmpty()) links.addAll(dropExchange(link.host(), source.name()));
        }
    }

    /** Returns the exchange's links, for the caller to remove. */
    private List<Link> dropExchange(String host, String name) {
        Exchange dropped = declared(host).remove(name);
        if (dropped != null) heapBytes -= heapBytes(new AddExchange(host, dropped));
        End end = new End(host, Endpoint.exchange(name));
        List<Link> links = new ArrayList<>(bySource.getOrDefault(end, Set.of()));
        links.addAll(byDestination.getOrDefault(end, Set.of()));
        return links;
    }

    private void describe(DescribeHost description) {
        DescribeHost former = descriptions.remove(description.host());
        if (former != null) heapBytes -= heapBytes(former);
        if (description.isEmpty()) return;
        descriptions.put(description.host(), description);
        heapBytes += heapBytes(description);
    }

    private void removeHost(String host) {
        for (Exchange exchange : exchanges(host)) remove(dropExchange(host, exchange.name()));
        describe(new DescribeHost(host, "", List.of()));
        hosts.remove(host);
        heapBytes -= heapBytes(new AddHost(host));
    }

    private Map<String, Exchange> declared(String host) {
        return Objects.requireNonNull(hosts.get(host), "a change names only virtual hosts that exist");
    }

    private static <K> void put(Map<K, Set<Link>> index, K key, Link link) {
        index.computeIfAbsent(key, first -> new LinkedHashSet<>(2)).add(link);
    }

    private static <K> boolean take(Map<K, Set<Link>> index, K key, Link link) {
        Set<Link> links = index.get(key);
        if (links == null || !links.remove(link)) return false;
        if (links.isEmpty()) index.remove(key);
        return true;
    }
}
