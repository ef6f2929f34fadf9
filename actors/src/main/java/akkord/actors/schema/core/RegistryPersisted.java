package akkord.actors.schema.core;

/** Stored in the journal: bound to the jackson-cbor serializer. */
public interface RegistryPersisted {}
