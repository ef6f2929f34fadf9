package akkord.protocol.schemas.json;

import akkord.protocol.schemas.InvalidSchemaException;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.path.PathType;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The versions of JSON Schema. */
enum Draft {
    V4("draft-04", SpecificationVersion.DRAFT_4),
    V6("draft-06", SpecificationVersion.DRAFT_6),
    V7("draft-07", SpecificationVersion.DRAFT_7),
    V2019("draft/2019-09", SpecificationVersion.DRAFT_2019_09),
    V2020("draft/2020-12", SpecificationVersion.DRAFT_2020_12);

    /** Without {@code $schema}, as in Confluent's registry. */
    static final Draft DEFAULT = V7;

    private static final Map<Draft, Schema> META_SCHEMAS = new ConcurrentHashMap<>();

    private final String path;
    private final SpecificationVersion version;

    Draft(String path, SpecificationVersion version) {
        this.path = path;
        this.version = version;
    }

    /** @param uri the value of {@code $schema}, with either scheme and with or without its fragment */
    static Draft of(String uri) {
        String plain = uri.replaceFirst("^https?://", "").replaceFirst("#$", "");
        for (Draft draft : values()) if (plain.equals("json-schema.org/" + draft.path + "/schema")) return draft;
        if (plain.equals("json-schema.org/schema")) return DEFAULT;
        throw new InvalidSchemaException("The $schema \"" + uri
                + "\" is not supported. Use draft 4, 6, 7, 2019-09 or 2020-12; no meta-schema is fetched.");
    }

    String id() {
        return version.getDialectId();
    }

    Dialect dialect() {
        return Specification.getDialect(version);
    }

    /** Comes from the library's jar. */
    Schema metaSchema() {
        return META_SCHEMAS.computeIfAbsent(this, draft -> SchemaRegistry.withDefaultDialect(
                        version, registry -> registry.schemaRegistryConfig(config().build()))
                .getSchema(SchemaLocation.of(id())));
    }

    /** {@code format} is an annotation in every draft. */
    static SchemaRegistryConfig.Builder config() {
        return SchemaRegistryConfig.builder()
                .formatAssertionsEnabled(false)
                .locale(Locale.ROOT)
                .pathType(PathType.JSON_POINTER);
    }
}
