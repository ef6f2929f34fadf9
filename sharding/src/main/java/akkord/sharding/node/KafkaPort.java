package akkord.sharding.node;

import akkord.actors.group.core.consumer.TopicRegex;
import akkord.protocol.call.NodeCalls;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.KafkaDoor;
import akkord.protocol.door.kafka.KafkaDoorContext;
import akkord.protocol.door.kafka.KafkaDoorSettings;
import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.protocol.door.kafka.handler.NodeLoggers;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.partition.BatchValidator;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.LogFolders;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.roster.ClientRoster;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.OwnServices;
import akkord.protocol.share.ShareAccess;
import akkord.protocol.transaction.TransactionAccess;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Wires the Kafka door. It reaches partitions and coordinators directly, without the services, so that it can send from files. */
final class KafkaPort {

    private KafkaPort() {}

    /** @param services not awaited here, so that the door is prepared while they are built */
    static Door prepare(NodeParts node, Supplier<OwnServices> services) {
        LiveSettings live = node.context().settings();
        KafkaDoor.Prepared prepared = KafkaDoor.prepare(
                inside(node, services),
                KafkaDoorSettings.of(node.effective().getConfig("akkord.kafka"), live.file(), live::now));
        return () -> prepared.bind(node.listeners().ports()).thenApply(OpenPort::new);
    }

    private static NodeView inside(NodeParts node, Supplier<OwnServices> services) {
        DoorContext context = node.context();
        return new NodeView(
                context.nodeId(),
                context.partitions(),
                context.metadata(),
                context.controller(),
                context.groups(),
                context.shares(),
                context.transactions(),
                node.broker(),
                context.folders(),
                node.settings().controllerRole(),
                node.listeners().bound(),
                context.security().quotas(),
                NodeMemory.of(node.system()),
                ClientRoster.of(node.system()),
                NodeCalls.of(node.system()),
                context.batchValidator(node.system()),
                node.quorum(),
                services);
    }

    private record OpenPort(KafkaDoor door) implements Door.Open {

        /** Also sends the last responses, so nothing is left to drain. */
        @Override
        public CompletionStage<?> unbind() {
            return door.close();
        }

        @Override
        public CompletionStage<?> drain() {
            return CompletableFuture.allOf();
        }

        @Override
        public List<Reporter> metrics() {
            return List.of(door.newMetrics());
        }

        @Override
        public void disconnect(InetAddress abandoned) {
            door.disconnect(abandoned);
        }

        @Override
        public void disconnectRemovedUsers() {
            door.disconnectRemovedUsers();
        }
    }

    /** The node, as its Kafka door sees it. */
    record NodeView(
            int nodeId,
            LocalPartitions partitions,
            MetadataCache metadata,
            ControllerAccess controller,
            GroupAccess groups,
            ShareAccess shares,
            TransactionAccess transactions,
            BrokerSettings settings,
            LogFolders logFolders,
            boolean hasControllerRole,
            List<ListenerAddress> boundListeners,
            QuotaLedger quotas,
            MemoryBudget memory,
            ClientRoster roster,
            NodeCalls nodeCalls,
            BatchValidator validator,
            Supplier<JournalQuorum> journal,
            Supplier<OwnServices> services)
            implements KafkaDoorContext {

        @Override
        public JournalQuorum quorum() {
            return journal.get();
        }

        @Override
        public CompletionStage<Map<TopicPartition, Long>> highWatermarks(List<TopicPartition> remote) {
            return services.get().ownClient().topics().bounds(remote).thenApply(bounds -> bounds.entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, each -> each.getValue().highWatermark())));
        }

        @Override
        public Predicate<String> names(String expression) {
            return TopicRegex.names(expression);
        }

        @Override
        public NodeLoggers loggers() {
            return LogbackLoggers.ofThisProcess();
        }

        @Override
        public String version() {
            return Version.TEXT;
        }
    }
}
