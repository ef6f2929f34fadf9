package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Infers the types of a statement's parameters. DuckDB finds none for the array in {@code id = ANY($1)}, so it is asked about {@code id = $1}. */
final class ArrayParameters {

    private ArrayParameters() {}

    /** Returns DuckDB's names of the types, in the order of the parameters. */
    static List<String> inferTypes(DuckSession duck, ObjectNode query) {
        ObjectNode probe = query.deepCopy();
        Set<Integer> arrays = new HashSet<>();
        for (ObjectNode any : Trees.all(probe, ArrayParameters::isAnyOfParameter)) arrays.add(number(arrayOf(any)));
        // Other uses, as in `$1 IS NULL OR id = ANY($1)`, would contradict the element's type.
        List<JsonNode> compared = Trees.all(probe, ArrayParameters::isAnyOfParameter).stream()
                .map(ArrayParameters::arrayOf)
                .toList();
        for (ObjectNode use : Trees.all(probe, node -> Trees.is(node, "PARAMETER") && arrays.contains(number(node))))
            if (!Iterables.any(compared, parameter -> parameter == use))
                Trees.replace(use, duck.parseExpression("NULL"));
        for (ObjectNode any : Trees.all(probe, ArrayParameters::isAnyOfParameter)) {
            ObjectNode equals = duck.parseExpression("NULL = NULL");
            equals.set("left", any.path("child"));
            equals.set("right", arrayOf(any));
            Trees.replace(any, equals);
        }
        List<String> types = new ArrayList<>(duck.parameterTypes(duck.print(probe)));
        for (int number : arrays)
            if (number >= 1 && number <= types.size()) types.set(number - 1, types.get(number - 1) + "[]");
        return types;
    }

    /** DuckDB parses {@code ANY (array)} as a subquery that unnests the array, and {@code ALL} as the negation of such an ANY. */
    private static boolean isAnyOfParameter(JsonNode node) {
        return node.path("subquery_type").asText().equals("ANY")
                && Trees.functionName(node.at("/subquery/node/select_list/0")).equals("unnest")
                && Trees.is(arrayOf(node), "PARAMETER");
    }

    private static JsonNode arrayOf(JsonNode any) {
        return any.at("/subquery/node/select_list/0/children/0");
    }

    private static int number(JsonNode parameter) {
        return parameter.path("identifier").asInt();
    }
}
