package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Rewrites {@code sum} and {@code avg}, so that they add the decimals that were written, and give a notice if they lose digits. */
public final class DecimalSums {
    private static final String TOTAL = "pg_decimal_total";
    private static final String ADDEND = "pg_decimal_addend";

    private DecimalSums() {}

    /** Returns the expression for the sum of doubles. */
    public static String sum(DuckSession duck, String doubles) {
        return TOTAL + "(sum(" + ADDEND + "(" + doubles + ")), sum(pg_decimal_rest(" + doubles + ")), "
                + duck.inexactCounter() + ")";
    }

    /** Rewrites a sum of doubles. Both of its parts keep the call's DISTINCT, FILTER and OVER. */
    static void rewriteSum(DuckSession duck, ObjectNode sum) {
        ObjectNode total = duck.parseExpression(sum(duck, "a"));
        for (int i = 0; i < 2; i++) {
            ObjectNode part = sum.deepCopy().put("alias", "");
            TreeDialect.wrap(
                    duck,
                    (ObjectNode) part.at("/children/0"),
                    Trees.functionName(total.at("/children/" + i + "/children/0")));
            total.withArrayProperty("children").set(i, part);
        }
        Trees.replace(sum, total);
    }

    /** Turns an average into the quotient of a sum and a count, and returns that sum. @param isNumeric whether any lost digit gets a notice */
    static ObjectNode rewriteAverage(DuckSession duck, ObjectNode average, boolean isNumeric) {
        ObjectNode mean =
                duck.parseExpression((isNumeric ? "pg_decimal_operation(a, b, '/', " : "pg_decimal_mean(a, b, ")
                        + duck.inexactCounter() + ")");
        for (int i = 0; i < 2; i++) {
            ObjectNode part =
                    ((ObjectNode) Trees.copy(average)).put("alias", "").put("function_name", i == 0 ? "sum" : "count");
            part.remove("qualified_name");
            mean.withArrayProperty("children").set(i, part);
        }
        mean.put("alias", average.path("alias").asText());
        average.removeAll().setAll(mean);
        return (ObjectNode) average.at("/children/0");
    }

    /** Whether the expression is a rewritten sum, other than that of a window function. */
    public static boolean isRewritten(JsonNode expression) {
        return Trees.functionName(expression).equals(TOTAL) && Trees.is(expression.at("/children/0"), "FUNCTION");
    }

    /** Returns a copy of the call as it was before {@link #rewriteSum}. */
    public static ObjectNode original(JsonNode total) {
        ObjectNode sum = total.at("/children/0").deepCopy();
        sum.withArrayProperty("children").set(0, sum.at("/children/0/children/0"));
        return sum;
    }
}
