package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Gives the columns of topics and table functions an expression that can be rewritten, as the columns of a subquery have. */
final class TableColumns {
    private final DuckSession duck;
    private final Map<JsonNode, List<ObjectNode>> expressions = new IdentityHashMap<>();

    TableColumns(DuckSession duck) {
        this.duck = duck;
    }

    ObjectNode add(JsonNode table, String column) {
        ObjectNode reference = duck.parseExpression("a").put("alias", column);
        reference.putArray("column_names").add(column);
        expressions.computeIfAbsent(table, added -> new ArrayList<>()).add(reference);
        return reference;
    }

    /** Puts a subquery around each table that has a rewritten column. Topics with such a column must have been replaced before. */
    void apply() {
        expressions.forEach((table, columns) -> {
            String rewritten = columns.stream()
                    .filter(column -> !Trees.is(column, "COLUMN_REF"))
                    .map(column -> duck.printExpression(column) + " AS "
                            + Lexer.quoteName(column.path("alias").asText()))
                    .collect(Collectors.joining(", "));
            if (rewritten.isEmpty()) return;
            ObjectNode outer = duck.parse("FROM (SELECT * REPLACE (" + rewritten + ") FROM t)")
                    .withObjectProperty("from_table");
            outer.set("alias", table.path("alias"));
            outer.withObject("/subquery/node/from_table").removeAll().setAll((ObjectNode) table);
            ((ObjectNode) table).removeAll().setAll(outer);
        });
    }
}
