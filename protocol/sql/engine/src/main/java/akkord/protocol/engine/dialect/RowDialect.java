package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares rows such as {@code (a, b)} field by field. DuckDB would treat a NULL in a row as a value. */
record RowDialect(DuckSession duck) {

    void translate(ObjectNode query) {
        for (ObjectNode test : Trees.all(
                query,
                node -> isRow(node.path("left")) || isRow(node.path("children").path(0)))) {
            List<JsonNode> rows = test.has("left")
                    ? List.of(test.path("left"), test.path("right"))
                    : children(test).toList();
            JsonNode first = rows.get(0);
            if (!rows.stream()
                    .allMatch(row -> isRow(row)
                            && row.path("children").size()
                                    == first.path("children").size())) continue;
            String type = Trees.type(test);
            Stream<JsonNode> others = rows.stream().skip(1);
            switch (type) {
                case "OPERATOR_IS_NULL", "OPERATOR_IS_NOT_NULL" ->
                    Trees.replace(
                            test, combine("a AND b", children(first).map(field -> operator("a IS NULL", List.of(field))
                                    .put("type", type))));
                case "COMPARE_EQUAL", "COMPARE_IN" ->
                    Trees.replace(
                            test,
                            combine(
                                    "a OR b",
                                    others.map(row -> combine("a AND b", each("COMPARE_EQUAL", first, row)))));
                case "COMPARE_NOTEQUAL", "COMPARE_NOT_IN" ->
                    Trees.replace(
                            test,
                            combine(
                                    "a AND b",
                                    others.map(row -> combine("a OR b", each("COMPARE_NOTEQUAL", first, row)))));
                case "COMPARE_LESSTHAN",
                        "COMPARE_LESSTHANOREQUALTO",
                        "COMPARE_GREATERTHAN",
                        "COMPARE_GREATERTHANOREQUALTO" -> Trees.replace(test, order(type, first, rows.get(1), 0));
                default -> {}
            }
        }
    }

    /** The first pair of fields that is not equal decides. */
    private ObjectNode order(String type, JsonNode left, JsonNode right, int field) {
        if (field + 1 == left.path("children").size()) return compare(type, left, right, field);
        return combine(
                "a OR b",
                Stream.of(
                        compare(type.replace("OREQUALTO", ""), left, right, field),
                        combine(
                                "a AND b",
                                Stream.of(
                                        compare("COMPARE_EQUAL", left, right, field),
                                        order(type, left, right, field + 1)))));
    }

    private Stream<ObjectNode> each(String type, JsonNode left, JsonNode right) {
        return IntStream.range(0, left.path("children").size()).mapToObj(field -> compare(type, left, right, field));
    }

    private ObjectNode compare(String type, JsonNode left, JsonNode right, int field) {
        ObjectNode comparison = duck.parseExpression("a = b").put("type", type);
        comparison.set("left", left.path("children").get(field));
        comparison.set("right", right.path("children").get(field));
        return comparison;
    }

    private ObjectNode combine(String conjunction, Stream<ObjectNode> conditions) {
        List<ObjectNode> all = conditions.toList();
        return all.size() == 1 ? all.get(0) : operator(conjunction, all);
    }

    private ObjectNode operator(String example, List<? extends JsonNode> operands) {
        ObjectNode operator = duck.parseExpression(example);
        operator.putArray("children").addAll(operands);
        return operator;
    }

    private static Stream<JsonNode> children(JsonNode node) {
        return Streams.stream(node.path("children"));
    }

    private static boolean isRow(JsonNode node) {
        return Trees.functionName(node).equals("row") && !node.path("children").isEmpty();
    }
}
