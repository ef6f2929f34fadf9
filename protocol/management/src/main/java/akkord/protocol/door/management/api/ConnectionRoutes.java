package akkord.protocol.door.management.api;

import static akkord.protocol.door.management.api.Call.await;

import akkord.protocol.grpc.v1.ClientAdmin;
import akkord.protocol.grpc.v1.ClientChannel;
import akkord.protocol.grpc.v1.ClientConnection;
import akkord.protocol.grpc.v1.ClientConsumer;
import akkord.protocol.grpc.v1.DisconnectClientRequest;
import akkord.protocol.grpc.v1.ListClientsRequest;
import akkord.protocol.grpc.v1.ListClientsResponse;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.queue.proto.PolicyProtos;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The endpoints of connections, channels and consumers. They show the protocols that RabbitMQ has. */
final class ConnectionRoutes {
    static final List<Route> ALL = List.of(
            Route.list("connections", ConnectionRoutes::list),
            Route.list("vhosts/:vhost/connections", ConnectionRoutes::list),
            Route.list("connections/username/:user", ConnectionRoutes::list),
            Route.object("connections/:connection", call -> list(call).get(0)),
            Route.of("DELETE connections/:connection", ConnectionRoutes::close),
            Route.of("DELETE connections/username/:user", ConnectionRoutes::close),
            Route.list("channels", ConnectionRoutes::channels),
            Route.list("vhosts/:vhost/channels", ConnectionRoutes::channels),
            Route.list("connections/:connection/channels", ConnectionRoutes::channels),
            Route.object(
                    "channels/:channel",
                    call -> channels(call).stream().findFirst().orElseThrow(ApiError::notFound)),
            Route.list("consumers", call -> consumersOf(call, "")),
            Route.list("consumers/:vhost", call -> consumersOf(call, "")));

    private static final List<String> PROTOCOLS = List.of("AMQP", "MQTT", "STOMP");

    /** A connection's name ends with its id. */
    private static final String ARROW = " -> ";

    private ConnectionRoutes() {}

    private static List<ObjectNode> list(Call call) {
        return find(call, ListClientsRequest.newBuilder()).stream()
                .map(connection -> json(call, connection))
                .toList();
    }

    private static Reply close(Call call) {
        String reason = call.request.headers().get("X-Reason", "Closed through the management API");
        for (ClientConnection connection : find(call, ListClientsRequest.newBuilder()))
            await(call.client
                    .service(ClientAdmin.class)
                    .disconnect(DisconnectClientRequest.newBuilder()
                            .setId(connection.getId())
                            .setReason(reason)
                            .build()));
        return Reply.DONE;
    }

    private static List<ObjectNode> channels(Call call) {
        List<ObjectNode> rows = new ArrayList<>();
        for (ClientConnection connection :
                find(call, ListClientsRequest.newBuilder().setDetails(true)))
            for (ClientChannel channel : connection.getChannelsList())
                if (call.selects("channel", name(connection, channel.getNumber())))
                    rows.add(json(call, connection, channel));
        return rows;
    }

    /** @param queue its name in the cluster; empty for all queues */
    static List<ObjectNode> consumersOf(Call call, String queue) {
        List<ObjectNode> rows = new ArrayList<>();
        for (ClientConnection connection :
                find(call, ListClientsRequest.newBuilder().setDetails(true).setQueue(queue)))
            for (ClientConsumer consumer : connection.getConsumersList())
                if (consumer.hasQueue()) rows.add(json(call, connection, consumer));
        return rows;
    }

    /** Adds the numbers of connections and channels, without listing a fleet of MQTT's devices. */
    static void putTotals(Call call, ObjectNode totals) {
        int connections = 0;
        for (String protocol : PROTOCOLS)
            connections += await(call.client
                            .service(ClientAdmin.class)
                            .list(ListClientsRequest.newBuilder()
                                    .setProtocol(protocol)
                                    .setLimit(1)
                                    .build()))
                    .getTotal();
        totals.put("connections", connections)
                .put(
                        "channels",
                        allPages(call, ListClientsRequest.newBuilder().setProtocol("AMQP")).stream()
                                .mapToInt(ClientConnection::getChannelCount)
                                .sum());
    }

    /** Returns the connections that the request and the path select. */
    private static List<ClientConnection> find(Call call, ListClientsRequest.Builder request) {
        if (call.has("vhost")) call.host();
        if (call.has("user")) request.setUser(call.path("user"));
        if (call.has("connection")) request.setSearch(call.path("connection").replaceFirst("^.*" + ARROW, ""));
        List<ClientConnection> found = PROTOCOLS.stream()
                .flatMap(protocol -> allPages(call, request.clone().setProtocol(protocol)).stream())
                .filter(connection -> call.selects("vhost", host(connection))
                        && call.selects("connection", name(connection))
                        && call.selects("user", connection.getUser()))
                .toList();
        if (found.isEmpty() && call.has("connection")) throw ApiError.notFound();
        return found;
    }

    private static List<ClientConnection> allPages(Call call, ListClientsRequest.Builder request) {
        List<ClientConnection> all = new ArrayList<>();
        do {
            ListClientsResponse page =
                    await(call.client.service(ClientAdmin.class).list(request.build()));
            call.reserve(4L * page.getSerializedSize());
            all.addAll(page.getConnectionsList());
            request.setAfter(page.getNext());
        } while (!request.getAfter().isEmpty());
        return all;
    }

    private static ObjectNode json(Call call, ClientConnection connection) {
        ObjectNode json = withPeer(withOwner(call.row(), connection), connection)
                .put("name", name(connection))
                .put("vhost", host(connection))
                .put("type", "network")
                .put("protocol", connection.getProtocol())
                .put("state", connection.getBlocked() ? "blocked" : "running")
                .put("port", connection.getNodePort())
                .put("ssl", connection.getEncrypted())
                .put("connected_at", connection.getSinceMs())
                .put("channels", connection.getChannelCount());
        connection
                .getPropertiesMap()
                .forEach((name, value) -> json.put(
                        name.equals("heartbeat") || name.equals("keep_alive") ? "timeout" : name,
                        Longs.tryParse(value)));
        Json.putWithRate(json, "recv_oct", connection.getBytesIn(), connection.getBytesInRate());
        Json.putWithRate(json, "send_oct", connection.getBytesOut(), connection.getBytesOutRate());
        ObjectNode properties = json.putObject("client_properties").put("product", connection.getLibrary());
        if (connection.getName().isEmpty()) return json;
        properties.put("connection_name", connection.getName());
        return json.put("user_provided_name", connection.getName());
    }

    private static ObjectNode json(Call call, ClientConnection connection, ClientChannel channel) {
        ObjectNode json = withOwner(call.row(), connection)
                .put("name", name(connection, channel.getNumber()))
                .put("number", channel.getNumber())
                .put("vhost", host(connection))
                .put("state", "running")
                .put("confirm", channel.getConfirms())
                .put("transactional", channel.getTransactional())
                .put("prefetch_count", channel.getPrefetch())
                .put("consumer_count", channel.getConsumers())
                .put("messages_unacknowledged", channel.getUnacknowledged())
                .put("messages_unconfirmed", channel.getUnconfirmed());
        withPeer(json.putObject("connection_details"), connection).put("name", name(connection));
        json.putObject("message_stats")
                .put("publish", channel.getPublishedTotal())
                .put("deliver_get", channel.getDeliveredTotal());
        if (!call.has("channel")) return json;
        return json.set(
                "consumer_details",
                Json.of(connection.getConsumersList().stream()
                        .filter(consumer -> consumer.getChannel() == channel.getNumber())
                        .map(consumer -> json(call, connection, consumer))
                        .toList()));
    }

    private static ObjectNode json(Call call, ClientConnection connection, ClientConsumer consumer) {
        Optional<QueueOptions> queue = call.optionsOf(consumer.getQueue());
        boolean mayWait = queue.filter(QueueOptions::singleActiveConsumer).isPresent();
        ObjectNode json = call.row()
                // A connection does not know whose turn it is. A consumer that holds a message has had its turn.
                .put("active", !mayWait || consumer.getUnacknowledged() > 0)
                .put(
                        "consumer_timeout",
                        queue.map(QueueOptions::consumerTimeoutMillis)
                                .filter(own -> own != QueueOptions.NONE)
                                .orElseGet(() -> call.api
                                        .services
                                        .system()
                                        .settings()
                                        .config()
                                        .getDuration("akkord.queue.consumer-timeout")
                                        .toMillis()))
                .put("consumer_tag", consumer.getTag())
                .put("ack_required", consumer.getAcknowledges())
                .put("exclusive", consumer.getExclusive())
                .put("prefetch_count", consumer.getPrefetch());
        json.putObject("arguments");
        json.putObject("queue")
                .put("name", QueueName.local(consumer.getQueue()))
                .put("vhost", host(connection));
        withPeer(withOwner(json.putObject("channel_details"), connection), connection)
                .put("name", name(connection, consumer.getChannel()))
                .put("number", consumer.getChannel())
                .put("connection_name", name(connection));
        return json;
    }

    private static ObjectNode withOwner(ObjectNode json, ClientConnection connection) {
        return json.put("node", ThisNode.name(connection.getNode())).put("user", connection.getUser());
    }

    private static ObjectNode withPeer(ObjectNode json, ClientConnection connection) {
        return json.put("peer_host", connection.getHost()).put("peer_port", connection.getPort());
    }

    private static String host(ClientConnection connection) {
        return PolicyProtos.host(connection.getVirtualHost());
    }

    private static String name(ClientConnection connection) {
        return connection.getHost() + ":" + connection.getPort() + ARROW + connection.getId();
    }

    private static String name(ClientConnection connection, int channel) {
        return name(connection) + " (" + channel + ")";
    }
}
