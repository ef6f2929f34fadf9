package akkord.sharding.backup;

import akkord.protocol.exchange.Topology;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupSchemas;
import akkord.protocol.grpc.v1.BackupSecurity;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupVirtualHost;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.BindingEnd;
import akkord.protocol.grpc.v1.ExchangeAdminMethods;
import akkord.protocol.grpc.v1.ExchangeDefinition;
import akkord.protocol.grpc.v1.ExportMirrorsRequest;
import akkord.protocol.grpc.v1.ListPoliciesRequest;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.grpc.v1.ListVirtualHostsResponse;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.ReadSecurityRequest;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.sharding.backup.cluster.NodeClients;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.backup.cluster.SchemaPages;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ExchangePages;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The kinds of state that are read after the records, so that a backup has, for example, the schema of each of its records. */
record StateExport(
        NodeClients cluster, BackupDestination destination, BackupContents.Builder contents, BackupListener listener) {

    /** Stores the pages of {@code Schemas/Export}, each with its length in front, unless the registry was never used. */
    void schemas() throws IOException, InterruptedException {
        BackupSchemas.Builder summary = BackupSchemas.newBuilder();
        ByteString bytes = Retries.of(() -> SchemaPages.read(node(), summary.clear()));
        if (bytes.isEmpty()) return;
        destination.write(BackupFiles.SCHEMAS, bytes);
        contents.setSchemas(summary.setBytes(bytes.size()).setCrc32C(BackupFiles.checksum(bytes)));
    }

    void exchanges() throws IOException, InterruptedException {
        Set<String> queues = new HashSet<>();
        Set<String> plain = new HashSet<>();
        for (BackupTopic topic : contents.getTopicsList())
            QueueConfig.of(topic.getConfigMap())
                    .ifPresentOrElse(queue -> queues.add(queue.name()), () -> plain.add(topic.getName()));
        contents.addAllVirtualHosts(Retries.of(() -> readHosts(node(), queues, plain)));
    }

    private static List<BackupVirtualHost> readHosts(AkkordClient node, Set<String> queues, Set<String> topics)
            throws IOException, InterruptedException {
        List<BackupVirtualHost> hosts = new ArrayList<>();
        ListVirtualHostsResponse listed =
                node.call(ExchangeAdminMethods.LIST_HOSTS, ListVirtualHostsRequest.getDefaultInstance());
        for (String name : listed.getNamesList()) {
            BackupVirtualHost.Builder host = BackupVirtualHost.newBuilder().setName(name);
            if (listed.containsDescriptions(name)) host.setDescription(listed.getDescriptionsOrThrow(name));
            Set<String> exchanges = new HashSet<>();
            for (ExchangeDefinition exchange : ExchangePages.exchanges(node, name))
                if (exchanges.add(exchange.getName()) && !Topology.isPredeclared(exchange.getName()))
                    host.addExchanges(exchange);
            Predicate<BindingEnd> isBackedUp = end -> switch (end.getKind()) {
                case "queue" -> queues.contains(QueueName.in(name, end.getName()));
                case "topic" -> topics.contains(end.getName());
                default -> exchanges.contains(end.getName());
            };
            for (BindingDefinition binding : ExchangePages.bindings(node, name))
                if (isBackedUp.test(binding.getSource()) && isBackedUp.test(binding.getDestination()))
                    host.addBindings(binding);
            host.addAllPolicies(node.call(
                            ExchangeAdminMethods.LIST_POLICIES,
                            ListPoliciesRequest.newBuilder()
                                    .setVirtualHost(name)
                                    .build())
                    .getPoliciesList());
            if (!name.equals(QueueName.DEFAULT_HOST)
                    || host.hasDescription()
                    || host.getPoliciesCount() + host.getExchangesCount() + host.getBindingsCount() > 0)
                hosts.add(host.build());
        }
        return hosts;
    }

    void mirrors() throws IOException, InterruptedException {
        ByteString bytes =
                Retries.of(() -> node().call(MirrorsMethods.EXPORT_MIRRORS, ExportMirrorsRequest.getDefaultInstance())
                        .toByteString());
        if (bytes.isEmpty()) return;
        destination.write(BackupFiles.MIRRORS, bytes);
        contents.getMirrorsBuilder().setBytes(bytes.size()).setCrc32C(BackupFiles.checksum(bytes));
    }

    void security() throws IOException, InterruptedException {
        BackupSecurity all =
                Retries.of(() -> node().call(BackupsMethods.READ_SECURITY, ReadSecurityRequest.getDefaultInstance()));
        if (all.getSerializedSize() == 0) return;
        ByteString bytes = all.toByteString();
        destination.write(BackupFiles.SECURITY, bytes);
        contents.getSecurityBuilder()
                .setUsers(all.getUsersCount())
                .setAcls(all.getAclsCount())
                .setQuotas(all.getQuotasCount())
                .setBytes(bytes.size())
                .setCrc32C(BackupFiles.checksum(bytes));
    }

    private AkkordClient node() throws InterruptedException {
        return cluster.running().get(0);
    }
}
