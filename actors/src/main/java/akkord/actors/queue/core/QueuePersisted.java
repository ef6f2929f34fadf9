package akkord.actors.queue.core;

/** Marks events and snapshots. Bound to the jackson-cbor serializer. */
public interface QueuePersisted {}
