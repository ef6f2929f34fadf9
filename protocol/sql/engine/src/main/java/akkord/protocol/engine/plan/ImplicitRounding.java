package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds casts that DuckDB adds to a query and that can round a decimal. Where the common type of two decimals would need more than 38 digits,
 * DuckDB drops digits after the point.
 */
final class ImplicitRounding {
    private ImplicitRounding() {}

    static JsonNode plan(DuckSession duck, String sql) {
        // TRY_CAST marks the query's own casts in the plan.
        return duck.boundPlan(sql.replaceAll("\\bCAST\\(", "TRY_CAST("));
    }

    /** Whether the plan has a quotient or an average that is a double here, and numeric in PostgreSQL. */
    static boolean dividesAsDoubles(JsonNode plan) {
        return Trees.any(plan, call -> switch (call.path("name")
                .asText(call.at("/qname/path/2").asText())) {
            case "avg" -> isExact(call.at("/arguments/0"));
            case "/", "//" -> isMadeDouble(call.at("/children/0")) && isMadeDouble(call.at("/children/1"));
            default -> false;
        });
    }

    private static boolean isMadeDouble(JsonNode operand) {
        return Trees.type(operand).equals("OPERATOR_CAST")
                && isImplicit(operand)
                && isExact(operand.at("/arguments/0"))
                && operand.at("/return_type/id").asText().equals("DOUBLE");
    }

    private static boolean isExact(JsonNode type) {
        return type.path("id").asText().matches("DECIMAL|INTEGER|.*INT");
    }

    static boolean isIn(JsonNode plan) {
        return Trees.any(plan, node -> Trees.type(node).equals("OPERATOR_CAST") && isImplicit(node) && rounds(node));
    }

    static boolean isDecimal(JsonNode type) {
        return type.path("id").asText().equals("DECIMAL");
    }

    static boolean isImplicit(JsonNode cast) {
        return !cast.at("/function_data/try_cast").asBoolean();
    }

    private static boolean rounds(JsonNode cast) {
        List<Integer> from = scales(cast.path("arguments"));
        List<Integer> to = scales(cast.path("return_type"));
        JsonNode literal = cast.at("/children/0/value/value");
        if (literal.isTextual() && to.size() == 1)
            return literal.asText().matches("[^.]*\\.\\d{" + to.get(0) + "}0*[1-9].*");
        return from.size() == to.size() && IntStream.range(0, to.size()).anyMatch(i -> to.get(i) < from.get(i));
    }

    /** Includes the decimals in arrays and rows. */
    private static List<Integer> scales(JsonNode type) {
        return Trees.all(type, ImplicitRounding::isDecimal).stream()
                .map(decimal -> decimal.at("/type_info/scale").asInt())
                .toList();
    }
}
