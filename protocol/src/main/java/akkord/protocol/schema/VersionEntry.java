package akkord.protocol.schema;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A version in a list or an import.
 *
 * @param schema null in a list without schemas
 */
public record VersionEntry(SubjectVersion version, @Nullable SchemaContent schema) {

    /** Also covers the entry's event in the journal. */
    private static final int OVERHEAD_BYTES = 250;

    public SchemaContent content() {
        return Objects.requireNonNull(schema, "the schemas were not requested");
    }

    /** An upper bound of the size in a message between nodes. */
    public int messageBytes() {
        return OVERHEAD_BYTES + 3 * version.subject().length() + (schema == null ? 0 : schema.messageBytes());
    }
}
