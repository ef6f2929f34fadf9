package akkord.actors.group.core;

/** Marks events and snapshots. Bound to the jackson-cbor serializer. */
public interface GroupPersisted {}
