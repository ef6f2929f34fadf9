package akkord.sharding.cli.queue;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.exchange.Topology;
import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.CreateExchangeRequest;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.ExchangeDefinition;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.FieldTable;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.services.queue.proto.QueueProtos;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The requests that recreate a definitions file of RabbitMQ, in an order in which they can be made, and the parts that have none. */
final class RabbitDefinitions {

    /** The sections that are not imported, with what to do instead. */
    private static final Map<String, String> OTHER_SECTIONS = new TreeMap<>(Map.of(
            "users", "create them with `akkord user`",
            "permissions", "grant them with `akkord acl`",
            "topic_permissions", "Akkord has no rights to routing keys",
            "policies", "give their values as arguments of the queues",
            "parameters", "Akkord has no shovels or federation"));

    final Set<String> hosts = new LinkedHashSet<>();
    final List<CreateExchangeRequest> exchanges = new ArrayList<>();
    final List<CreateQueueRequest> queues = new ArrayList<>();
    final List<BindRequest> bindings = new ArrayList<>();
    final List<String> leftOut = new ArrayList<>();

    private final String defaultHost;

    /** The exchanges and queues that are left out, each after its virtual host. */
    private final Set<List<Object>> skipped = new HashSet<>();

    /** @param defaultHost for the file of a single virtual host, whose entries name none */
    RabbitDefinitions(JsonNode file, String defaultHost) {
        this.defaultHost = defaultHost;
        file.path("vhosts").forEach(host -> hosts.add(host.path("name").asText()));
        for (JsonNode exchange : file.path("exchanges")) add("exchange", exchange, this::addExchange);
        for (JsonNode queue : file.path("queues")) add("queue", queue, this::addQueue);
        file.path("bindings").forEach(this::addBinding);
        hosts.remove(QueueName.DEFAULT_HOST);
        OTHER_SECTIONS.forEach((section, advice) -> {
            List<String> names = new ArrayList<>();
            file.path(section)
                    .forEach(entry -> names.add(
                            entry.path(entry.has("name") ? "name" : "user").asText()));
            if (!names.isEmpty()) leftOut.add(section + " (" + String.join(", ", names) + "): " + advice);
        });
    }

    private void add(String kind, JsonNode entry, Consumer<JsonNode> convert) {
        try {
            convert.accept(entry);
        } catch (RefusedException | IllegalArgumentException unsupported) {
            skipped.add(List.of(host(entry), BindingOptions.end(kind, name(entry))));
            leftOut.add(kind + " " + name(entry) + " in " + host(entry) + ": " + unsupported.getMessage());
        }
    }

    private void addExchange(JsonNode entry) {
        if (Topology.isPredeclared(name(entry))) return;
        String type = entry.path("type").asText();
        if (ExchangeType.parse(type).isEmpty())
            throw new IllegalArgumentException("Akkord has no exchanges of type " + type);
        ExchangeDefinition.Builder exchange = ExchangeDefinition.newBuilder()
                .setName(name(entry))
                .setType(type)
                .setDurable(entry.path("durable").asBoolean())
                .setAutoDelete(entry.path("auto_delete").asBoolean())
                .setInternal(entry.path("internal").asBoolean())
                .setArguments(arguments(entry).json());
        exchanges.add(CreateExchangeRequest.newBuilder()
                .setVirtualHost(host(entry))
                .setExchange(exchange)
                .build());
    }

    private void addQueue(JsonNode entry) {
        if (!entry.path("durable").asBoolean() || entry.path("auto_delete").asBoolean())
            throw new IllegalArgumentException("it is transient or auto-delete, so its clients declare it");
        QueueName.requireUnreserved(name(entry));
        Map<String, @Nullable Object> arguments = arguments(entry).values();
        if (entry.path("type").asText().equals("stream") || "stream".equals(arguments.get("x-queue-type")))
            throw new IllegalArgumentException("it is a stream; create a topic instead");
        QueueOptions options = QueueArguments.options(true, false, false, arguments);
        for (String argument : arguments.keySet())
            if (!QueueArguments.KNOWN.contains(argument))
                leftOut.add("the argument " + argument + " of queue " + name(entry) + " in " + host(entry));
        queues.add(CreateQueueRequest.newBuilder()
                .setName(QueueName.in(host(entry), name(entry)))
                .setSettings(QueueProtos.settings(options))
                .build());
    }

    private void addBinding(JsonNode entry) {
        BindingDefinition.Builder binding = BindingDefinition.newBuilder()
                .setSource(BindingOptions.end("exchange", entry.path("source").asText()))
                .setDestination(BindingOptions.end(
                        entry.path("destination_type").asText("queue"),
                        entry.path("destination").asText()))
                .setKey(entry.path("routing_key").asText())
                .setArguments(
                        entry.path("arguments").isObject()
                                ? entry.path("arguments").toString()
                                : "");
        String host = host(entry);
        if (skipped.contains(List.of(host, binding.getSource()))
                || skipped.contains(List.of(host, binding.getDestination())))
            leftOut.add("the binding of " + ExchangeCommand.ends(binding.build()) + " in " + host
                    + ": one of its ends is left out");
        else if (!binding.getSource().getName().isEmpty())
            bindings.add(BindRequest.newBuilder()
                    .setVirtualHost(host)
                    .setBinding(binding)
                    .build());
    }

    /** Also notes that the virtual host must exist. */
    private String host(JsonNode entry) {
        String host = entry.path("vhost").asText(defaultHost);
        hosts.add(host);
        return host;
    }

    private static String name(JsonNode entry) {
        return entry.path("name").asText();
    }

    private static FieldTable arguments(JsonNode entry) {
        return entry.path("arguments").isObject()
                ? FieldTable.parse(entry.path("arguments").toString())
                : FieldTable.EMPTY;
    }
}
