package akkord.sharding.cli.mqtt;

import akkord.protocol.grpc.v1.ListMqttRoutesRequest;
import akkord.protocol.grpc.v1.ListMqttRoutesResponse;
import akkord.protocol.grpc.v1.MqttMethods;
import akkord.protocol.grpc.v1.MqttRoute;
import akkord.protocol.grpc.v1.RemoveMqttRouteRequest;
import akkord.protocol.grpc.v1.SetMqttRouteRequest;
import akkord.sharding.cli.output.Table;
import akkord.sharding.cli.security.NodeCall;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code akkord mqtt route}. */
@Command(
        name = "route",
        description = "Choose the topics that store MQTT messages.",
        synopsisSubcommandLabel = "COMMAND")
final class MqttRouteCommand {

    @Command(
            name = "set",
            description = "Store the messages that match a filter in a topic, which is created if it does not exist.",
            footer = {"", "Example:", "  akkord mqtt route set 'sensors/+/temp' sensors"})
    void set(
            @Mixin NodeCall node,
            @Parameters(index = "0", paramLabel = "FILTER", description = "An MQTT topic filter.") String filter,
            @Parameters(index = "1", paramLabel = "TOPIC", description = "The topic's name.") String topic)
            throws InterruptedException {
        SetMqttRouteRequest request = SetMqttRouteRequest.newBuilder()
                .setRoute(MqttRoute.newBuilder().setFilter(filter).setTopic(topic))
                .build();
        node.say(
                node.ask(MqttMethods.SET_ROUTE, request),
                "Messages that match " + filter + " now go to topic " + topic + ".");
    }

    @Command(
            name = "remove",
            description = "Remove a route. Its topic and records stay.",
            footer = {"", "Example:", "  akkord mqtt route remove 'sensors/+/temp'"})
    void remove(
            @Mixin NodeCall node, @Parameters(paramLabel = "FILTER", description = "The route's filter.") String filter)
            throws InterruptedException {
        RemoveMqttRouteRequest request =
                RemoveMqttRouteRequest.newBuilder().setFilter(filter).build();
        node.say(node.ask(MqttMethods.REMOVE_ROUTE, request), "Removed the route of " + filter + ".");
    }

    @Command(
            name = "list",
            description = "List the routes. The first that matches a message applies.",
            footer = {"", "Example:", "  akkord mqtt route list"})
    void list(@Mixin NodeCall node) throws InterruptedException {
        ListMqttRoutesResponse routes = node.ask(MqttMethods.LIST_ROUTES, ListMqttRoutesRequest.getDefaultInstance());
        Table table = new Table("FILTER", "TOPIC");
        routes.getRoutesList().forEach(route -> table.row(route.getFilter(), route.getTopic()));
        table.row("(all others)", routes.getDefaultTopic());
        node.list(
                routes.getRoutesList(),
                table,
                "There are no routes: all messages go to topic " + routes.getDefaultTopic() + ".");
    }
}
