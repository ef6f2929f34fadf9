package akkord.protocol.schemas.json;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.Incompatibility;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.PayloadType;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.json.SubschemaReader.Graph;
import akkord.protocol.schemas.limits.JsonInput;
import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A JSON Schema, compiled by networknt's validator. */
public final class JsonSchema implements ParsedSchema {

    private final JsonNode document;
    private final Map<String, String> references;
    private final Graph graph;
    private final JsonPayloads payloads;
    private final SchemaLimits limits;

    private JsonSchema(
            JsonNode document, Map<String, String> references, Graph graph, Schema validator, SchemaLimits limits) {
        this.document = document;
        this.references = references;
        this.graph = graph;
        this.payloads = new JsonPayloads(validator, graph.root(), limits);
        this.limits = limits;
    }

    public static ParsedSchema parse(SchemaSource source, SchemaLimits limits) {
        JsonNode document = JsonCompiler.document(source.text(), limits);
        JsonCompiler compiler = new JsonCompiler(limits);
        try {
            Schema validator = compiler.compile(document, source.references());
            Graph graph = SubschemaReader.read(document, compiler.compiled());
            return new JsonSchema(document, source.references(), graph, validator, limits);
        } catch (RuntimeException invalid) {
            throw JsonCompiler.refusal(invalid);
        }
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public String canonical() {
        return document.toString();
    }

    @Override
    public String normalized() {
        return JsonInput.sorted(document).toString();
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer) {
        if (!(writer instanceof JsonSchema other)) return List.of(Incompatibility.ofFormats(this, writer));
        if (document.equals(other.document) && references.equals(other.references)) return List.of();
        if (graph.isDynamic() || other.graph.isDynamic())
            return List.of(new Incompatibility("", "schemas with $dynamicRef or $recursiveRef cannot be compared"));
        Map<String, BoundedPattern> patterns = new HashMap<>();
        return JsonCompatibility.problems(
                graph.root(),
                other.graph.root(),
                source -> patterns.computeIfAbsent(source, BoundedPattern::new),
                new Steps(limits, 0));
    }

    @Override
    public PayloadType payloadType() {
        return payloads;
    }
}
