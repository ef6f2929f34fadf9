package akkord.protocol.door.http.registry;

import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.grpc.v1.DeletedSchemas;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaSettings;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SubjectNames;
import akkord.protocol.schema.SubjectVersion;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the paths, queries and bodies of the registry's requests. Invalid input throws an {@link HttpError}. */
final class RegistryRequests {

    /** Qualifies a subject of the default context, the only one that this registry has. */
    private static final String DEFAULT_CONTEXT = ":.:";

    /** Qualifies a prefix for all contexts. */
    private static final String ALL_CONTEXTS = ":*:";

    private static final List<String> DATA_CONTRACT_FIELDS =
            List.of("metadata", "ruleSet", "schemaTagsToAdd", "schemaTagsToRemove");
    private static final Set<String> CONFIG_FIELDS = Set.of("compatibility", "compatibilityLevel", "normalize");

    private RegistryRequests() {}

    static String subject(HttpCall call) {
        return SubjectNames.checked(unqualified(call.path("subject")));
    }

    static String prefix(HttpCall call) {
        String prefix = call.query("subjectPrefix").orElse("");
        return prefix.startsWith(ALL_CONTEXTS) ? prefix.substring(ALL_CONTEXTS.length()) : unqualified(prefix);
    }

    private static String unqualified(String subject) {
        return subject.startsWith(DEFAULT_CONTEXT) ? subject.substring(DEFAULT_CONTEXT.length()) : subject;
    }

    static int version(HttpCall call) {
        String text = call.path("version");
        Integer number = text.equalsIgnoreCase("latest") ? Integer.valueOf(SubjectVersion.LATEST) : Ints.tryParse(text);
        if (number != null && (number > 0 || number == SubjectVersion.LATEST)) return number;
        throw error(
                SchemaError.INVALID_VERSION,
                "a version is \"latest\" or a number from 1 to " + Integer.MAX_VALUE + ", not \"" + text + "\"");
    }

    static int id(HttpCall call) {
        Integer id = Ints.tryParse(call.path("id"));
        if (id == null) throw error(SchemaError.SCHEMA_NOT_FOUND, "no schema has the id \"" + call.path("id") + "\"");
        return id;
    }

    /** Python's client sends {@code True} and {@code False}. */
    static boolean flag(HttpCall call, String name) {
        return Boolean.parseBoolean(call.query(name).orElse(""));
    }

    static String format(HttpCall call) {
        return call.query("format").orElse("");
    }

    static DeletedSchemas deleted(HttpCall call) {
        if (flag(call, "deletedOnly")) return DeletedSchemas.DELETED_SCHEMAS_ONLY;
        return flag(call, "deleted") ? DeletedSchemas.DELETED_SCHEMAS_INCLUDE : DeletedSchemas.DELETED_SCHEMAS_EXCLUDE;
    }

    /** A negative limit, like none, means all entries. */
    static long limit(HttpCall call) {
        return call.query("limit").orElse("-").startsWith("-") ? Long.MAX_VALUE : call.query("limit", 0);
    }

    static SchemaDefinition schema(JsonNode body) {
        for (String field : DATA_CONTRACT_FIELDS)
            if (hasContent(body.path(field)))
                throw invalid("this registry stores no data contracts, so a schema cannot have \"" + field + "\"");
        SchemaDefinition.Builder schema =
                SchemaDefinition.newBuilder().setText(text(body, "schema")).setType(optionalText(body, "schemaType"));
        JsonNode references = body.path("references");
        if (!isAbsent(references) && !references.isArray()) throw invalid("\"references\" must be an array");
        for (JsonNode reference : references)
            schema.addReferencesBuilder()
                    .setName(text(reference, "name"))
                    .setSubject(unqualified(text(reference, "subject")))
                    .setVersion(integer(reference, "version", SubjectVersion.LATEST));
        return schema.build();
    }

    /** The id or version of a registration; 0 if it is absent, for which clients also send -1. */
    static int chosenNumber(JsonNode body, String field) {
        return Math.max(0, integer(body, field, 0));
    }

    static SchemaSettings config(JsonNode body) {
        for (Map.Entry<String, JsonNode> field : body.properties())
            if (!CONFIG_FIELDS.contains(field.getKey()) && hasContent(field.getValue()))
                throw new HttpError(
                        422,
                        "this registry has the settings \"compatibility\" and \"normalize\", and no \"" + field.getKey()
                                + "\"");
        SchemaSettings.Builder config = SchemaSettings.newBuilder();
        JsonNode level = body.path(body.hasNonNull("compatibility") ? "compatibility" : "compatibilityLevel");
        if (!isAbsent(level)) config.setCompatibility(level.asText());
        JsonNode normalize = body.path("normalize");
        if (normalize.isBoolean()) config.setNormalize(normalize.booleanValue());
        else if (!isAbsent(normalize)) throw Json.wrongField("normalize", "true or false");
        if (!config.hasCompatibility() && !config.hasNormalize())
            throw error(SchemaError.INVALID_COMPATIBILITY, "the body must have \"compatibility\" or \"normalize\"");
        return config.build();
    }

    private static String text(JsonNode object, String field) {
        if (!object.path(field).isTextual()) throw invalid("\"" + field + "\" must be a string");
        return object.path(field).textValue();
    }

    private static String optionalText(JsonNode object, String field) {
        return isAbsent(object.path(field)) ? "" : text(object, field);
    }

    private static int integer(JsonNode object, String field, int otherwise) {
        JsonNode value = object.path(field);
        Integer number = isAbsent(value) ? Integer.valueOf(otherwise) : Ints.tryParse(value.asText());
        if (number == null) throw invalid("\"" + field + "\" must be a 32-bit integer");
        return number;
    }

    private static boolean isAbsent(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }

    /** Clients send the fields of features that they do not use as null, false, or empty. */
    private static boolean hasContent(JsonNode value) {
        if (value.isContainerNode()) return Iterables.any(value, RegistryRequests::hasContent);
        return !isAbsent(value) && !value.asText().isEmpty() && !value.asText().equals("false");
    }

    private static HttpError invalid(String message) {
        return error(SchemaError.INVALID_SCHEMA, message);
    }

    static HttpError error(SchemaError error, String message) {
        return new HttpError(error.code(), message);
    }
}
