package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Finds the products with literals such as {@code 1e9} that may not fit a decimal of 38 digits. */
final class WideProducts {
    /** Leaves room for a factor of the type {@code bigint}. */
    private static final int DIGITS_MAX = 19;

    private final Origins origins;
    /** For each value that is computed from such literals, the digits that it needs beyond those of a {@code bigint}. */
    private final Map<JsonNode, Integer> digits = new IdentityHashMap<>();

    WideProducts(Origins origins) {
        this.origins = origins;
    }

    /** Notes an expression after its operands, and returns whether it is such a product. */
    boolean add(JsonNode expression, Predicate<JsonNode> isDecimal) {
        if (ImplicitRounding.isDecimal(expression.path("cast_type"))) addLiteral(expression);
        String function = Trees.functionName(expression);
        List<JsonNode> operands = Trees.operands(expression);
        if (digits.isEmpty()
                || !function.matches("[-+*]|abs|round|trunc|floor|ceil|sum|pg_addend|pg_numeric")
                || operands.stream().noneMatch(this::hasLiteral)) return false;
        IntStream each = operands.stream().mapToInt(operand -> digitsOf(operand, isDecimal));
        int needed = function.equals("*") ? each.sum() : each.max().orElse(0);
        digits.put(expression, needed);
        return function.equals("*") && needed > DIGITS_MAX;
    }

    /** The dialect has turned a literal with an exponent into a cast of its digits. */
    private void addLiteral(JsonNode cast) {
        String text = Trees.literal(cast.path("child")).orElse("").replace(".", "");
        if (Trees.isString(cast.path("child"))
                && cast.at("/cast_type/type_info/width").asInt() == Math.max(DIGITS_MAX, text.length()))
            digits.put(cast, text.length() - 1);
    }

    private boolean hasLiteral(JsonNode value) {
        return origins.of(List.of(value)).stream().anyMatch(digits::containsKey);
    }

    private int digitsOf(JsonNode value, Predicate<JsonNode> isDecimal) {
        int most = 0;
        for (JsonNode origin : origins.of(List.of(value))) {
            int scale = origin.at(Trees.is(origin, "CAST") ? "/cast_type" : "/value/type")
                    .at("/type_info/scale")
                    .asInt(isDecimal.test(origin) ? ResultType.BARE_NUMERIC_SCALE : 0);
            most = Math.max(most, digits.getOrDefault(origin, scale));
        }
        return most;
    }
}
