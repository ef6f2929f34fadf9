package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * DuckDB has only {@code json}, which is a text. A {@code jsonb} value is a {@code json} value with the text that PostgreSQL prints. This class
 * converts each value where it is made, and the planner follows it from there.
 */
public record JsonbDialect(DuckSession duck) {
    /** The macros that convert a value, and an array of values. */
    public static final String VALUE = "pg_jsonb";

    public static final String ARRAY = "pg_jsonb_array";

    public static final String TO_JSON = "pg_to_json";

    void translate(ObjectNode query) {
        for (ObjectNode node : Trees.all(query, each -> each.has("class"))) {
            String function = Trees.functionName(node);
            boolean hasStar = function.contains("json")
                    && Trees.any(
                            node.path("children"),
                            part -> Trees.is(part, "STAR")
                                    && part.path("columns").asBoolean());
            if (function.matches("jsonb?_build_(object|array)") && !hasStar) build(node, function.endsWith("object"));
            if (function.matches("to_jsonb?|(row|array)_to_json")
                    && node.path("children").size() == 1) {
                TreeDialect.call(node, TO_JSON);
                node.withArrayProperty("children").add(duck.parseExpression(duck.inexactCounter()));
            }
            if (isJsonb(node.path("cast_type")) || function.matches("to_jsonb|jsonb_build_(object|array)"))
                TreeDialect.wrap(duck, node, VALUE);
            else if (isJsonb(node.at("/cast_type/type_info/child_type"))) TreeDialect.wrap(duck, node, ARRAY);
            else if (function.matches("jsonb_(array_elements.*|each)")
                    && node.at("/children/0") instanceof ObjectNode array) TreeDialect.wrap(duck, array, VALUE);
        }
    }

    /** DuckDB's own constructors write numbers, times and spaces otherwise than PostgreSQL. */
    private void build(ObjectNode call, boolean isObject) {
        for (JsonNode argument : call.path("children")) {
            if (Trees.functionName(argument).matches("pg_json_build_.*|" + VALUE)) continue;
            TreeDialect.wrap(duck, (ObjectNode) argument, TO_JSON);
            argument.withArrayProperty("children").add(duck.parseExpression(duck.inexactCounter()));
        }
        TreeDialect.call(call, "list_pack");
        TreeDialect.wrap(duck, call, isObject ? "pg_json_build_object" : "pg_json_build_array");
    }

    /** Replaces the type {@code jsonb} in casts. */
    void castToJson(ObjectNode query) {
        for (ObjectNode type : Trees.all(query, JsonbDialect::isJsonb))
            type.removeAll().setAll(duck.parseExpression("CAST(1 AS JSON)").withObjectProperty("cast_type"));
    }

    private static boolean isJsonb(JsonNode type) {
        return type.path("type_info").path("expr").path("type_name").asText().equals("jsonb");
    }
}
