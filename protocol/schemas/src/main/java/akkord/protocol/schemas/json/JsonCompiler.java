package akkord.protocol.schemas.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.limits.JsonInput;
import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.serialization.NodeReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Has the library compile one schema with its references, and keeps the compiled form of each subschema for {@link Subschema}. */
final class JsonCompiler {

    /** The library would assert more for these than the specification does. Its {@code contains} applies both bounds. */
    private static final Set<String> ANNOTATIONS =
            Set.of("contentEncoding", "contentMediaType", "notAllowed", "id", "minContains", "maxContains");

    private final SchemaLimits limits;
    private final Map<JsonNode, Schema> compiled = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Map<Draft, Dialect> dialects = new ConcurrentHashMap<>();
    private final Map<String, BoundedPattern> patterns = new ConcurrentHashMap<>();

    JsonCompiler(SchemaLimits limits) {
        this.limits = limits;
    }

    /** Reads a schema's text, and checks it against the meta-schema of its draft. */
    static JsonNode document(String text, SchemaLimits limits) {
        JsonNode document = JsonInput.schema(text, limits);
        JsonNode named = document.path("$schema");
        Draft draft = named.isTextual() ? Draft.of(named.textValue()) : Draft.DEFAULT;
        try {
            InvalidPayloadException fault =
                    Validation.fault(draft.metaSchema(), document, new Steps(limits, text.length()));
            if (fault != null)
                throw new InvalidSchemaException("The JSON Schema is invalid: "
                        + (fault.field().isEmpty() ? "" : "at " + fault.field() + ": ") + fault.reason() + ".");
        } catch (Steps.Exhausted exhausted) {
            throw new InvalidSchemaException("Checking the JSON Schema " + exhausted.getMessage() + ".");
        }
        return document;
    }

    Schema compile(JsonNode document, Map<String, String> references) {
        SchemaRegistry registry = SchemaRegistry.builder()
                .defaultDialectId(Draft.DEFAULT.id())
                .dialectRegistry((id, unused) -> dialects.computeIfAbsent(Draft.of(id), this::dialect))
                .schemaLoader(new ReferenceLoader(references, limits))
                .nodeReader(new Reader())
                .schemaRegistryConfig(Draft.config()
                        .preloadSchema(false)
                        .regularExpressionFactory(this::pattern)
                        .build())
                .build();
        Schema schema = registry.getSchema(SchemaLocation.of(ReferenceLoader.BASE), document);
        schema.initializeValidators();
        return schema;
    }

    /** The compiled form of each object that has a keyword. */
    Map<JsonNode, Schema> compiled() {
        return compiled;
    }

    private BoundedPattern pattern(String source) {
        return patterns.computeIfAbsent(source, BoundedPattern::new);
    }

    static InvalidSchemaException refusal(RuntimeException invalid) {
        for (Throwable cause = invalid; cause != null; cause = cause.getCause())
            if (cause instanceof InvalidSchemaException explained) return explained;
        return new InvalidSchemaException("The JSON Schema is invalid: "
                + String.valueOf(invalid.getMessage()).replace(ReferenceLoader.BASE, ""));
    }

    private Dialect dialect(Draft draft) {
        return Dialect.builder(draft.dialect())
                .unknownKeywordFactory((name, context) -> null)
                .keywords(keywords -> draft.dialect().getKeywords().forEach((name, keyword) -> {
                    if (ANNOTATIONS.contains(name)) keywords.put(name, new AnnotationKeyword(name));
                    else if (!name.equals("format")) keywords.put(name, new Recorded(keyword));
                }))
                .build();
    }

    private final class Recorded implements Keyword {

        private final Keyword keyword;

        Recorded(Keyword keyword) {
            this.keyword = keyword;
        }

        @Override
        public String getValue() {
            return keyword.getValue();
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) throws Exception {
            compiled.putIfAbsent(parent.getSchemaNode(), parent);
            try {
                SchemaLimits.checkName(String.valueOf(location.getAbsoluteIri()));
                if (getValue().equals("uniqueItems")) return new UniqueItems(location, value, parent, context);
                // The library would log an invalid pattern as an error of the node.
                if (getValue().equals("pattern")) pattern(value.asText());
                return keyword.newValidator(location, value, parent, context);
            } catch (InvalidSchemaException invalid) {
                throw new SchemaException(invalid);
            }
        }
    }

    private final class Reader implements NodeReader {

        @Override
        public JsonNode readTree(String content, InputFormat format) {
            return JsonInput.schema(content, limits);
        }

        @Override
        public JsonNode readTree(InputStream content, InputFormat format) throws IOException {
            return JsonInput.schema(new String(content.readAllBytes(), UTF_8), limits);
        }
    }
}
