package akkord.actors.partition.replication;

import akkord.protocol.replica.ReplicaFetchers;

/**
 * The connections of a node's replicas to other nodes.
 *
 * @param fetchers fetch the leaders' records for followers
 * @param controller takes proposals of in-sync replicas and reports on replicas
 */
public record Replication(ReplicaFetchers fetchers, ControllerChannel controller) {

    /** For a standalone node. */
    public static final Replication NONE = new Replication(ReplicaFetchers.NONE, ControllerChannel.NONE);
}
