package akkord.sharding.balance;

import akka.actor.Address;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.LogFolders;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The balancer's dependencies on its node.
 *
 * @param settings the settings from the node's config file
 * @param addresses the addresses of the cluster's members, by node id
 */
public record BalanceContext(
        int id,
        BrokerSettings settings,
        MetadataCache metadata,
        LocalPartitions partitions,
        LogFolders folders,
        ControllerAccess controller,
        ClusterEvents events,
        IntFunction<Optional<Address>> addresses) {}
