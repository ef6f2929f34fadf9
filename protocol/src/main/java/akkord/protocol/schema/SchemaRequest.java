package akkord.protocol.schema;

import akkord.protocol.schema.SchemaReply.Config;
import akkord.protocol.schema.SchemaReply.Imported;
import akkord.protocol.schema.SchemaReply.Referrers;
import akkord.protocol.schema.SchemaReply.Registration;
import akkord.protocol.schema.SchemaReply.Remainder;
import akkord.protocol.schema.SchemaReply.Subjects;
import akkord.protocol.schema.SchemaReply.Versions;
import akkord.protocol.schema.SchemaReply.VersionsDeleted;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonSubTypes.Type;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request to the registry. Each may also be answered with {@link SchemaReply.Refused}. Lists come in pages that fit a message
 * between nodes.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
@JsonSubTypes({
    @Type(SchemaRequest.Register.class),
    @Type(SchemaRequest.Delete.class),
    @Type(SchemaRequest.UpdateConfig.class),
    @Type(SchemaRequest.Import.class),
    @Type(SchemaRequest.Find.class),
    @Type(SchemaRequest.GetById.class),
    @Type(SchemaRequest.GetByGuid.class),
    @Type(SchemaRequest.GetVersion.class),
    @Type(SchemaRequest.GetConfig.class),
    @Type(SchemaRequest.ListSubjects.class),
    @Type(SchemaRequest.ListVersions.class),
    @Type(SchemaRequest.ListReferrers.class),
    @Type(SchemaRequest.ExportVersions.class),
    @Type(SchemaRequest.ExportRemainder.class)
})
public sealed interface SchemaRequest {

    /** Whether the request may be sent again if its reply was lost. */
    default boolean repeatable() {
        return true;
    }

    /** A request whose reply has the type {@code R}. */
    sealed interface For<R extends SchemaReply> extends SchemaRequest {}

    /**
     * @param id 0 unless the mode is IMPORT
     * @param version 0 for the next one
     * @param checked from the previous {@link SchemaReply.NeedsCheck}, once the sender has checked the schema; null at first
     */
    record Register(
            String subject,
            SchemaContent schema,
            int id,
            int version,
            @Nullable CheckBasis checked) implements For<Registration> {}

    /** @param version {@link #ALL}, or a version's number */
    record Delete(String subject, int version, boolean permanent) implements For<VersionsDeleted> {
        public static final int ALL = 0;

        @Override
        public boolean repeatable() {
            return false;
        }
    }

    /**
     * Answered with the settings from before the change.
     *
     * @param set its fields that are not null
     * @param clearConfig removes the compatibility level and {@code normalize}
     * @param force allows mode IMPORT although there are versions
     */
    record UpdateConfig(SubjectConfig set, boolean clearConfig, boolean clearMode, boolean force)
            implements For<Config> {
        @Override
        public boolean repeatable() {
            return false;
        }
    }

    /** Adds what the registry lacks, in this order, up to the first conflict. */
    record Import(List<VersionEntry> versions, List<SubjectConfig> configs, List<RetiredId> retired, int nextId)
            implements For<Imported> {}

    /** The subject's highest version with the first of these fingerprints that any version has. */
    record Find(String subject, List<UUID> fingerprints, boolean includeDeleted) implements For<SchemaReply.Version> {}

    record GetById(int id) implements For<SchemaReply.Schema> {}

    record GetByGuid(UUID guid) implements For<SchemaReply.Schema> {}

    /** @param version may be {@link SubjectVersion#LATEST} */
    record GetVersion(String subject, int version, boolean includeDeleted) implements For<SchemaReply.Version> {}

    /** @param subject may be {@link SubjectConfig#REGISTRY} */
    record GetConfig(String subject) implements For<Config> {}

    /** @param after the last name of the previous page; empty at first */
    record ListSubjects(String prefix, Deleted deleted, String after) implements For<Subjects> {}

    /** @param after the last entry of the previous page; null at first */
    record ListVersions(
            VersionFilter filter,
            boolean withSchemas,
            @Nullable SubjectVersion after) implements For<Versions> {}

    /** @param after the last id of the previous page; -1 at first */
    record ListReferrers(String subject, int version, int after) implements For<Referrers> {}

    /**
     * The versions in the order in which they were added, which puts each after its references.
     *
     * @param from the serial number at which the page begins
     * @param until from the first page, so that versions that are added during the export are left out; {@code Long.MAX_VALUE} at first
     */
    record ExportVersions(long from, long until) implements For<SchemaReply.Exported> {}

    /**
     * The settings and the retired ids.
     *
     * @param afterSubject the last subject of the previous pages; null at first
     * @param afterId the last id of the previous pages; -1 at first
     */
    record ExportRemainder(@Nullable String afterSubject, int afterId) implements For<Remainder> {}
}
