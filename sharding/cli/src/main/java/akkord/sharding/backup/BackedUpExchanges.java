package akkord.sharding.backup;

import akkord.protocol.exchange.Topology;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupVirtualHost;
import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.BindingEnd;
import akkord.protocol.grpc.v1.CreateExchangeRequest;
import akkord.protocol.grpc.v1.CreateVirtualHostRequest;
import akkord.protocol.grpc.v1.ExchangeAdminMethods;
import akkord.protocol.grpc.v1.ExchangeDefinition;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ExchangePages;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Copies virtual hosts, exchanges and bindings into a backup's manifest, and restores them. */
final class BackedUpExchanges {

    private final AkkordClient node;
    private final List<BackupVirtualHost> hosts;

    /** The bindings that are still to be made, by the queue that they need; the others under the empty name. */
    private final Map<String, List<BindRequest>> waiting = new HashMap<>();

    BackedUpExchanges(AkkordClient node, BackupContents contents) {
        this.node = node;
        this.hosts = contents.getVirtualHostsList();
        for (BackupVirtualHost host : hosts)
            for (BindingDefinition binding : host.getBindingsList())
                waiting.computeIfAbsent(queueOf(host.getName(), binding), first -> new ArrayList<>())
                        .add(BindRequest.newBuilder()
                                .setVirtualHost(host.getName())
                                .setBinding(binding)
                                .build());
    }

    /** Empty if the cluster has no exchanges of its own, or is too old for them. */
    static List<BackupVirtualHost> take(NodeClients cluster, List<BackupTopic> topics)
            throws IOException, InterruptedException {
        Set<String> queues = new HashSet<>();
        Set<String> plain = new HashSet<>();
        for (BackupTopic topic : topics)
            QueueConfig.of(topic.getConfigMap())
                    .ifPresentOrElse(queue -> queues.add(queue.name()), () -> plain.add(topic.getName()));
        return Retries.of(() -> {
            try {
                return read(cluster.running().get(0), queues, plain);
            } catch (ServerRefusedException refused) {
                if (refused.code() == Status.Code.UNIMPLEMENTED || refused.code() == Status.Code.FAILED_PRECONDITION)
                    return List.of();
                throw refused;
            }
        });
    }

    /** The durable queues that get a queue's dead letters directly, by their names in the cluster. */
    static List<String> deadLetterTargets(QueueConfig queue, List<BackupVirtualHost> hosts) {
        String exchange = queue.options().deadLetterExchange();
        if (exchange == null || exchange.isEmpty())
            return queue.deadLetterTarget().stream().toList();
        return hosts.stream()
                .filter(host -> host.getName().equals(queue.host()))
                .flatMap(host -> host.getBindingsList().stream())
                .filter(binding -> binding.getSource().getName().equals(exchange))
                .map(binding -> queueOf(queue.host(), binding))
                .toList();
    }

    /** An exchange that exists with other properties fails the restore here, before any topic is created. */
    void restoreExchanges() throws IOException, InterruptedException {
        for (BackupVirtualHost host : hosts) {
            Retries.of(() -> node.call(
                    ExchangeAdminMethods.CREATE_HOST,
                    CreateVirtualHostRequest.newBuilder()
                            .setName(host.getName())
                            .build()));
            for (ExchangeDefinition exchange : host.getExchangesList())
                Retries.of(() -> node.call(
                        ExchangeAdminMethods.CREATE,
                        CreateExchangeRequest.newBuilder()
                                .setVirtualHost(host.getName())
                                .setExchange(exchange)
                                .build()));
        }
    }

    /** Call it when the plain topics have their records, which a binding from a topic would otherwise publish again. */
    void bindExchangesAndTopics() throws IOException, InterruptedException {
        bind("");
    }

    /** Call it when the topic has become a queue. */
    void bindQueue(BackupTopic queue) throws IOException, InterruptedException {
        bind(QueueConfig.of(queue.getConfigMap()).orElseThrow().name());
    }

    private void bind(String queue) throws IOException, InterruptedException {
        for (BindRequest request : waiting.getOrDefault(queue, List.of()))
            Retries.of(() -> node.call(ExchangeAdminMethods.BIND, request));
    }

    private static List<BackupVirtualHost> read(AkkordClient node, Set<String> queues, Set<String> topics)
            throws InterruptedException {
        List<BackupVirtualHost> hosts = new ArrayList<>();
        for (String name : node.call(ExchangeAdminMethods.LIST_HOSTS, ListVirtualHostsRequest.getDefaultInstance())
                .getNamesList()) {
            BackupVirtualHost.Builder host = BackupVirtualHost.newBuilder().setName(name);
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
            if (!name.equals(QueueName.DEFAULT_HOST) || host.getExchangesCount() + host.getBindingsCount() > 0)
                hosts.add(host.build());
        }
        return hosts;
    }

    private static String queueOf(String host, BindingDefinition binding) {
        BindingEnd to = binding.getDestination();
        return to.getKind().equals("queue") ? QueueName.in(host, to.getName()) : "";
    }
}
