package akkord.protocol.queue.keeper;

/** Marks the messages of queue keepers that travel between nodes. Bound to the jackson-cbor serializer. */
public interface KeeperMessage {}
