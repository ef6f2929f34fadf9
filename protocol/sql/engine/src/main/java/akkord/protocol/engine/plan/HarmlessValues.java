package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.topic.BadValue;
import akkord.protocol.engine.topic.RecordColumn;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.Set;

/** Finds the kinds of bad values that cannot falsify a query's result. */
final class HarmlessValues {

    private HarmlessValues() {}

    static Set<BadValue.Kind> in(JsonNode query) {
        Set<BadValue.Kind> kinds = EnumSet.noneOf(BadValue.Kind.class);
        // SELECT * shows a value without fields in the column _value.
        if (!Trees.any(query, node -> namesField(node) || picksColumns(node))) kinds.add(BadValue.Kind.WHOLE_VALUE);
        // Other aggregates pass over the NULLs of a tombstone, and a condition on a field decides whether it counts.
        if (!Trees.any(query, HarmlessValues::countsRows) || Trees.any(query, HarmlessValues::testsField))
            kinds.add(BadValue.Kind.TOMBSTONE);
        return kinds;
    }

    private static boolean namesField(JsonNode node) {
        return Trees.is(node, "COLUMN_REF") && !RecordColumn.isNamed(Trees.columnName(node));
    }

    private static boolean picksColumns(JsonNode node) {
        return Trees.is(node, "POSITIONAL_REFERENCE")
                || node.path("ref_type").asText().equals("NATURAL")
                || !node.path("using_columns").isEmpty()
                || (Trees.is(node, "STAR")
                        && (node.path("columns").asBoolean()
                                || !node.path("exclude_list").isEmpty()));
    }

    private static boolean countsRows(JsonNode call) {
        return Trees.functionName(call).matches("count(_star)?")
                && !Trees.any(call.path("children"), argument -> Trees.is(argument, "COLUMN_REF"))
                && !Trees.any(call.path("filter"), HarmlessValues::namesField);
    }

    private static boolean testsField(JsonNode node) {
        return !node.path("using_columns").isEmpty()
                || Trees.any(node.path("where_clause"), HarmlessValues::namesField)
                || Trees.any(node.path("condition"), HarmlessValues::namesField);
    }
}
