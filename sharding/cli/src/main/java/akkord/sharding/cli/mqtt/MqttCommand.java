package akkord.sharding.cli.mqtt;

import akkord.protocol.grpc.v1.KickMqttClientRequest;
import akkord.protocol.grpc.v1.KickMqttClientResponse;
import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.ListMqttClientsResponse;
import akkord.protocol.grpc.v1.MqttClientSummary;
import akkord.protocol.grpc.v1.MqttMethods;
import akkord.sharding.cli.output.Table;
import akkord.sharding.cli.queue.Millis;
import akkord.sharding.cli.security.NodeCall;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code akkord mqtt}. */
@Command(
        name = "mqtt",
        description = "Route MQTT topics, give rights to them, and list or disconnect MQTT clients.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {MqttRouteCommand.class, MqttRuleCommand.class})
public final class MqttCommand {

    private static final int PAGE_SIZE = 1000;
    private static final int FILTERS_SHOWN_MAX = 3;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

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
            description = "Disconnect a client, or many. Their wills are published, and they may connect again.",
            footer = {
                "",
                "Examples:",
                "  akkord mqtt kick sensor-17 --end-session",
                "  akkord mqtt kick --prefix sensor- --offline-for 30d --end-session"
            })
    void kick(
            @Mixin NodeCall node,
            @Parameters(paramLabel = "CLIENT", arity = "0..1", description = "The client id.") @Nullable
                    String clientId,
            @Option(names = "--prefix", paramLabel = "TEXT", description = "All clients whose id begins so.") @Nullable
                    String prefix,
            @Option(
                            names = "--offline-for",
                            paramLabel = "TIME",
                            converter = Millis.class,
                            description =
                                    "Only sessions that have been offline for this long, such as 12h or 30d. Needs --end-session.")
                    @Nullable
                    Long offlineMillis,
            @Option(
                            names = "--end-session",
                            description = "Also delete the session, whether or not the client is connected.")
                    boolean endsSession)
            throws InterruptedException {
        if ((clientId == null) == (prefix == null && offlineMillis == null))
            throw new ParameterException(
                    spec.commandLine(), "Give either a client id, or --prefix, --offline-for or both.");
        if (offlineMillis != null && !endsSession)
            throw new ParameterException(spec.commandLine(), "--offline-for needs --end-session.");
        KickMqttClientRequest.Builder request =
                KickMqttClientRequest.newBuilder().setEndSession(endsSession);
        if (clientId != null) {
            node.say(
                    node.ask(
                            MqttMethods.KICK_CLIENT,
                            request.setClientId(clientId).build()),
                    (endsSession ? "Ended the session of " : "Disconnected ") + clientId + ".");
            return;
        }
        request.setPrefix(prefix == null ? "" : prefix);
        if (offlineMillis != null) request.setOfflineForMs(offlineMillis);
        int kicked = 0;
        do {
            KickMqttClientResponse page = node.ask(MqttMethods.KICK_CLIENT, request.build());
            kicked += page.getKicked();
            request.setAfter(page.getContinueAfter());
        } while (!request.getAfter().isEmpty());
        node.say(
                KickMqttClientResponse.newBuilder().setKicked(kicked).build(),
                (endsSession ? "Ended " + kicked + " session" : "Disconnected " + kicked + " client")
                        + (kicked == 1 ? "." : "s."));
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
