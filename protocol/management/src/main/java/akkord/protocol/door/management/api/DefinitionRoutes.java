package akkord.protocol.door.management.api;

import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.Topology;
import akkord.protocol.grpc.v1.VirtualHostDescription;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.services.queue.QueueInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The export and the import of definitions, of the cluster or of one virtual host. */
final class DefinitionRoutes {
    static final List<Route> ALL = List.of(
            Route.list("parameters", call -> PolicyRoutes.OPERATORS.list(call).stream()
                    .map(DefinitionRoutes::parameter)
                    .toList()),
            Route.object("definitions", DefinitionRoutes::export),
            Route.object("definitions/:vhost", DefinitionRoutes::export),
            Route.of("POST definitions", DefinitionImport::run),
            Route.of("POST definitions/:vhost", DefinitionImport::run));

    private DefinitionRoutes() {}

    private static ObjectNode export(Call call) {
        call.rights().require(Operation.ALTER, Resource.CLUSTER);
        List<QueueInfo> all = call.queues();
        Set<List<String>> leftOut = all.stream()
                .filter(DefinitionRoutes::isLeftOut)
                .map(queue -> List.of(queue.config().host(), QueueName.local(queue.name())))
                .collect(Collectors.toSet());
        ObjectNode file = Json.object()
                .put("rabbit_version", ThisNode.RABBITMQ_VERSION)
                .put("rabbitmq_version", ThisNode.RABBITMQ_VERSION)
                .put("product_name", "Akkord")
                .put("product_version", call.api.node.version());
        if (!call.has("vhost")) {
            file.set("users", Json.of(UserRoutes.list(call)));
            Map<String, VirtualHostDescription> descriptions = HostRoutes.descriptions(call);
            file.set("vhosts", Json.lazily(call.hosts(), host -> HostRoutes.named(Json.object(), host, descriptions)));
            file.set("permissions", Json.of(UserRoutes.permissions(call)));
            file.putArray("topic_permissions");
            file.putArray("global_parameters");
        }
        file.set("parameters", section(call, PolicyRoutes.OPERATORS.list(call).stream(), DefinitionRoutes::parameter));
        file.set("policies", section(call, PolicyRoutes.ORDINARY.list(call).stream(), policy -> policy));
        file.set("queues", section(call, all.stream().filter(queue -> !isLeftOut(queue)), QueueRoutes::definition));
        file.set(
                "exchanges",
                section(
                        call,
                        ExchangeRoutes.list(call).stream()
                                .filter(exchange -> !Topology.isPredeclared(
                                        exchange.path("name").asText())),
                        exchange -> exchange.without("policy")));
        Stream<ObjectNode> bindings =
                BindingRoutes.list(call, binding -> !binding.source().name().equals(Exchange.DEFAULT)).stream()
                        .filter(binding ->
                                !binding.path("destination_type").asText().equals("queue")
                                        || !leftOut.contains(List.of(
                                                binding.path("vhost").asText(),
                                                binding.path("destination").asText())));
        return file.set("bindings", section(call, bindings, binding -> binding.without("properties_key")));
    }

    /** The entries of one virtual host's file do not name it. */
    private static <T> JsonNode section(Call call, Stream<T> entries, Function<T, ObjectNode> json) {
        return Json.lazily(entries.toList(), entry -> json.apply(entry)
                .remove(call.has("vhost") ? List.of("vhost") : List.<String>of()));
    }

    /** RabbitMQ keeps operator policies among its parameters. */
    private static ObjectNode parameter(ObjectNode policy) {
        return policy.deepCopy()
                .retain("vhost", "name")
                .put("component", "operator_policy")
                .set("value", policy.deepCopy().remove(List.of("vhost", "name")));
    }

    /** No broker could import an exclusive queue, or one with a reserved name. */
    private static boolean isLeftOut(QueueInfo queue) {
        return queue.own().kind() == QueueOptions.Kind.EXCLUSIVE
                || QueueName.local(queue.name()).startsWith("amq.");
    }
}
