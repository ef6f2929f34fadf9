package akkord.sharding.allocation;

/** A node's shard of partitions cannot be allocated while the node is away. The shard coordinator retries. */
final class NodeAwayException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    NodeAwayException(String shardId) {
        super("node " + shardId + " is away, and with it its partitions", null, false, false);
    }
}
