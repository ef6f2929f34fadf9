package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;

/** Bounds the time to plan nested casts. Their macros repeat their argument, so each level would multiply the expression. */
final class NestedMacros {
    /** For each, setup.sql has a variant that names its argument once, and is slower for each row. */
    private static final Set<String> REPEATING = Set.of(
            TreeDialect.TEXT, TreeDialect.OUTPUT, "pg_whole", "pg_year_first", "pg_timestamp_text", "pg_rounded_text");

    private static final int LEVELS_MAX = 2;

    private NestedMacros() {}

    /** Replaces the outer levels by their variants, and returns the number of levels that remain. */
    static int limit(JsonNode node) {
        int levels = 0;
        for (JsonNode child : node) levels = Math.max(levels, limit(child));
        if (!REPEATING.contains(Trees.functionName(node))) return levels;
        if (levels < LEVELS_MAX) return levels + 1;
        TreeDialect.call((ObjectNode) node, Trees.functionName(node) + "_once");
        return levels;
    }
}
