package akkord.protocol.services.registry;

import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaReference;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.ParsedSchema;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/** A valid schema from a request, with the references that it had at that moment. */
record Candidate(SchemaType type, ParsedSchema parsed, List<SchemaReference> references) {

    /** @throws SchemaException if the schema is too large to store */
    SchemaContent content(boolean normalize) {
        SchemaContent content = normalize
                ? SchemaContent.of(type, parsed.normalized(), sortedReferences())
                : SchemaContent.of(type, parsed.canonical(), references);
        if (content.messageBytes() <= SchemaContent.MESSAGE_BYTES_MAX) return content;
        throw new SchemaException(
                SchemaError.TOO_LARGE,
                "the schema has " + content.messageBytes() + " bytes when it is compressed, and the limit is "
                        + SchemaContent.MESSAGE_BYTES_MAX + ": move parts of it into references");
    }

    /** The forms under which a subject may have this schema, the preferred one first. */
    List<UUID> fingerprints(boolean normalize) {
        UUID canonical = SchemaContent.fingerprint(type, parsed.canonical(), references);
        if (!normalize) return List.of(canonical);
        UUID normalized = SchemaContent.fingerprint(type, parsed.normalized(), sortedReferences());
        return normalized.equals(canonical) ? List.of(canonical) : List.of(normalized, canonical);
    }

    private List<SchemaReference> sortedReferences() {
        return references.stream()
                .sorted(Comparator.comparing(SchemaReference::name))
                .toList();
    }
}
