package akkord.protocol.schema;

/** A node's access to the cluster's schema registry, wherever it runs. Thread-safe, and checks no rights. */
public interface SchemaRegistry {

    /** For tests of nodes that use no schemas. */
    SchemaRegistry NONE = new SchemaRegistry() {
        @Override
        public SchemaLookup lookup() {
            throw new UnsupportedOperationException("this node has no schema registry");
        }
    };

    /** The node's cache, which is created on the first call. */
    SchemaLookup lookup();
}
