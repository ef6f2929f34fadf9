package akkord.actors.transaction.core;

/** Marks events and snapshots. Bound to the jackson-cbor serializer. */
public interface TransactionPersisted {}
