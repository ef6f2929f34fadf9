package akkord.protocol.door.management.api;

import static akkord.protocol.door.management.api.Call.await;

import akkord.protocol.grpc.v1.DeleteVirtualHostRequest;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.grpc.v1.VirtualHostDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.definitions.RabbitJson;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The endpoints of virtual hosts. */
final class HostRoutes {
    static final List<Route> ALL = List.of(
            Route.list("vhosts", HostRoutes::list),
            Route.object("vhosts/:vhost", call -> list(call).get(0)),
            Route.of("PUT vhosts/:vhost", HostRoutes::create),
            Route.of("DELETE vhosts/:vhost", HostRoutes::delete));

    private HostRoutes() {}

    private static List<ObjectNode> list(Call call) {
        if (call.has("vhost") && !call.isMonitor() && !call.visibleHosts().contains(call.path("vhost")))
            throw ApiError.notAuthorised("the user has no permissions in this virtual host");
        List<QueueInfo> queues = call.queues();
        Map<String, QueueSamples.Sample> samples = call.api.samples.of(call, queues, NodeRoutes.TOTALS_WITHIN);
        Map<String, List<QueueSamples.Sample>> byHost = queues.stream()
                .collect(Collectors.groupingBy(
                        queue -> queue.config().host(),
                        Collectors.flatMapping(
                                queue -> Stream.ofNullable(samples.get(queue.name())), Collectors.toList())));
        Map<String, VirtualHostDescription> descriptions = descriptions(call);
        List<ObjectNode> rows = new ArrayList<>();
        for (String host : call.hosts()) {
            ObjectNode json = named(call.row(), host, descriptions)
                    .put("default_queue_type", "classic")
                    .put("tracing", false);
            ObjectNode states = json.putObject("cluster_state");
            call.image()
                    .nodes()
                    .forEach((id, node) ->
                            states.put(ThisNode.name(id), node.status().serves() ? "running" : "nodedown"));
            if (samples.size() == queues.size()) {
                QueueSamples.putLengths(json, byHost.getOrDefault(host, List.of()));
                QueueSamples.putTraffic(json, byHost.getOrDefault(host, List.of()));
            }
            rows.add(json);
        }
        return rows;
    }

    /** Only a caller who may describe the cluster sees them. */
    static Map<String, VirtualHostDescription> descriptions(Call call) {
        if (!call.isMonitor()) return Map.of();
        return await(call.exchangeAdmin().listHosts(ListVirtualHostsRequest.getDefaultInstance()))
                .getDescriptionsMap();
    }

    /** Adds the virtual host's name, description and tags. */
    static ObjectNode named(ObjectNode json, String host, Map<String, VirtualHostDescription> descriptions) {
        VirtualHostDescription description =
                descriptions.getOrDefault(host, VirtualHostDescription.getDefaultInstance());
        json.put("name", host).put("description", description.getText());
        description.getTagsList().forEach(json.putArray("tags")::add);
        return json;
    }

    /** As in RabbitMQ, the creator gets all permissions, if its rights are kept that way. */
    private static Reply create(Call call) {
        String host = call.path("vhost");
        RabbitJson.checkHostSettings(call.body());
        boolean existed = call.visibleHosts().contains(host);
        await(call.exchangeAdmin().createHost(RabbitJson.host(host, call.body())));
        if (!existed && call.account().isPresent())
            UserRoutes.alter(
                    call,
                    RabbitJson.permission(
                            host,
                            call.caller().name(),
                            Json.object()
                                    .put("configure", ".*")
                                    .put("write", ".*")
                                    .put("read", ".*")));
        return Reply.stored(existed);
    }

    private static Reply delete(Call call) {
        await(call.exchangeAdmin()
                .deleteHost(DeleteVirtualHostRequest.newBuilder()
                        .setName(call.path("vhost"))
                        .build()));
        return Reply.DONE;
    }
}
