package akkord.actors.share.core;

/** Marks events and snapshots. Bound to the jackson-cbor serializer. */
public interface SharePersisted {}
