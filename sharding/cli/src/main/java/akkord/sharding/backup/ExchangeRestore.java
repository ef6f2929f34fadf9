package akkord.sharding.backup;

import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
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
import akkord.protocol.grpc.v1.PolicyDefinition;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.field.FieldTable;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Restores virtual hosts, policies, exchanges and bindings. */
final class ExchangeRestore implements StateKind.Import {

    private final AkkordClient node;
    private final List<BackupVirtualHost> hosts;

    /** The bindings that are still to be made, by the queue that they need; the others under the empty name. */
    private final Map<String, List<BindRequest>> waiting = new HashMap<>();

    private final List<BindRequest> fromTopics = new ArrayList<>();

    ExchangeRestore(AkkordClient node, BackupContents contents) {
        this.node = node;
        this.hosts = contents.getVirtualHostsList();
        for (BackupVirtualHost host : hosts)
            for (BindingDefinition binding : host.getBindingsList())
                pending(host.getName(), binding)
                        .add(BindRequest.newBuilder()
                                .setVirtualHost(host.getName())
                                .setBinding(binding)
                                .build());
    }

    private List<BindRequest> pending(String host, BindingDefinition binding) {
        return binding.getSource().getKind().equals("topic")
                ? fromTopics
                : waiting.computeIfAbsent(queueOf(host, binding), first -> new ArrayList<>());
    }

    /** Whether a restored binding from a topic continues at the offsets of this group. */
    boolean continuesAt(String group) {
        return fromTopics.stream()
                .anyMatch(request -> request.getBinding().getGroup().equals(group));
    }

    /** The durable queues that get a queue's dead letters, through any exchanges, by their names in the cluster. */
    static List<String> deadLetterTargets(QueueConfig queue, List<BackupVirtualHost> hosts) {
        String exchange = queue.options().deadLetterExchange();
        boolean holdsDelayed = QueueName.holdsDelayed(queue.name());
        if (exchange == null || (exchange.isEmpty() && !holdsDelayed))
            return queue.deadLetterTarget().stream().toList();
        List<String> targets = new ArrayList<>();
        for (BackupVirtualHost host : hosts) {
            if (!host.getName().equals(queue.host())) continue;
            Set<String> visited = new HashSet<>();
            addTargets(host, exchange, visited, targets);
            for (ExchangeDefinition each : host.getExchangesList())
                if (holdsDelayed && isDelayed(each)) addTargets(host, each.getName(), visited, targets);
        }
        return targets;
    }

    private static void addTargets(BackupVirtualHost host, String exchange, Set<String> visited, List<String> targets) {
        if (!visited.add(exchange)) return;
        for (BindingDefinition binding : host.getBindingsList()) {
            if (!binding.getSource().getName().equals(exchange)) continue;
            if (binding.getDestination().getKind().equals("exchange"))
                addTargets(host, binding.getDestination().getName(), visited, targets);
            else targets.add(queueOf(host.getName(), binding));
        }
        for (ExchangeDefinition each : host.getExchangesList())
            if (each.getName().equals(exchange)
                    && FieldTable.parse(each.getArguments()).values().get(Exchange.ALTERNATE)
                            instanceof String alternate) addTargets(host, alternate, visited, targets);
    }

    private static boolean isDelayed(ExchangeDefinition exchange) {
        return exchange.getType().equals(ExchangeType.X_DELAYED_MESSAGE.text());
    }

    /** An exchange that exists with other properties fails the restore here, before any topic is created. */
    @Override
    public void prepare() throws IOException, InterruptedException {
        for (BackupVirtualHost host : hosts) {
            CreateVirtualHostRequest.Builder create =
                    CreateVirtualHostRequest.newBuilder().setName(host.getName());
            if (host.hasDescription()) create.setDescription(host.getDescription());
            Retries.of(() -> node.call(ExchangeAdminMethods.CREATE_HOST, create.build()));
            for (PolicyDefinition policy : host.getPoliciesList())
                Retries.of(() -> node.call(ExchangeAdminMethods.SET_POLICY, policy));
            for (ExchangeDefinition exchange : host.getExchangesList())
                Retries.of(() -> node.call(
                        ExchangeAdminMethods.CREATE,
                        CreateExchangeRequest.newBuilder()
                                .setVirtualHost(host.getName())
                                .setExchange(exchange)
                                .build()));
        }
    }

    @Override
    public void restore() throws IOException, InterruptedException {
        bind("");
    }

    /** Call it when the topic has become a queue. */
    void bindQueue(BackupTopic queue) throws IOException, InterruptedException {
        bind(QueueConfig.of(queue.getConfigMap()).orElseThrow().name());
    }

    /** Call it when the groups have their offsets and all queues are bound: these bindings begin to forward at once. */
    void bindTopics() throws IOException, InterruptedException {
        for (BindRequest request : fromTopics) Retries.of(() -> node.call(ExchangeAdminMethods.BIND, request));
    }

    private void bind(String queue) throws IOException, InterruptedException {
        for (BindRequest request : waiting.getOrDefault(queue, List.of()))
            Retries.of(() -> node.call(ExchangeAdminMethods.BIND, request));
    }

    private static String queueOf(String host, BindingDefinition binding) {
        BindingEnd to = binding.getDestination();
        return to.getKind().equals("queue") ? QueueName.in(host, to.getName()) : "";
    }
}
