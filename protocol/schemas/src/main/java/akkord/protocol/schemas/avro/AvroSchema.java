package akkord.protocol.schemas.avro;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.Incompatibility;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.PayloadType;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.limits.JsonInput;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;

/** An Avro schema, parsed by Apache Avro. */
public final class AvroSchema implements ParsedSchema {

    private final Schema schema;
    private final String canonical;
    private final Map<String, String> references;
    private final SchemaLimits limits;
    private final AvroPayloads payloads;

    private AvroSchema(Schema schema, String canonical, Map<String, String> references, SchemaLimits limits) {
        this.schema = schema;
        this.canonical = canonical;
        this.references = references;
        this.limits = limits;
        this.payloads = new AvroPayloads(schema, limits);
    }

    /** Invalid defaults are accepted, as other registries hold many; they count as absent. */
    public static ParsedSchema parse(SchemaSource source, SchemaLimits limits) {
        JsonNode document = document(source.text(), limits);
        ParseContext context = new ParseContext();
        Schema.Parser parser = new Schema.Parser(context).setValidateDefaults(false);
        source.references().forEach((name, text) -> parseReference(name, text, parser, limits));
        try {
            context.commit();
            List<Schema> referenced = new ArrayList<>(context.typesByName().values());
            Schema schema = parser.parse(document.toString());
            Set<String> finite = new HashSet<>();
            for (Schema named : parser.getTypes().values()) checkFinite(named, new LinkedHashSet<>(), finite);
            return new AvroSchema(schema, textWithout(referenced, schema), source.references(), limits);
        } catch (InvalidSchemaException circular) {
            throw circular;
        } catch (RuntimeException invalid) {
            if (reason(invalid).contains("UnresolvedSchema"))
                throw new InvalidSchemaException("The Avro schema " + excerpt(document.toString())
                        + " names a type that is neither defined nor among its references.");
            // The library reports some faults as NullPointerException or IllegalArgumentException.
            throw new InvalidSchemaException("The Avro schema is invalid: " + reason(invalid));
        }
    }

    private static JsonNode document(String text, SchemaLimits limits) {
        JsonNode document = JsonInput.schema(text, limits);
        checkNames(document);
        return document;
    }

    private static void checkNames(JsonNode type) {
        if (type.isArray()) type.forEach(AvroSchema::checkNames);
        if (!type.isObject()) return;
        SchemaLimits.checkName(
                type.path("namespace").asText() + type.path("name").asText());
        for (String inner : List.of("type", "fields", "items", "values")) checkNames(type.path(inner));
    }

    private static void parseReference(String name, String text, Schema.Parser parser, SchemaLimits limits) {
        try {
            parser.parseInternal(document(text, limits).toString());
        } catch (RuntimeException invalid) {
            throw new InvalidSchemaException("The reference " + name + " is invalid: " + reason(invalid));
        }
    }

    private static String reason(RuntimeException invalid) {
        return excerpt(String.valueOf(invalid.getMessage()).replace("org.apache.avro.compiler.", ""));
    }

    private static String excerpt(String message) {
        return message.length() > 500 ? message.substring(0, 500) + "..." : message;
    }

    @SuppressWarnings("deprecation") // the only method that writes referenced types by name
    private static String textWithout(Collection<Schema> referenced, Schema schema) {
        return schema.toString(referenced, false);
    }

    private static void checkFinite(Schema type, Set<String> enclosing, Set<String> finite) {
        if (type.getType() != Schema.Type.RECORD || finite.contains(type.getFullName())) return;
        if (!enclosing.add(type.getFullName()))
            throw new InvalidSchemaException("The record " + type.getFullName()
                    + " is circular: it always contains itself, so it has no value. Make a field a union with null.");
        for (Schema.Field field : type.getFields()) checkFinite(field.schema(), enclosing, finite);
        enclosing.remove(type.getFullName());
        finite.add(type.getFullName());
    }

    @Override
    public SchemaType type() {
        return SchemaType.AVRO;
    }

    @Override
    public String canonical() {
        return canonical;
    }

    /** Orders the custom properties by name. */
    @Override
    public String normalized() {
        String sorted = JsonInput.sorted(JsonInput.schema(canonical, limits)).toString();
        return parse(new SchemaSource(SchemaType.AVRO, sorted, references), limits)
                .canonical();
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer) {
        if (!(writer instanceof AvroSchema other)) return List.of(Incompatibility.ofFormats(this, writer));
        return AvroCompatibility.problems(schema, other.schema, limits);
    }

    @Override
    public PayloadType payloadType() {
        return payloads;
    }
}
