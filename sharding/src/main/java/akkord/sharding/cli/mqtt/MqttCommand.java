package akkord.sharding.cli.mqtt;

import akkord.protocol.grpc.v1.KickMqttClientRequest;
import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.ListMqttClientsResponse;
import akkord.protocol.grpc.v1.MqttClientSummary;
import akkord.sharding.cli.output.Table;
import akkord.sharding.cli.security.NodeCall;
import akkord.sharding.client.MqttMethods;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord mqtt}. */
@Command(
        name = "mqtt",
        description = "Route MQTT topics, give rights to them, and list or disconnect MQTT clients.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {MqttRouteCommand.class, MqttRuleCommand.class})
public final class MqttCommand {

    private static final int PAGE_SIZE = 1000;
    private static final int FILTERS_SHOWN_MAX = 3;

    @Command(
            name = "clients",
            description = "List the connected clients and the stored sessions of all nodes.",
            footer = {"", "Example:", "  akkord mqtt clients --prefix sensor-"})
    void clients(
            @Mixin NodeCall node,
            @Option(
                            names = "--prefix",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "Only client ids that begin so.")
                    String prefix)
            throws InterruptedException {
        List<MqttClientSummary> clients = new ArrayList<>();
        ListMqttClientsRequest.Builder request =
                ListMqttClientsRequest.newBuilder().setPrefix(prefix).setLimit(PAGE_SIZE);
        while (true) {
            ListMqttClientsResponse page = node.ask(MqttMethods.LIST_CLIENTS, request.build());
            clients.addAll(page.getClientsList());
            if (!page.getMore()) break;
            request.setAfter(clients.get(clients.size() - 1).getClientId());
        }
        Table table = new Table("CLIENT", "STATE", "SINCE", "NODE", "USER", "ADDRESS", "MQTT", "SUBSCRIPTIONS");
        for (MqttClientSummary client : clients)
            table.row(
                    printable(client.getClientId()),
                    client.getConnected() ? "connected" : "offline",
                    Instant.ofEpochMilli(client.getSinceMs()).truncatedTo(ChronoUnit.SECONDS),
                    client.getNode(),
                    printable(client.getPrincipal()),
                    client.getAddress(),
                    client.getProtocol(),
                    subscriptions(client));
        node.list(clients, table, "There are no MQTT clients.");
    }

    @Command(
            name = "kick",
            description = "Disconnect a client. Its will is published, and it may connect again.",
            footer = {"", "Example:", "  akkord mqtt kick sensor-17 --end-session"})
    void kick(
            @Mixin NodeCall node,
            @Parameters(paramLabel = "CLIENT", description = "The client id.") String clientId,
            @Option(
                            names = "--end-session",
                            description = "Also delete its session, whether or not the client is connected.")
                    boolean endsSession)
            throws InterruptedException {
        KickMqttClientRequest request = KickMqttClientRequest.newBuilder()
                .setClientId(clientId)
                .setEndSession(endsSession)
                .build();
        node.say(
                node.ask(MqttMethods.KICK_CLIENT, request),
                (endsSession ? "Ended the session of " : "Disconnected ") + clientId + ".");
    }

    private static String subscriptions(MqttClientSummary client) {
        String shown = client.getSubscriptionsList().stream()
                .limit(FILTERS_SHOWN_MAX)
                .map(subscription -> printable(subscription.getFilter()))
                .collect(Collectors.joining(" "));
        int more = client.getSubscriptionCount() - FILTERS_SHOWN_MAX;
        return more > 0 ? shown + " and " + more + " more" : shown;
    }

    /** Clients choose these texts, so they must not reach the terminal with control characters. */
    private static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}
