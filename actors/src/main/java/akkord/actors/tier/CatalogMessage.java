package akkord.actors.tier;

/** Crosses nodes or is stored in the journal: bound to the jackson-cbor serializer. */
public interface CatalogMessage {}
