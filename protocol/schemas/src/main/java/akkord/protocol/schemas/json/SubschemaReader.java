package akkord.protocol.schemas.json;

import akkord.protocol.schemas.InvalidSchemaException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.RefValidator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds {@link Subschema}s from the keywords that the library evaluates, so that both agree on drafts and on {@code $ref}. */
final class SubschemaReader {

    private final Map<JsonNode, Schema> compiled;
    private final Map<JsonNode, Subschema> known = new IdentityHashMap<>();
    private boolean isDynamic;

    /** @param isDynamic whether it has a reference whose target depends on the path to it, which the graph leaves out */
    record Graph(Subschema root, boolean isDynamic) {}

    private SubschemaReader(Map<JsonNode, Schema> compiled) {
        this.compiled = compiled;
    }

    /** @throws InvalidSchemaException if the schema is circular */
    static Graph read(JsonNode document, Map<JsonNode, Schema> compiled) {
        SubschemaReader reader = new SubschemaReader(compiled);
        Subschema root = reader.read(document);
        Set<Subschema> finite = new HashSet<>();
        for (Subschema each : reader.known.values()) checkFinite(each, new HashSet<>(), finite);
        return new Graph(root, reader.isDynamic);
    }

    private static void checkFinite(Subschema schema, Set<Subschema> enclosing, Set<Subschema> finite) {
        if (schema.validator == null || finite.contains(schema)) return;
        if (!enclosing.add(schema))
            throw new InvalidSchemaException("The JSON Schema is circular: "
                    + schema.validator.getSchemaLocation().toString().replace(ReferenceLoader.BASE, "")
                    + " refers to itself without a property or item in between.");
        for (Subschema inner : schema.inPlace()) checkFinite(inner, enclosing, finite);
        enclosing.remove(schema);
        finite.add(schema);
    }

    private Subschema read(JsonNode node) {
        if (node.isBoolean()) return node.booleanValue() ? Subschema.ANYTHING : Subschema.NOTHING;
        Subschema schema = known.get(node);
        if (schema != null) return schema;
        Schema validator = compiled.get(node);
        if (validator == null) return Subschema.ANYTHING;
        schema = new Subschema(validator);
        known.put(node, schema);
        for (KeywordValidator keyword : validator.getValidators()) add(keyword, node, schema);
        return schema;
    }

    private void add(KeywordValidator validator, JsonNode node, Subschema schema) {
        String keyword = validator.getKeyword();
        JsonNode value = node.path(keyword);
        switch (keyword) {
            case "$ref" ->
                append(
                        schema,
                        "allOf",
                        ((RefValidator) validator).getSchemaRef().getSchema().getSchemaNode());
            case "allOf", "anyOf", "oneOf", "prefixItems" -> value.forEach(each -> append(schema, keyword, each));
            case "not", "propertyNames", "additionalProperties", "unevaluatedProperties", "unevaluatedItems" ->
                append(schema, keyword, value);
            case "contains" -> {
                append(schema, keyword, value);
                for (String bound : List.of("minContains", "maxContains"))
                    if (node.has(bound) && knows(schema, bound)) schema.values.put(bound, node.get(bound));
            }
            case "$dynamicRef", "$recursiveRef" -> isDynamic = true;
            case "if" -> {
                for (String part : List.of("if", "then", "else"))
                    if (node.has(part)) append(schema, part, node.get(part));
            }
            case "items" -> {
                if (!value.isArray()) append(schema, "items", value);
                else value.forEach(each -> append(schema, "prefixItems", each));
                if (value.isArray() && node.has("additionalItems"))
                    append(schema, "items", node.get("additionalItems"));
            }
            case "properties", "patternProperties", "dependentSchemas" ->
                value.properties().forEach(member -> put(schema, keyword, member));
            case "dependencies", "dependentRequired" ->
                value.properties().forEach(member -> dependency(schema, member));
            case "minimum" -> schema.values.put(isTrue(node, "exclusiveMinimum") ? "exclusiveMinimum" : keyword, value);
            case "maximum" -> schema.values.put(isTrue(node, "exclusiveMaximum") ? "exclusiveMaximum" : keyword, value);
            case "exclusiveMinimum", "exclusiveMaximum" -> {
                if (value.isNumber()) schema.values.put(keyword, value);
            }
            case "type" -> {
                schema.values.put(keyword, value);
                Set<ValueKind> kinds = ValueKind.allowedBy(schema);
                if (isDraft4(schema) && kinds.contains(ValueKind.INTEGER) && !kinds.contains(ValueKind.FRACTION))
                    schema.values.put(Subschema.NO_WHOLE_DECIMALS, BooleanNode.TRUE);
            }
            case "enum",
                    "const",
                    "multipleOf",
                    "minLength",
                    "maxLength",
                    "pattern",
                    "minItems",
                    "maxItems",
                    "uniqueItems",
                    "required",
                    "minProperties",
                    "maxProperties" -> schema.values.put(keyword, value);
            default -> {}
        }
    }

    private static boolean isDraft4(Subschema schema) {
        return schema.validator != null
                && schema.validator.getSchemaContext().getDialect().getSpecificationVersion()
                        == SpecificationVersion.DRAFT_4;
    }

    private static boolean knows(Subschema schema, String keyword) {
        return schema.validator != null
                && schema.validator
                        .getSchemaContext()
                        .getDialect()
                        .getKeywords()
                        .containsKey(keyword);
    }

    private static boolean isTrue(JsonNode node, String keyword) {
        return node.path(keyword).booleanValue();
    }

    private void dependency(Subschema schema, Map.Entry<String, JsonNode> member) {
        if (!member.getValue().isArray()) {
            put(schema, "dependentSchemas", member);
            return;
        }
        JsonNode all =
                schema.values.computeIfAbsent("dependentRequired", first -> JsonNodeFactory.instance.objectNode());
        member.getValue().forEach(((ObjectNode) all).withArrayProperty(member.getKey())::add);
    }

    private void append(Subschema schema, String keyword, JsonNode node) {
        Subschema inner = read(node);
        schema.lists.computeIfAbsent(keyword, first -> new ArrayList<>()).add(inner);
    }

    private void put(Subschema schema, String keyword, Map.Entry<String, JsonNode> member) {
        Subschema inner = read(member.getValue());
        schema.maps.computeIfAbsent(keyword, first -> new LinkedHashMap<>()).put(member.getKey(), inner);
    }
}
