package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.live.ErrorsTopic.Position;
import akkord.protocol.engine.plan.TableReference;
import akkord.protocol.engine.topic.BadValue;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;

/** The conditions of a source's WHERE, which tell the records that the query leaves out whatever their bad values mean. */
record RecordFilter(DuckSession duck, String alias, List<JsonNode> conditions) {

    static RecordFilter none(DuckSession duck) {
        return new RecordFilter(duck, "", List.of());
    }

    static RecordFilter of(DuckSession duck, TableReference stream) {
        if (!stream.select().hasNonNull("where_clause")) return none(duck);
        return new RecordFilter(
                duck,
                stream.alias(),
                Trees.conjuncts(stream.select().path("where_clause").deepCopy()).stream()
                        .filter(condition -> !Trees.any(
                                condition,
                                node -> Trees.is(node, "SUBQUERY")
                                        || Trees.is(node, "STAR")
                                        || Trees.is(node, "POSITIONAL_REFERENCE")
                                        || Trees.columnName(node).equalsIgnoreCase(stream.alias())
                                        || Trees.functionName(node).equals("random")))
                        .toList());
    }

    /** Removes the records that fail a condition on columns whose values are known. @param batch the table with their rows */
    void removeUnwanted(Map<Position, List<BadValue>> bad, String batch) {
        for (JsonNode condition : conditions) {
            if (bad.isEmpty()) return;
            try {
                duck.query(
                        "SELECT _partition, _offset FROM " + batch + " AS " + Lexer.quoteName(alias) + " WHERE "
                                + duck.printExpression(condition) + " IS NOT TRUE",
                        row -> bad.computeIfPresent(
                                new Position(row.getInt(1), row.getLong(2)),
                                (position, values) -> names(condition, values) ? values : null));
            } catch (DuckSession.Failed undecided) {
                // The condition needs a joined table or a window, or fails for one of the records.
                continue;
            }
        }
    }

    private static boolean names(JsonNode condition, List<BadValue> values) {
        return Trees.any(condition, node -> Trees.columnPath(node).stream().anyMatch(name -> values.stream()
                .flatMap(value -> value.columns().stream())
                .anyMatch(name::equalsIgnoreCase)));
    }
}
