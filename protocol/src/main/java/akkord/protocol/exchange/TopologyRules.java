package akkord.protocol.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.TopologyChange.AddExchange;
import akkord.protocol.exchange.TopologyChange.AddHost;
import akkord.protocol.exchange.TopologyChange.Bind;
import akkord.protocol.exchange.TopologyChange.DescribeHost;
import akkord.protocol.exchange.TopologyChange.RemoveExchange;
import akkord.protocol.exchange.TopologyChange.RemoveHost;
import akkord.protocol.exchange.TopologyChange.RemoveInstance;
import akkord.protocol.exchange.TopologyChange.Unbind;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.field.FieldTable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Decides whether a change of the topology is allowed, and whether it changes anything. Refusals are {@link RefusedException}s. */
public final class TopologyRules {

    /** Of an exchange's name and of a key, as in AMQP 0-9-1. */
    public static final int NAME_BYTES_MAX = 255;

    public static final int ARGUMENTS_CHARS_MAX = 4096;

    private static final int DESCRIPTION_CHARS_MAX = 1000;
    private static final String RESERVED_PREFIX = "amq.";

    private TopologyRules() {}

    /** The checks that need no topology. They also bound the size of the change. */
    public static void checkForm(TopologyChange change) {
        if (change instanceof AddHost added) checkHost(added.host());
        else if (change instanceof DescribeHost described) checkDescription(described);
        else if (change instanceof RemoveHost gone) {
            checkHost(gone.host());
            if (gone.host().equals(QueueName.DEFAULT_HOST)) throw forbidden("the virtual host '/' cannot be deleted");
        } else if (change instanceof AddExchange added) checkExchange(added.host(), added.exchange());
        else if (change instanceof RemoveExchange gone) {
            checkName(gone.host(), gone.name());
            if (gone.name().startsWith(RESERVED_PREFIX))
                throw forbidden("exchanges whose name begins with 'amq.' cannot be deleted");
        } else if (change instanceof Bind bind)
            checkBinding(bind.link().host(), bind.link().binding());
        else if (change instanceof Unbind unbind) checkBinding(unbind.host(), unbind.binding());
    }

    /** False if the topology already is as the change wants it. */
    public static boolean changes(Topology topology, TopologyChange change) {
        if (change instanceof AddHost added) return !topology.hosts().contains(added.host());
        if (change instanceof DescribeHost described) return isNew(topology, described);
        if (change instanceof RemoveHost gone) return topology.hosts().contains(gone.host());
        if (change instanceof AddExchange added) return isNew(topology, added.host(), added.exchange());
        if (change instanceof RemoveExchange gone) return isRemovable(topology, gone);
        if (change instanceof Bind bind) return isNew(topology, bind.link());
        if (change instanceof Unbind unbind) return !topology.links(unbind).isEmpty();
        if (change instanceof TopologyChange.RequireImage required)
            return required.imageVersion() > topology.imageVersion();
        return topology.instances().contains(((RemoveInstance) change).instance());
    }

    /** Whether the change takes more memory. */
    public static boolean adds(TopologyChange change) {
        return change instanceof AddHost
                || change instanceof AddExchange
                || change instanceof Bind
                || (change instanceof DescribeHost described && !described.isEmpty());
    }

    public static RefusedException missing(String host, Endpoint end) {
        return new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no " + end + " in vhost '" + host + "'");
    }

    public static RefusedException missingHost(String host) {
        return new RefusedException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no virtual host '" + host + "'");
    }

    public static RefusedException forbidden(String why) {
        return new RefusedException(ErrorCode.TOPIC_AUTHORIZATION_FAILED, why);
    }

    public static void checkHost(String host) {
        QueueName.hostRefusal(host).ifPresent(refusal -> {
            throw new RefusedException(refusal);
        });
    }

    private static void checkDescription(DescribeHost description) {
        checkHost(description.host());
        if (description.chars() > DESCRIPTION_CHARS_MAX)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "the description and the tags of a virtual host have at most " + DESCRIPTION_CHARS_MAX
                            + " characters");
    }

    private static boolean isNew(Topology topology, DescribeHost wanted) {
        if (!topology.hosts().contains(wanted.host())) throw missingHost(wanted.host());
        DescribeHost existing = topology.descriptions().get(wanted.host());
        return existing == null ? !wanted.isEmpty() : !existing.equals(wanted);
    }

    private static boolean isNew(Topology topology, String host, Exchange wanted) {
        if (!topology.hosts().contains(host)) throw missingHost(host);
        Exchange existing = topology.exchange(host, wanted.name());
        if (existing == null && wanted.name().startsWith(RESERVED_PREFIX))
            throw forbidden("exchange name '" + wanted.name() + "' contains reserved prefix 'amq.*'");
        if (existing == null) return true;
        requireEquivalent(host, existing, wanted);
        return false;
    }

    public static void requireEquivalent(String host, Exchange existing, Exchange wanted) {
        Map<String, String> current = compared(existing);
        compared(wanted).forEach((property, value) -> {
            if (!value.equals(current.get(property)))
                throw new RefusedException(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        "inequivalent arg '" + property + "' for exchange '" + wanted.name() + "' in vhost '" + host
                                + "': received '" + value + "' but current is '" + current.get(property) + "'");
        });
    }

    private static Map<String, String> compared(Exchange exchange) {
        return new TreeMap<>(Map.of(
                "type",
                exchange.type().text(),
                "durable",
                Boolean.toString(exchange.durable()),
                "auto_delete",
                Boolean.toString(exchange.autoDelete()),
                "internal",
                Boolean.toString(exchange.internal()),
                Exchange.ALTERNATE,
                exchange.alternate().orElse("none")));
    }

    private static boolean isRemovable(Topology topology, RemoveExchange gone) {
        if (topology.exchange(gone.host(), gone.name()) == null) return false;
        if (gone.ifUnused()
                && !topology.linksFrom(gone.host(), Endpoint.exchange(gone.name()))
                        .isEmpty())
            throw new RefusedException(
                    Condition.EXCHANGE_IN_USE,
                    "exchange '" + gone.name() + "' in vhost '" + gone.host() + "' has bindings");
        return true;
    }

    private static boolean isNew(Topology topology, Link link) {
        Binding binding = link.binding();
        for (Endpoint end : List.of(binding.destination(), binding.source())) {
            if (end.kind() != Endpoint.Kind.EXCHANGE) continue;
            Exchange exchange = topology.exchange(link.host(), end.name());
            if (exchange == null) throw missing(link.host(), end);
            if (!end.equals(binding.source())) continue;
            if (exchange.routingType() == ExchangeType.HEADERS) HeaderMatch.of(binding.arguments());
            if (exchange.routingType() == ExchangeType.X_CONSISTENT_HASH) ConsistentHash.Share.of(binding);
        }
        Set<Link> existing = topology.linksFrom(link.host(), binding.source());
        if (binding.source().kind() != Endpoint.Kind.TOPIC) return !existing.contains(link);
        String topic = Objects.requireNonNull(link.instance()).owner();
        return existing.stream()
                .noneMatch(other -> other.binding().equals(binding)
                        && other.instance() != null
                        && other.instance().owner().equals(topic));
    }

    private static void checkExchange(String host, Exchange exchange) {
        checkName(host, exchange.name());
        checkArguments(exchange.arguments());
        if (exchange.routingType() == ExchangeType.X_CONSISTENT_HASH) ConsistentHash.of(exchange.arguments());
        Object alternate = exchange.arguments().values().get(Exchange.ALTERNATE);
        if (alternate != null && !(alternate instanceof String))
            throw invalid("invalid arg '" + Exchange.ALTERNATE + "': it must be a string");
    }

    private static void checkBinding(String host, Binding binding) {
        boolean isAllowed = binding.source().kind() == Endpoint.Kind.EXCHANGE
                || (binding.source().kind() == Endpoint.Kind.TOPIC
                        && binding.destination().kind() == Endpoint.Kind.EXCHANGE);
        if (!isAllowed) throw invalid("a binding leads from an exchange, or from a topic to an exchange");
        for (Endpoint end : List.of(binding.source(), binding.destination())) {
            checkLength("a name", end.name());
            if (end.kind() == Endpoint.Kind.EXCHANGE) checkName(host, end.name());
        }
        checkLength("a binding's key", binding.key());
        checkArguments(binding.arguments());
    }

    private static void checkName(String host, String exchange) {
        checkHost(host);
        checkLength("an exchange's name", exchange);
        if (exchange.equals(Exchange.DEFAULT)) throw forbidden("operation not permitted on the default exchange");
        if (QueueName.hasHost(exchange))
            throw forbidden("the name '" + exchange + "' has the form of a name in another virtual host");
    }

    private static void checkLength(String subject, String text) {
        if (text.getBytes(UTF_8).length > NAME_BYTES_MAX)
            throw invalid(subject + " has at most " + NAME_BYTES_MAX + " bytes");
    }

    private static void checkArguments(FieldTable arguments) {
        if (arguments.json().length() > ARGUMENTS_CHARS_MAX)
            throw invalid("the arguments have at most " + ARGUMENTS_CHARS_MAX + " characters as JSON");
    }

    private static RefusedException invalid(String why) {
        return new RefusedException(ErrorCode.INVALID_CONFIG, why);
    }
}
