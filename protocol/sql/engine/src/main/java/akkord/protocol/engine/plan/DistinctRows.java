package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Rewrites DISTINCT and set operations so that they compare keys in place of whole rows. */
final class DistinctRows {
    private DistinctRows() {}

    /** Whether {@link ColumnNames} knows the number and the order of all columns. It does not follow all of DuckDB's own syntax. */
    static boolean hasKnownColumns(JsonNode statement) {
        Set<String> tables = Trees.all(statement, Trees::isTable).stream()
                .flatMap(table -> Stream.of(
                        table.path("alias").asText(), table.path("table_name").asText()))
                .collect(Collectors.toSet());
        return !Trees.any(
                statement,
                node -> node.path("join_type").asText().matches("SEMI|ANTI")
                        || node.path("setop_type").asText().equals("UNION_BY_NAME")
                        || Iterables.any(
                                node.path("select_list"), item -> Trees.is(item, "STAR") && !isPlain(item, tables)));
    }

    private static boolean isPlain(JsonNode star, Set<String> tables) {
        String table = star.path("relation_name").asText();
        return (table.isEmpty() || tables.contains(table))
                && !star.path("columns").asBoolean()
                && star.path("replace_list").isEmpty()
                && star.path("rename_list").isEmpty();
    }

    /** Returns the empty list of keys of a DISTINCT without ON. */
    static Optional<ArrayNode> keysOfDistinct(JsonNode select) {
        return Streams.stream(select.path("modifiers"))
                .filter(modifier -> Trees.type(modifier).equals("DISTINCT_MODIFIER")
                        && modifier.path("distinct_on_targets").isEmpty())
                .map(modifier -> modifier.withArrayProperty("distinct_on_targets"))
                .findAny();
    }

    static boolean keepsAll(JsonNode operation) {
        return operation.path("union_all").asBoolean()
                || (operation.path("setop_all").asBoolean()
                        && operation.path("setop_type").asText().startsWith("UNION"));
    }

    /**
     * Turns a set operation into a SELECT that counts the rows of each key in each branch. The branches keep their identity.
     *
     * @param names of the result's columns
     * @param keys expressions that name columns by position, as in {@code #1}
     */
    static void compareBy(DuckSession duck, ObjectNode operation, List<String> names, List<String> keys) {
        List<ObjectNode> branches = Trees.branches(operation);
        String partition = " OVER (PARTITION BY " + String.join(", ", keys);
        String number = "row_number()" + partition + " ORDER BY __branch)";
        String matches = "sum(__branch)" + partition + ")";
        boolean isAll = operation.path("setop_all").asBoolean();
        String condition =
                switch (operation.path("setop_type").asText()) {
                    case "INTERSECT" ->
                        "__branch = 0 AND " + number + " <= " + (isAll ? matches : "least(1, " + matches + ")");
                    case "EXCEPT" -> "__branch = 0 AND " + number + (isAll ? " > " : " = 1 AND 0 = ") + matches;
                    default -> number + " = 1";
                };
        StringJoiner list = new StringJoiner(", ");
        for (int i = 0; i < names.size(); i++)
            list.add("#" + (i + 1) + (names.get(i).isEmpty() ? "" : " AS " + Lexer.quoteName(names.get(i))));
        StringJoiner rows = new StringJoiner(" UNION ALL ");
        for (int i = 0; i < branches.size(); i++) rows.add("SELECT *, " + i + " AS __branch FROM (SELECT 1) __rows");
        ObjectNode select = duck.parse("SELECT " + list + " FROM (" + rows + ") QUALIFY " + condition);
        List<ObjectNode> tables = Trees.all(
                select,
                node -> Trees.isTable(node) && node.path("alias").asText().equals("__rows"));
        for (int i = 0; i < branches.size(); i++)
            tables.get(i).withObjectProperty("subquery").set("node", branches.get(i));
        for (String clause : List.of("modifiers", "cte_map")) select.set(clause, operation.get(clause));
        operation.removeAll().setAll(select);
    }
}
