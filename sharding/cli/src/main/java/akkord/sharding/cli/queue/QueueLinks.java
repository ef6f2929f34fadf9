package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.BindingEnd;
import akkord.protocol.grpc.v1.ClientAdminMethods;
import akkord.protocol.grpc.v1.ClientConnection;
import akkord.protocol.grpc.v1.ClientConsumer;
import akkord.protocol.grpc.v1.ExchangeAdminMethods;
import akkord.protocol.grpc.v1.ListBindingsRequest;
import akkord.protocol.grpc.v1.ListBindingsResponse;
import akkord.protocol.grpc.v1.ListClientsRequest;
import akkord.protocol.grpc.v1.ListClientsResponse;
import akkord.protocol.grpc.v1.QueueSummary;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.queue.proto.QueueProtos;
import akkord.sharding.cli.clients.ClientText;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.io.PrintWriter;

/** Prints a queue's consumers and bindings, which come from other services than its numbers. */
final class QueueLinks {
    private QueueLinks() {}

    /** These lists need a right on the cluster. Without it, the description is still printed. */
    static void print(AkkordClient client, QueueSummary queue, PrintWriter out, PrintWriter err)
            throws InterruptedException {
        try {
            printConsumers(client, queue, out);
            printBindings(client, queue, out);
        } catch (ServerRefusedException refused) {
            err.println("Consumers or bindings are not shown: " + refused.getMessage());
        }
    }

    private static void printConsumers(AkkordClient client, QueueSummary queue, PrintWriter out)
            throws InterruptedException {
        ListClientsResponse page = client.call(
                ClientAdminMethods.LIST,
                ListClientsRequest.newBuilder()
                        .setQueue(queue.getName())
                        .setDetails(true)
                        .build());
        if (page.getConnectionsCount() == 0) return;
        Table table = new Table("CONSUMER", "PROTOCOL", "USER", "ADDRESS", "NAME", "TAG", "PREFETCH", "UNACKNOWLEDGED");
        for (ClientConnection each : page.getConnectionsList())
            for (ClientConsumer consumer : each.getConsumersList()) {
                boolean hasCounts = !consumer.getTag().isEmpty();
                table.row(
                        each.getId(),
                        each.getProtocol(),
                        ClientText.cell(each.getUser()),
                        ClientText.address(each),
                        ClientText.cell(each.getName()),
                        ClientText.cell(consumer.getTag()),
                        hasCounts ? consumer.getPrefetch() : "-",
                        hasCounts ? consumer.getUnacknowledged() : "-");
            }
        out.println();
        table.print(out);
        if (!page.getNext().isEmpty()) out.println("There are more: see akkord client list --queue.");
    }

    private static void printBindings(AkkordClient client, QueueSummary queue, PrintWriter out)
            throws InterruptedException {
        ListBindingsResponse page = client.call(
                ExchangeAdminMethods.LIST_BINDINGS,
                ListBindingsRequest.newBuilder()
                        .setVirtualHost(
                                new QueueConfig(queue.getName(), QueueProtos.options(queue.getSettings())).host())
                        .setEnd(BindingEnd.newBuilder().setKind("queue").setName(QueueName.local(queue.getName())))
                        .build());
        if (page.getBindingsCount() == 0) return;
        Table table = new Table("BOUND TO EXCHANGE", "KEY", "ARGUMENTS");
        for (BindingDefinition each : page.getBindingsList())
            table.row(
                    ClientText.cell(each.getSource().getName()),
                    ClientText.cell(each.getKey()),
                    QueueText.printable(each.getArguments()));
        out.println();
        table.print(out);
        if (page.getNext() > 0) out.println("There are more: see akkord exchange bindings.");
    }
}
