package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.CreateVirtualHostRequest;
import akkord.protocol.grpc.v1.DeleteVirtualHostRequest;
import akkord.protocol.grpc.v1.DeleteVirtualHostResponse;
import akkord.protocol.grpc.v1.ExchangeAdminMethods;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.grpc.v1.ListVirtualHostsResponse;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.cli.security.NodeCall;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code akkord exchange vhost}. */
@Command(name = "vhost", description = "Create, list and delete virtual hosts.", synopsisSubcommandLabel = "COMMAND")
final class VirtualHostCommand {

    @Command(
            name = "create",
            description = "Create a virtual host, unless it exists.",
            footer = {"", "Example:", "  akkord exchange vhost create shop"})
    void create(
            @Mixin NodeCall node,
            @Parameters(paramLabel = "NAME", description = "Its name, without a colon.") String name)
            throws InterruptedException {
        node.say(
                node.ask(
                        ExchangeAdminMethods.CREATE_HOST,
                        CreateVirtualHostRequest.newBuilder().setName(name).build()),
                "Virtual host " + name + " is ready.");
    }

    @Command(
            name = "list",
            description = "List the virtual hosts.",
            footer = {"", "Example:", "  akkord exchange vhost list"})
    void list(@Mixin NodeCall node) throws InterruptedException {
        ListVirtualHostsResponse hosts =
                node.ask(ExchangeAdminMethods.LIST_HOSTS, ListVirtualHostsRequest.getDefaultInstance());
        node.say(
                hosts,
                hosts.getNamesList().stream()
                        .map(QueueText::printable)
                        .collect(Collectors.joining(System.lineSeparator())));
    }

    @Command(
            name = "delete",
            description =
                    "Delete a virtual host with its exchanges, queues, streams and messages, and close its connections.",
            footer = {"", "Example:", "  akkord exchange vhost delete shop"})
    void delete(@Mixin NodeCall node, @Parameters(paramLabel = "NAME", description = "Its name.") String name)
            throws InterruptedException {
        DeleteVirtualHostResponse deleted = node.ask(
                ExchangeAdminMethods.DELETE_HOST,
                DeleteVirtualHostRequest.newBuilder().setName(name).build());
        node.say(
                deleted,
                "Deleted virtual host " + name + " with " + Quantities.count(deleted.getDeletedQueues(), "queue")
                        + ".");
    }
}
