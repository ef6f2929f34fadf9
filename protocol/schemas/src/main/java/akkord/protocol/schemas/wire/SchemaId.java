package akkord.protocol.schemas.wire;

import java.util.UUID;

/** How a record names its schema. */
public sealed interface SchemaId {

    record Numeric(int id) implements SchemaId {
        @Override
        public String toString() {
            return "id " + id;
        }
    }

    record Guid(UUID guid) implements SchemaId {
        @Override
        public String toString() {
            return "GUID " + guid;
        }
    }
}
