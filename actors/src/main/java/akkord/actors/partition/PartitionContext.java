package akkord.actors.partition;

import akkord.actors.partition.replication.LostRecords;
import akkord.actors.partition.replication.Replication;
import akkord.actors.partition.storage.ReplicaLogs;
import akkord.actors.tier.Tiers;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.queue.ledger.LedgerAccess;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionAccess;
import java.time.Clock;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The settings and services shared by all partition replicas of a node.
 *
 * @param lostRecords notified when a replica finds that it has lost stored records
 * @param transactions access to the transaction coordinators, which start later than the first replicas
 */
public record PartitionContext(
        int nodeId,
        ReplicaLogs logs,
        LiveSettings brokerSettings,
        PartitionSettings settings,
        PartitionRegistry registry,
        ClusterEvents events,
        Clock clock,
        Replication replication,
        LostRecords lostRecords,
        Supplier<TransactionAccess> transactions,
        Tiers tiers,
        LedgerAccess copies) {

    /** For a node without tiered storage and without a copy ledger. */
    public PartitionContext(
            int nodeId,
            ReplicaLogs logs,
            LiveSettings brokerSettings,
            PartitionSettings settings,
            PartitionRegistry registry,
            ClusterEvents events,
            Clock clock,
            Replication replication,
            LostRecords lostRecords,
            Supplier<TransactionAccess> transactions) {
        this(
                nodeId,
                logs,
                brokerSettings,
                settings,
                registry,
                events,
                clock,
                replication,
                lostRecords,
                transactions,
                Tiers.NONE,
                LedgerAccess.NONE);
    }

    /** For a standalone node, without replication or transactions. */
    public PartitionContext(
            int nodeId,
            ReplicaLogs logs,
            LiveSettings brokerSettings,
            PartitionSettings settings,
            PartitionRegistry registry,
            ClusterEvents events,
            Clock clock) {
        this(
                nodeId,
                logs,
                brokerSettings,
                settings,
                registry,
                events,
                clock,
                Replication.NONE,
                LostRecords.UNHEARD,
                () -> TransactionAccess.NONE);
    }

    /** Takes the cluster's dynamic settings by node id. Open replicas apply this node's at once. */
    public void nodeConfigChanged(Map<Integer, Map<String, String>> nodeConfig) {
        if (!brokerSettings.update(nodeConfig)) return;
        for (PartitionHandle handle : registry.handles()) handle.tell(OwnMessage.SettingsChanged.SETTINGS_CHANGED);
    }

    /** Adds an event about the partition to the cluster's log, for operators. */
    void announce(TopicPartition partition, String kind, String message) {
        events.tell(
                kind,
                message,
                Map.of("topic", partition.topic(), "partition", Integer.toString(partition.partition())));
    }

    /** Wall-clock time, for timestamps of records and producers. Timeouts use {@link SteadyTime}. */
    long nowMillis() {
        return clock.millis();
    }
}
