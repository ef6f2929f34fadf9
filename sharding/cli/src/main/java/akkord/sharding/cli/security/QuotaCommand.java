package akkord.sharding.cli.security;

import akkord.protocol.grpc.v1.AlterQuotaRequest;
import akkord.protocol.grpc.v1.ListQuotasRequest;
import akkord.protocol.grpc.v1.QuotaDescription;
import akkord.protocol.grpc.v1.QuotaHolder;
import akkord.protocol.grpc.v1.SecurityMethods;
import akkord.sharding.cli.output.Table;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord quota}. */
@Command(
        name = "quota",
        description = "Set, list and remove limits on what clients may take of each node.",
        synopsisSubcommandLabel = "COMMAND")
public final class QuotaCommand {
    private static final String KINDS =
            "producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate; for addresses connection_creation_rate.";

    @Command(
            name = "set",
            description = "Set quotas of a user, a client id, both, or an address.",
            footer = {"", "Example:", "  akkord quota set --for-user alice producer_byte_rate=1048576"})
    void set(
            @Mixin NodeCall node,
            @Mixin Holder holder,
            @Parameters(paramLabel = "QUOTA=LIMIT", arity = "1..*", description = KINDS) Map<String, Double> limits)
            throws InterruptedException {
        AlterQuotaRequest request = AlterQuotaRequest.newBuilder()
                .setHolder(holder.chosen(node))
                .putAllSet(limits)
                .build();
        node.say(
                node.ask(SecurityMethods.ALTER_QUOTA, request),
                "Set " + String.join(", ", limits.keySet()) + " for " + text(request.getHolder()) + ".");
    }

    @Command(
            name = "remove",
            description = "Remove quotas.",
            footer = {"", "Example:", "  akkord quota remove --for-user alice producer_byte_rate"})
    void remove(
            @Mixin NodeCall node,
            @Mixin Holder holder,
            @Parameters(paramLabel = "QUOTA", arity = "1..*", description = KINDS) List<String> kinds)
            throws InterruptedException {
        AlterQuotaRequest request = AlterQuotaRequest.newBuilder()
                .setHolder(holder.chosen(node))
                .addAllRemove(kinds)
                .build();
        node.say(
                node.ask(SecurityMethods.ALTER_QUOTA, request),
                "Removed " + String.join(", ", kinds) + " for " + text(request.getHolder()) + ".");
    }

    @Command(
            name = "list",
            description = "List the quotas.",
            footer = {"", "Example:", "  akkord quota list"})
    void list(@Mixin NodeCall node) throws InterruptedException {
        List<QuotaDescription> quotas = node.ask(SecurityMethods.LIST_QUOTAS, ListQuotasRequest.getDefaultInstance())
                .getQuotasList();
        Table table = new Table("FOR", "QUOTA", "LIMIT");
        for (QuotaDescription quota : quotas)
            quota.getLimitsMap()
                    .forEach((kind, limit) -> table.row(
                            text(quota.getHolder()),
                            kind,
                            BigDecimal.valueOf(limit).stripTrailingZeros().toPlainString()));
        node.list(quotas, table, "There are no quotas.");
    }

    private static String text(QuotaHolder holder) {
        List<String> parts = new ArrayList<>();
        if (holder.hasUser()) parts.add("user " + holder.getUser());
        if (holder.hasClientId()) parts.add("client " + holder.getClientId());
        if (holder.hasIp()) parts.add("ip " + holder.getIp());
        return String.join(", ", parts);
    }

    /** The entity that a quota applies to. --user and --client-id cannot be used: they identify the caller. */
    @Command
    static final class Holder {
        @Option(
                names = "--for-user",
                paramLabel = "NAME",
                description = "A user; '<default>' is each one that has no quota of its own.")
        private @Nullable String user;

        @Option(names = "--for-client", paramLabel = "ID", description = "A client id, or '<default>'.")
        private @Nullable String clientId;

        @Option(names = "--for-ip", paramLabel = "ADDRESS", description = "An address, or '<default>'.")
        private @Nullable String ip;

        QuotaHolder chosen(NodeCall node) {
            if (user == null && clientId == null && ip == null)
                throw node.misuse("Say whom it is for: --for-user, --for-client or --for-ip.");
            QuotaHolder.Builder holder = QuotaHolder.newBuilder();
            if (user != null) holder.setUser(user);
            if (clientId != null) holder.setClientId(clientId);
            if (ip != null) holder.setIp(ip);
            return holder.build();
        }
    }
}
