package akkord.sharding.node;

import akka.actor.typed.ActorSystem;
import akkord.actors.group.core.consumer.TopicRegex;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.door.kafka.KafkaDoor;
import akkord.protocol.door.kafka.KafkaDoorContext;
import akkord.protocol.door.kafka.KafkaDoorSettings;
import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.protocol.door.kafka.handler.NodeLoggers;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.LogFolders;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.share.ShareAccess;
import akkord.protocol.transaction.TransactionAccess;
import akkord.sharding.node.NodeStop.Step;
import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The Kafka door of a node: what it is given, when it opens and when it closes. */
final class KafkaPort {

    private KafkaPort() {}

    static KafkaDoor.Prepared prepare(Config effective, LiveSettings live, Inside inside) {
        return KafkaDoor.prepare(
                inside, KafkaDoorSettings.of(effective.getConfig("akkord.kafka"), live.file(), live::now));
    }

    /** Opens the port; it closes, with its last answers sent, before the partitions do. */
    static CompletionStage<KafkaDoor> open(
            ActorSystem<?> system, KafkaDoor.Prepared prepared, KafkaListeners listeners) {
        return prepared.bind(listeners.ports()).thenApply(door -> {
            NodeStop.at(system, Step.CLOSE_DOORS, "kafka", door::close);
            return door;
        });
    }

    /** The node, as its Kafka door sees it. */
    record Inside(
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
            Supplier<JournalQuorum> journal)
            implements KafkaDoorContext {

        @Override
        public JournalQuorum quorum() {
            return journal.get();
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
