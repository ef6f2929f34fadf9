package akkord.actors.exchange.core;

/** Stored in the journal: bound to the jackson-cbor serializer. */
public interface TopologyPersisted {}
