package akkord.actors.schema.core;

import akkord.protocol.schema.RetiredId;
import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of the registry. */
public sealed interface RegistryEvent extends RegistryPersisted {

    /** @param schema null if the registry already has the version's id */
    record VersionAdded(SubjectVersion version, @Nullable SchemaContent schema) implements RegistryEvent {}

    record VersionsSoftDeleted(String subject, List<Integer> versions) implements RegistryEvent {}

    /** Also retires the id of each schema that loses its last version. */
    record VersionsRemoved(String subject, List<Integer> versions) implements RegistryEvent {}

    record ConfigChanged(SubjectConfig config) implements RegistryEvent {}

    /** An import has brought ids that another registry has used. */
    record IdsReserved(int nextId, List<RetiredId> retired) implements RegistryEvent {}
}
