package akkord.sharding.cli.queue;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.ExchangeAdminMethods;
import akkord.protocol.grpc.v1.ListAclsRequest;
import akkord.protocol.grpc.v1.ListMqttRulesRequest;
import akkord.protocol.grpc.v1.ListMqttRulesResponse;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.MqttMethods;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.QueueAdminMethods;
import akkord.protocol.grpc.v1.RemoveMqttRuleRequest;
import akkord.protocol.grpc.v1.SecurityMethods;
import akkord.protocol.services.queue.definitions.RabbitDefinitions;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord queue import}. */
@Command(
        name = "import",
        description =
                "Create the virtual hosts, policies, exchanges, durable queues, bindings, users and permissions of a RabbitMQ definitions file. Ends with 1 if it leaves out something that changes behaviour. It may be repeated.",
        footer = {
            "",
            "Example:",
            "  rabbitmqctl export_definitions definitions.json",
            "  akkord queue import definitions.json"
        })
final class QueueImportCommand extends NodeCommand {

    /** Concurrent changes share a write of the journal. */
    private static final int REQUESTS_AT_A_TIME = 64;

    /** These concern one entry. Any other refusal ends the import. */
    private static final Set<Status.Code> OF_ONE_ENTRY = Set.of(
            Status.Code.ALREADY_EXISTS,
            Status.Code.INVALID_ARGUMENT,
            Status.Code.NOT_FOUND,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.PERMISSION_DENIED);

    @Parameters(paramLabel = "FILE", description = "The definitions, as JSON.")
    private Path file = Path.of("");

    @Option(
            names = "--vhost",
            paramLabel = "NAME",
            description = "The virtual host of entries that name none (default: /).")
    private String host = "/";

    @Option(names = "--dry-run", description = "Only read the file. Needs no node.")
    private boolean isDryRun;

    private int refused;

    @Override
    public Integer call() throws InterruptedException {
        RabbitDefinitions wanted = read();
        wanted.notNeeded.forEach(part -> out().println(QueueText.printable("Not needed: " + part + ".")));
        wanted.leftOut.forEach(part -> out().println(QueueText.printable("Left out: " + part + ".")));
        if (isDryRun) {
            out().println("Would import "
                    + summary(
                            wanted.hosts.size(),
                            wanted.exchanges.size(),
                            wanted.queues.size(),
                            wanted.bindings.size()));
            out().println("Would import "
                    + summary(wanted.policies.size(), wanted.users.size(), wanted.permissions.size()));
            if (!wanted.rules.isEmpty()) out().println("Would import " + summaryOfRules(wanted.rules.size()));
        } else {
            try (AkkordClient client = connection.open()) {
                create(client, wanted);
            }
        }
        if (refused > 0)
            throw new CommandFailedException(
                    "The cluster has refused " + Quantities.count(refused, "entry", "entries") + ".");
        if (!wanted.leftOut.isEmpty())
            throw new CommandFailedException("Without the " + Quantities.count(wanted.leftOut.size(), "part")
                    + " left out, Akkord behaves differently than RabbitMQ did.");
        return 0;
    }

    /** Policies come before queues, so that no queue is ever without its dead-letter exchange. */
    private void create(AkkordClient client, RabbitDefinitions wanted) throws InterruptedException {
        int hosts = send(
                client,
                ExchangeAdminMethods.CREATE_HOST,
                wanted.hostRequests(),
                each -> "virtual host " + each.getName());
        int policies =
                send(client, ExchangeAdminMethods.SET_POLICY, wanted.policies, each -> "policy " + each.getName());
        int exchanges = send(
                client,
                ExchangeAdminMethods.CREATE,
                wanted.exchanges,
                each -> "exchange " + each.getExchange().getName());
        int queues = send(client, QueueAdminMethods.CREATE, wanted.queues, each -> "queue " + each.getName());
        int bindings = send(
                client,
                ExchangeAdminMethods.BIND,
                wanted.bindings,
                each -> "the binding of " + ExchangeCommand.ends(each.getBinding()));
        out().println("Imported " + summary(hosts, exchanges, queues, bindings));
        if (!wanted.users.isEmpty())
            for (String user : wanted.keepPasswords(
                    client.call(SecurityMethods.LIST_USERS, ListUsersRequest.getDefaultInstance())))
                out().println(QueueText.printable("User " + user + " exists here, and keeps its password."));
        int users = send(client, SecurityMethods.ALTER_ACCOUNT, wanted.users, each -> "user " + each.getName());
        int permissions = send(
                client,
                SecurityMethods.ALTER_ACCOUNT,
                wanted.permissions,
                each -> "the permissions of " + each.getName());
        out().println("Imported " + summary(policies, users, permissions));
        if (wanted.changesRules()) replaceRules(client, wanted);
        if (permissions > 0) warnUnlessEnforced(client);
    }

    private void replaceRules(AkkordClient client, RabbitDefinitions wanted) throws InterruptedException {
        ListMqttRulesResponse existing = client.call(MqttMethods.LIST_RULES, ListMqttRulesRequest.getDefaultInstance());
        for (RemoveMqttRuleRequest outdated : wanted.outdatedRules(existing)) {
            client.call(MqttMethods.REMOVE_RULE, outdated);
            out().println(QueueText.printable(
                    "Removed the rule that allowed " + outdated.getFilter() + " to " + outdated.getPrincipal() + "."));
        }
        for (MqttRule denial : wanted.keepDenials(existing))
            out().println(QueueText.printable(
                    "The rule that denies " + denial.getFilter() + " to " + denial.getPrincipal() + " stays."));
        int rules = send(
                client,
                MqttMethods.SET_RULE,
                wanted.rules,
                each -> "the rule " + each.getRule().getFilter());
        out().println("Imported " + summaryOfRules(rules));
    }

    private static String summaryOfRules(int rules) {
        return "the topic permissions as " + Quantities.count(rules, "rule") + " of the space.";
    }

    private void warnUnlessEnforced(AkkordClient client) throws InterruptedException {
        try {
            client.call(
                    SecurityMethods.LIST_ACLS,
                    ListAclsRequest.newBuilder().setResourceType("cluster").build());
        } catch (ServerRefusedException disabled) {
            err().println("The permissions may have no effect yet: " + disabled.getMessage());
        }
    }

    private RabbitDefinitions read() {
        try {
            return new RabbitDefinitions(new ObjectMapper().readTree(file.toFile()), host);
        } catch (RefusedException other) {
            throw new CommandFailedException(
                    file + " is no definitions file: " + other.refusal().message() + ".");
        } catch (JsonProcessingException malformed) {
            throw new CommandFailedException(file + " is no valid JSON: " + malformed.getOriginalMessage() + ".");
        } catch (IOException unreadable) {
            throw new CommandFailedException("Cannot read " + unreadable.getMessage() + ".");
        }
    }

    /** Returns how many requests have succeeded. */
    private <Q> int send(
            AkkordClient client, MethodDescriptor<Q, ?> method, List<Q> requests, Function<Q, String> subject)
            throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(REQUESTS_AT_A_TIME);
        try {
            List<Future<Object>> calls = requests.stream()
                    .map(request -> threads.<Object>submit(() -> client.call(method, request)))
                    .toList();
            int succeeded = 0;
            for (int index = 0; index < calls.size(); index++)
                if (succeeds(calls.get(index), subject.apply(requests.get(index)))) succeeded++;
            return succeeded;
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean succeeds(Future<?> call, String subject) throws InterruptedException {
        try {
            call.get();
            return true;
        } catch (ExecutionException failed) {
            if (!(failed.getCause() instanceof ServerRefusedException why))
                throw new IllegalStateException("a call has failed", failed);
            if (!OF_ONE_ENTRY.contains(why.code())) throw why;
            refused++;
            err().println(QueueText.printable("Refused " + subject + ": " + why.getMessage()));
            return false;
        }
    }

    private static String summary(int policies, int users, int permissions) {
        return Quantities.count(policies, "policy", "policies") + ", " + Quantities.count(users, "user") + " and "
                + Quantities.count(permissions, "permission") + ".";
    }

    private static String summary(int hosts, int exchanges, int queues, int bindings) {
        return Quantities.count(hosts, "virtual host") + ", " + Quantities.count(exchanges, "exchange") + ", "
                + Quantities.count(queues, "queue") + " and " + Quantities.count(bindings, "binding") + ".";
    }
}
