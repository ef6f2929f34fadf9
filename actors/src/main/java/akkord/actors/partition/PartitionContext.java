package akkord.actors.partition;

import akkord.actors.partition.replication.LostRecords;
import akkord.actors.partition.replication.Replication;
import akkord.actors.partition.storage.ReplicaLogs;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionAccess;
import java.time.Clock;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What the partition replicas of one node share.
 *
 * @param lostRecords told when a replica finds out that it lacks what counted as stored
 * @param transactions the way to the coordinators, which are there later than the first replicas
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
        Supplier<TransactionAccess> transactions) {

    /** A node by itself. */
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

    /** The cluster's dynamic settings, by node: replicas that are open take over at once what concerns this one. */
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

    /** What records and their producers are dated by. Whatever waits goes by {@link SteadyTime}. */
    long nowMillis() {
        return clock.millis();
    }
}
