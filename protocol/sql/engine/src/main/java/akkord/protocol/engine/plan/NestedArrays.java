package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** In DuckDB the elements of a nested array are arrays. In PostgreSQL it has several dimensions, and its elements are the innermost values. */
final class NestedArrays {
    private static final Pattern ADDS_DIMENSION = Pattern.compile("ARRAY_CONSTRUCTOR|array_agg");
    private static final Pattern GIVES_ARRAY =
            Pattern.compile("list_value|.*_to_array.*|pg_regexp_match(es)?|array_(append|prepend)");
    private static final Pattern KEEPS_DIMENSIONS = Pattern.compile("\\|\\||pg_concatenate|array_cat|pg_jsonb_array");
    private static final Pattern TAKES_ELEMENTS =
            Pattern.compile("unnest|cardinality|postgres_array_to_string_2|pg_contain(s|ed)|&&");

    private final DuckSession duck;
    private final Origins origins;
    private final Map<JsonNode, Integer> dimensions = new IdentityHashMap<>();
    /** The subscripts that give an array, and that no further subscript follows so far. */
    private final Set<JsonNode> incomplete = Sets.newIdentityHashSet();

    NestedArrays(DuckSession duck, Origins origins) {
        this.duck = duck;
        this.origins = origins;
    }

    /** Its operands must have been rewritten before. */
    void rewrite(JsonNode node) {
        String operation = Trees.operation(node);
        JsonNode first = node.path("children").path(0);
        if (operation.equals("||")) {
            checkConcatenation(first, node.at("/children/1"));
            checkConcatenation(node.at("/children/1"), first);
        }
        if (ADDS_DIMENSION.matcher(operation).matches()) dimensions.put(node, ofElement(first) + 1);
        else if (GIVES_ARRAY.matcher(operation).matches()) dimensions.put(node, 1);
        else if (node.at("/cast_type/id").asText().equals("LIST"))
            dimensions.put(
                    node,
                    node.path("cast_type")
                                    .at("/type_info/child_type/id")
                                    .asText()
                                    .equals("LIST")
                            ? 2
                            : 1);
        else if (KEEPS_DIMENSIONS.matcher(operation).matches() && of(first) > 0) dimensions.put(node, of(first));
        else if (TAKES_ELEMENTS.matcher(operation).matches())
            node.path("children").forEach(this::flatten);
        else if (operation.matches("ARRAY_(EXTRACT|SLICE)")
                && !isWholeSlice(node)
                && Trees.type(first).equals("ARRAY_SLICE")
                && of(first) > 1) throw refusal();
        else if (operation.equals("ARRAY_EXTRACT")) {
            incomplete.remove(first);
            if (of(first) < 2) return;
            dimensions.put(node, of(first) - 1);
            incomplete.add(node);
        }
    }

    /** Whether the subscript is {@code [:]}, for whose bounds DuckDB's parser puts empty lists. */
    private static boolean isWholeSlice(JsonNode node) {
        return Trees.operands(node).stream()
                .skip(1)
                .allMatch(bound -> bound.at("/value/type/id").asText().equals("LIST")
                        || Trees.functionName(bound).equals("list_value"));
    }

    /** Refuses too few subscripts, for which PostgreSQL gives NULL. */
    void checkSubscripts() {
        if (!incomplete.isEmpty()) throw refusal();
    }

    /** Refuses a quoted array beside an array, since the two would be joined as texts. */
    private void checkConcatenation(JsonNode value, JsonNode literal) {
        if (Trees.functionName(value).equals(TreeDialect.TEXT)
                && Trees.literal(literal).orElse("").matches("(?s)\\{.*}")
                && of(value.at("/children/0")) > 0)
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a quoted array needs a type beside ||; write ARRAY[1, 2] or '{1,2}'::int[]");
    }

    private void flatten(JsonNode array) {
        for (int left = of(array); left > 1; left--) TreeDialect.wrap(duck, (ObjectNode) array, "flatten");
    }

    /** Brackets without the word ARRAY are a dimension only inside such an array. Alone they are DuckDB's list, and keep its meaning. */
    private int ofElement(JsonNode value) {
        return Trees.functionName(value).equals("list_value") ? 1 + ofElement(value.at("/children/0")) : of(value);
    }

    private int of(JsonNode value) {
        if (dimensions.isEmpty()) return 0;
        return origins.of(List.of(value)).stream()
                .mapToInt(origin -> dimensions.getOrDefault(origin, 0))
                .max()
                .orElse(0);
    }

    private static SqlFailure refusal() {
        return new SqlFailure(
                SqlState.FEATURE_NOT_SUPPORTED,
                "a nested array takes one slice, or a subscript for each dimension; for an inner array write list_extract(array, n)");
    }
}
