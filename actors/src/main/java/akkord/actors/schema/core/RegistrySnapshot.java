package akkord.actors.schema.core;

import akkord.protocol.schema.RetiredId;
import akkord.protocol.schema.SchemaReference;
import akkord.protocol.schema.SchemaText;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectVersion;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The registry's whole state. Its rows are stored as arrays without field names, which more than halves the memory that writing a
 * large snapshot takes; new fields go at the end.
 *
 * @param versions in the order of their serial numbers
 */
public record RegistrySnapshot(
        int nextId,
        long nextSerial,
        List<SchemaRow> schemas,
        List<VersionRow> versions,
        List<SubjectConfig> configs,
        List<RetiredId> retired,
        Map<Integer, byte[]> textBlocks,
        Map<Integer, SchemaText> longTexts)
        implements RegistryPersisted {

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    @JsonPropertyOrder({"id", "type", "references", "fingerprint", "importedGuid"})
    record SchemaRow(
            int id,
            SchemaType type,
            List<SchemaReference> references,
            UUID fingerprint,
            @Nullable UUID importedGuid) {}

    /** @param serial numbers all versions of all subjects in the order in which they were added */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    @JsonPropertyOrder({"subject", "version", "id", "deleted", "serial"})
    record VersionRow(String subject, int version, int id, boolean deleted, long serial) {

        SubjectVersion described() {
            return new SubjectVersion(subject, version, id, deleted);
        }
    }
}
