package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Predicate;

/** PostgreSQL multiplies and divides intervals in double precision. DuckDB limits a whole factor to 32 bits, and cuts off an average. */
record Intervals(DuckSession duck, ExpressionTypes inferred, OperandTypes types, Predicate<JsonNode> hasUnknownType) {

    /** Returns whether it has rewritten the call. Its operands must have been rewritten before. */
    boolean rewrite(ObjectNode call) {
        String function = Trees.functionName(call);
        JsonNode first = call.at("/children/0");
        JsonNode second = call.at("/children/1");
        if (function.equals("avg") && inferred.of(first).equals("time")) {
            TreeDialect.wrap(duck, (ObjectNode) first, "pg_time_as_interval");
            rewriteAverage(call);
        } else if (function.equals("avg") && isInterval(first)) rewriteAverage(call);
        else if (function.matches("//?") && second.isObject() && isInterval(first))
            TreeDialect.call(call, "pg_interval_quotient");
        else if (function.equals("*") && second.isObject() && isInterval(first) != isInterval(second))
            TreeDialect.wrap(duck, (ObjectNode) (isInterval(first) ? second : first), "pg_float8");
        else return false;
        return true;
    }

    /** Adds months, days and microseconds apart, since DuckDB has no sum of intervals. */
    private void rewriteAverage(ObjectNode call) {
        if (call.path("distinct").asBoolean()
                || Trees.any(call, part -> Trees.functionName(part).equals("random"))) {
            TreeDialect.call(call, "list");
            TreeDialect.wrap(duck, call, "pg_interval_mean");
            return;
        }
        JsonNode span = call.at("/children/0");
        ObjectNode mean = duck.call("pg_divided_interval");
        for (String part : List.of("pg_months", "day", "pg_microseconds"))
            mean.withArrayProperty("children").add(NumericFormulas.aggregate(call, "sum", duck.call(part, span)));
        mean.withArrayProperty("children").add(NumericFormulas.aggregate(call, "count", span));
        Trees.move(mean, call);
    }

    private boolean isInterval(JsonNode value) {
        if (!inferred.of(value).equals(ExpressionTypes.NONE))
            return inferred.of(value).equals("interval");
        return hasUnknownType.test(value)
                && !types.of(value, Intervals::isIntervalType).isMissingNode();
    }

    private static boolean isIntervalType(JsonNode type) {
        return Trees.typeName(type).equalsIgnoreCase("interval");
    }
}
