package akkord.protocol.door.management.api;

import static akkord.protocol.door.management.api.Call.await;

import akkord.protocol.exchange.Topology;
import akkord.protocol.grpc.v1.AlterAccountRequest;
import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BindingEnd;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.ExchangeAdmin;
import akkord.protocol.grpc.v1.ListMqttRulesRequest;
import akkord.protocol.grpc.v1.ListMqttRulesResponse;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.Mqtt;
import akkord.protocol.grpc.v1.QueueAdmin;
import akkord.protocol.grpc.v1.Security;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Principals;
import akkord.protocol.security.Resource;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.definitions.RabbitDefinitions;
import akkord.protocol.services.rights.MethodRow;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Imports definitions. The whole file is checked first, so that a refused one changes nothing. */
final class DefinitionImport {
    /** Concurrent changes share a write of the journal. */
    private static final int REQUESTS_AT_A_TIME = 64;

    private static final int PROBLEMS_SHOWN_MAX = 10;

    private DefinitionImport() {}

    static Reply run(Call call) {
        call.rights().require(Operation.ALTER, Resource.CLUSTER);
        JsonNode file = call.has("vhost") ? forOneHost(call.body()) : call.body();
        RabbitDefinitions wanted =
                new RabbitDefinitions(file, call.has("vhost") ? call.host().name() : VirtualHost.DEFAULT);
        List<String> problems = new ArrayList<>(wanted.leftOut);
        checkReferences(call, file, wanted, problems);
        checkQueues(call, wanted, problems);
        if (!problems.isEmpty())
            throw ApiError.badRequest("nothing was imported; `akkord queue import` can leave parts out: "
                    + problems.stream().limit(PROBLEMS_SHOWN_MAX).collect(Collectors.joining("; ")));
        Security security = call.client.service(Security.class);
        ExchangeAdmin exchanges = call.exchangeAdmin();
        wanted.keepPasswords(await(security.listUsers(ListUsersRequest.getDefaultInstance())));
        send(wanted.hostRequests(), exchanges::createHost);
        send(wanted.policies, exchanges::setPolicy);
        send(wanted.exchanges, exchanges::create);
        send(wanted.queues, call.client.service(QueueAdmin.class)::create);
        send(wanted.bindings, exchanges::bind);
        send(wanted.users, security::alterAccount);
        send(wanted.permissions, security::alterAccount);
        if (wanted.changesRules()) {
            Mqtt space = call.client.service(Mqtt.class);
            ListMqttRulesResponse existing = await(space.listRules(ListMqttRulesRequest.getDefaultInstance()));
            wanted.keepDenials(existing);
            send(wanted.outdatedRules(existing), space::removeRule);
            send(wanted.rules, space::setRule);
        }
        return Reply.DONE;
    }

    private static JsonNode forOneHost(JsonNode file) {
        ObjectNode own = ((ObjectNode) file).retain("policies", "parameters", "exchanges", "queues", "bindings");
        for (JsonNode section : own)
            for (JsonNode entry : section) if (entry instanceof ObjectNode fields) fields.remove("vhost");
        return own;
    }

    /** Also drops the queues and exchanges that exist. They stay as they are, as in RabbitMQ. */
    private static void checkReferences(Call call, JsonNode file, RabbitDefinitions wanted, List<String> problems) {
        Set<String> known = new HashSet<>();
        for (String host : call.hosts()) {
            known.add("vhost " + host);
            await(call.host(host).exchanges().list())
                    .forEach(exchange -> known.add("exchange " + QueueName.in(host, exchange.name())));
        }
        call.queues().forEach(queue -> known.add("queue " + queue.name()));
        call.image().security().users().keySet().forEach(user -> known.add("user " + user));
        file.path("vhosts")
                .forEach(host -> known.add("vhost " + host.path("name").asText()));
        for (AlterAccountRequest user : wanted.users)
            if (known.add("user " + user.getName()))
                Principals.problemOfUser(user.getName())
                        .ifPresent(why -> problems.add("a user cannot be named \"" + user.getName() + "\": " + why));
        wanted.exchanges.removeIf(each -> !known.add("exchange "
                + QueueName.in(each.getVirtualHost(), each.getExchange().getName())));
        wanted.queues.removeIf(queue -> !known.add("queue " + queue.getName()));

        Set<String> needed = new LinkedHashSet<>();
        wanted.hosts.forEach(host -> needed.add("vhost " + host));
        wanted.permissions.forEach(permission -> needed.add("user " + permission.getName()));
        for (BindRequest each : wanted.bindings)
            for (BindingEnd end :
                    List.of(each.getBinding().getSource(), each.getBinding().getDestination()))
                if (!end.getKind().equals("exchange") || !Topology.isPredeclared(end.getName()))
                    needed.add(end.getKind() + " " + QueueName.in(each.getVirtualHost(), end.getName()));
        needed.stream().filter(name -> !known.contains(name)).forEach(name -> problems.add("there is no " + name));
    }

    private static void checkQueues(Call call, RabbitDefinitions wanted, List<String> problems) {
        MethodRow creation = Objects.requireNonNull(call.api.services.rights().get("akkord.v1.QueueAdmin/Create"));
        for (CreateQueueRequest queue : wanted.queues) {
            var unused = creation.check().apply(call.rights(), queue);
            if (call.image().topic(QueueName.topic(queue.getName())).isPresent())
                problems.add("a topic has the name of queue " + queue.getName());
        }
    }

    private static <Q> void send(List<Q> requests, Function<Q, CompletionStage<?>> method) {
        for (List<Q> part : Lists.partition(requests, REQUESTS_AT_A_TIME))
            await(CompletableFuture.allOf(part.stream()
                    .map(request -> method.apply(request).toCompletableFuture())
                    .toArray(CompletableFuture[]::new)));
    }
}
