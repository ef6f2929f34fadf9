package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.regex.Pattern;

/** PostgreSQL computes and compares a {@code real} with any other number in double precision. DuckDB would use single precision. */
record Reals(DuckSession duck, JsonArithmetic arithmetic, ExpressionTypes types) {
    private static final Pattern OPERATORS = Pattern.compile("[-+*/]|//|COMPARE_.*|nullif");
    private static final Pattern TAKES_DOUBLE = Pattern.compile("round|trunc|floor|ceil|ceiling|sign");

    /** Its operands must have been rewritten before. */
    void rewrite(JsonNode expression) {
        String operation = Trees.operation(expression);
        List<JsonNode> operands = Trees.operands(expression);
        JsonNode child = expression.path("child");
        if (expression.path("subquery_type").asText().equals("ANY")) {
            if (isReal(child) || (isExact(child) && isReal(expression.at("/subquery/node")))) widen(child);
        } else if (operation.endsWith("ile_cont") && isReal(expression.at("/order_bys/orders/0/expression")))
            widen(expression.at("/order_bys/orders/0/expression"));
        if (operands.stream().noneMatch(this::isReal)) return;
        if (TAKES_DOUBLE.matcher(operation).matches()) widen(operands.get(0));
        else if (OPERATORS.matcher(operation).matches() && !isListOfConstants(operation, operands))
            operands.stream().filter(this::isExact).forEach(this::widen);
    }

    /** Several constants after IN are converted to their common type with the left side. */
    static boolean isListOfConstants(String operation, List<JsonNode> operands) {
        return operation.endsWith("_IN")
                && operands.stream()
                                .skip(1)
                                .filter(value -> !Trees.any(value, part -> Trees.is(part, "COLUMN_REF")))
                                .count()
                        > 1;
    }

    private boolean isReal(JsonNode value) {
        return arithmetic.of(value) == Representation.REAL;
    }

    private boolean isExact(JsonNode value) {
        if (arithmetic.of(value) == Representation.OTHER) return types.of(value).matches("int.|numeric");
        return arithmetic.of(value) != Representation.UNTYPED
                && !arithmetic.of(value).isLeftToDuckDb();
    }

    private void widen(JsonNode value) {
        TreeDialect.wrap(duck, (ObjectNode) value, isReal(value) ? "pg_float8" : JsonArithmetic.NEAREST_DOUBLE);
        arithmetic.set(value, Representation.FLOAT);
    }
}
