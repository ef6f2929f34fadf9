package akkord.protocol.services.registry;

import akkord.protocol.grpc.v1.DeletedSchemas;
import akkord.protocol.grpc.v1.ExportSchemasResponse;
import akkord.protocol.grpc.v1.GetSchemaSettingsResponse;
import akkord.protocol.grpc.v1.ListSchemaVersionsRequest;
import akkord.protocol.grpc.v1.ListSubjectsResponse;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaSettings;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.schema.CompatibilityLevel;
import akkord.protocol.schema.Deleted;
import akkord.protocol.schema.EffectiveConfig;
import akkord.protocol.schema.RegistryMode;
import akkord.protocol.schema.RetiredId;
import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaReference;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectNames;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import akkord.protocol.schema.VersionFilter;
import com.google.common.base.Ascii;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts between the messages of schemas.proto and the registry's values. Throws a {@link SchemaException} for invalid input. */
final class RegistryMessages {

    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final int QUOTED_CHARS_MAX = 60;

    private RegistryMessages() {}

    static SchemaType type(String name) {
        return name.isEmpty()
                ? SchemaType.AVRO
                : constant(SchemaType.values(), name, "schema type", SchemaError.INVALID_SCHEMA);
    }

    static int number(int version) {
        if (version > 0) return version;
        throw new SchemaException(
                SchemaError.INVALID_VERSION, "versions are numbered from 1, so there is no version " + version);
    }

    static int numberOrLatest(int version) {
        return version == SubjectVersion.LATEST ? version : number(version);
    }

    static UUID guid(String text) {
        if (GUID.matcher(text).matches()) return UUID.fromString(text);
        throw new SchemaException(SchemaError.SCHEMA_NOT_FOUND, quoted(text) + " is not a GUID");
    }

    static String subjectOrRegistry(String subject) {
        return subject.isEmpty() ? SubjectConfig.REGISTRY : SubjectNames.checked(subject);
    }

    static Deleted deleted(DeletedSchemas deleted) {
        return switch (deleted) {
            case DELETED_SCHEMAS_INCLUDE -> Deleted.INCLUDE;
            case DELETED_SCHEMAS_ONLY -> Deleted.ONLY;
            case DELETED_SCHEMAS_EXCLUDE, UNRECOGNIZED -> Deleted.EXCLUDE;
        };
    }

    static VersionFilter filter(ListSchemaVersionsRequest in) {
        return new VersionFilter(
                in.hasSubject() ? SubjectNames.checked(in.getSubject()) : null,
                SubjectNames.checkedPrefix(in.getPrefix()),
                in.hasId() ? Integer.valueOf(in.getId()) : null,
                deleted(in.getDeleted()),
                in.getLatestOnly());
    }

    static SubjectConfig config(String subject, SchemaSettings in) {
        return new SubjectConfig(
                subjectOrRegistry(subject),
                in.hasCompatibility()
                        ? constant(
                                CompatibilityLevel.values(),
                                in.getCompatibility(),
                                "compatibility level",
                                SchemaError.INVALID_COMPATIBILITY)
                        : null,
                in.hasNormalize() ? Boolean.valueOf(in.getNormalize()) : null,
                in.hasMode() ? constant(RegistryMode.values(), in.getMode(), "mode", SchemaError.INVALID_MODE) : null);
    }

    private static <E extends Enum<E>> E constant(E[] all, String name, String what, SchemaError error) {
        for (E constant : all) if (constant.name().equalsIgnoreCase(name)) return constant;
        throw new SchemaException(
                error,
                "there is no " + what + " " + quoted(name) + ": take one of "
                        + Arrays.stream(all).map(Enum::name).collect(Collectors.joining(", ")));
    }

    private static String quoted(String text) {
        return "\"" + Ascii.truncate(text, QUOTED_CHARS_MAX, "...") + "\"";
    }

    static SchemaSettings settings(SubjectConfig config) {
        SchemaSettings.Builder settings = SchemaSettings.newBuilder();
        if (config.compatibility() != null)
            settings.setCompatibility(config.compatibility().name());
        if (config.normalize() != null) settings.setNormalize(config.normalize());
        if (config.mode() != null) settings.setMode(config.mode().name());
        return settings.build();
    }

    static GetSchemaSettingsResponse settings(SchemaReply.Config config) {
        EffectiveConfig effective = config.effective();
        return GetSchemaSettingsResponse.newBuilder()
                .setOwn(settings(config.own()))
                .setEffective(settings(
                        new SubjectConfig("", effective.compatibility(), effective.normalize(), effective.mode())))
                .build();
    }

    static SchemaDefinition.Builder definition(SchemaType type, String text, List<SchemaReference> references) {
        SchemaDefinition.Builder definition =
                SchemaDefinition.newBuilder().setType(type.name()).setText(text);
        for (SchemaReference reference : references)
            definition
                    .addReferencesBuilder()
                    .setName(reference.name())
                    .setSubject(reference.subject())
                    .setVersion(reference.version());
        return definition;
    }

    static SchemaVersion version(VersionEntry entry) {
        SubjectVersion version = entry.version();
        SchemaVersion.Builder message = SchemaVersion.newBuilder()
                .setSubject(version.subject())
                .setVersion(version.version())
                .setId(version.id())
                .setDeleted(version.deleted());
        SchemaContent schema = entry.schema();
        if (schema != null)
            message.setGuid(schema.guid().toString())
                    .setSchema(definition(schema.type(), schema.text().decoded(), schema.references()));
        return message.build();
    }

    static List<SchemaVersion> versions(List<VersionEntry> entries) {
        return entries.stream().map(RegistryMessages::version).toList();
    }

    static ListSubjectsResponse subjects(SchemaReply.Subjects page) {
        ListSubjectsResponse.Builder response = ListSubjectsResponse.newBuilder();
        for (SchemaReply.Summary summary : page.subjects())
            response.addSubjectsBuilder()
                    .setName(summary.latest().subject())
                    .setVersions(summary.versions())
                    .setLatestVersion(summary.latest().version())
                    .setLatestId(summary.latest().id())
                    .setType(summary.type().name())
                    .setCompatibility(summary.compatibility().name())
                    .setDeleted(summary.latest().deleted());
        return response.build();
    }

    static ExportSchemasResponse exported(SchemaReply.Remainder page) {
        ExportSchemasResponse.Builder response =
                ExportSchemasResponse.newBuilder().setNextId(page.nextId());
        for (SubjectConfig config : page.configs())
            response.addSettingsBuilder().setSubject(config.subject()).setSettings(settings(config));
        for (RetiredId id : page.retired())
            response.addRetiredBuilder()
                    .setId(id.id())
                    .setFingerprint(id.fingerprint().toString());
        return response.build();
    }
}
