package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.math.LongMath;
import java.math.BigDecimal;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes with the results of {@code extract} inside DuckDB, which is many times faster than decimals in Java. Such a value is a fraction
 * whose denominator the statement shows: a million for seconds, and 60 million after a division by 60. The macros compute with the whole numerators,
 * which a double holds exactly up to 2^53, and divide once.
 */
final class TimeArithmetic {
    static final String QUOTIENT = "pg_fraction_quotient";

    /** Stands in for {@link DuckSession#inexactCounter} where rounding gets no notice. */
    static final String NO_COUNTER = "''";

    private static final long UNKNOWN = 0;
    private static final long MICROS = 1_000_000;
    private static final long DENOMINATOR_MAX = 1L << 50;
    private static final int CONSTANT_DIGITS_MAX = 10;

    private final DuckSession duck;
    private final Origins origins;

    /** For each value that is computed from {@code extract}. */
    private final Map<JsonNode, Long> denominators = new IdentityHashMap<>();

    TimeArithmetic(DuckSession duck, Origins origins) {
        this.duck = duck;
        this.origins = origins;
    }

    static boolean isExtract(JsonNode value) {
        return Trees.functionName(value.at("/children/0")).equals("date_part")
                && value.at("/children/0").has(Trees.TYPE_NOTE);
    }

    boolean isFromTime(JsonNode value) {
        return !denominators.isEmpty() && origins.of(List.of(value)).stream().anyMatch(denominators::containsKey);
    }

    /** Returns whether it has replaced the expression. Its operands must have been rewritten before. */
    boolean rewrite(ObjectNode call) {
        String function = Trees.functionName(call);
        if (isExtract(call)) {
            String part = Trees.literal(call.at("/children/0/children/0")).orElse("");
            if (!part.matches("(?i)j.*"))
                denominators.put(call, function.equals("pg_float8") && !part.equalsIgnoreCase("epoch") ? 1 : MICROS);
            return false;
        }
        List<JsonNode> operands = Trees.operands(call);
        if (operands.stream().noneMatch(this::isFromTime)
                || !function.matches("[-+*/%]|//|mod|abs|floor|ceil|ceiling|round|trunc|sum|avg|pg_addend|pg_numeric"))
            return false;
        denominators.put(call, UNKNOWN);
        long common = denominator(operands);
        if (common == UNKNOWN) return false;
        if (operands.size() == 2) return rewriteOperation(call, operands.get(0), operands.get(1), common);
        if (function.matches("sum|avg")) return rewriteAggregate(call, common);
        denominators.put(call, function.matches("floor|ceil|ceiling|round|trunc") ? 1 : common);
        return false;
    }

    private boolean rewriteOperation(ObjectNode call, JsonNode left, JsonNode right, long common) {
        return switch (Trees.functionName(call)) {
            case "+" -> replace(call, common, "pg_fraction_sum", common);
            case "-" -> replace(call, common, "pg_fraction_difference", common);
            case "%", "mod" -> replace(call, common, "pg_fraction_remainder", common);
            case "/", "//" -> replace(call, numerator(right, common), QUOTIENT, common);
            case "*" -> rewriteProduct(call, left, right);
            case "round" -> {
                long result = Trees.literal(right)
                        .filter(digits -> digits.matches("[0-6]"))
                        .map(digits -> LongMath.pow(10, Integer.parseInt(digits)))
                        .orElse(UNKNOWN);
                long both = leastMultiple(common, result);
                yield both != UNKNOWN && replace(call, result, "pg_fraction_round", both, result);
            }
            default -> false;
        };
    }

    /** Cancels a constant factor against the denominator, so that the numerator stays small. */
    private boolean rewriteProduct(ObjectNode call, JsonNode left, JsonNode right) {
        long ofLeft = denominator(List.of(left));
        long ofRight = denominator(List.of(right));
        long product = product(ofLeft, ofRight);
        long factor = Math.max(numerator(left, ofLeft), numerator(right, ofRight));
        if (product == UNKNOWN || factor == UNKNOWN) return false;
        long shared = LongMath.gcd(product, factor);
        long result = product / shared;
        return constant(left).isPresent()
                ? replace(call, result, "pg_fraction_product", (double) ofLeft / shared, ofRight, result)
                : replace(call, result, "pg_fraction_product", ofLeft, (double) ofRight / shared, result);
    }

    private boolean rewriteAggregate(ObjectNode call, long denominator) {
        ObjectNode sum = call;
        if (Trees.functionName(call).equals("sum")) denominators.put(call, denominator);
        else if (Trees.any(call, part -> Trees.functionName(part).matches("random|.*uuid.*"))) return false;
        else {
            sum = DecimalSums.rewriteAverage(duck, call, true);
            call.withArrayProperty("children").set(3, duck.parseExpression(NO_COUNTER));
        }
        ObjectNode addend = duck.parseExpression("pg_fraction_addend(a, " + denominator + ")");
        addend.withArrayProperty("children").set(0, sum.at("/children/0"));
        sum.putArray("children").add(addend);
        TreeDialect.wrap(duck, sum, "pg_fraction", Long.toString(denominator));
        return true;
    }

    private boolean replace(ObjectNode call, long denominator, String macro, Number... arguments) {
        StringBuilder text = new StringBuilder(macro + "(a, b");
        for (Number argument : arguments) text.append(", ").append(argument);
        JsonArithmetic.replaceCall(call, duck.parseExpression(text + ")"));
        denominators.put(call, denominator);
        return true;
    }

    /** Returns the common denominator of the values. */
    private long denominator(List<JsonNode> values) {
        return origins.of(values).stream()
                .map(value -> constant(value)
                        .map(number -> LongMath.pow(10, number.scale()))
                        .orElse(denominators.getOrDefault(value, UNKNOWN)))
                .reduce(1L, TimeArithmetic::leastMultiple);
    }

    /** Returns the numerator of a constant, without its sign. */
    private static long numerator(JsonNode value, long denominator) {
        return constant(value)
                .map(number -> product(
                        number.unscaledValue().abs().longValue(), denominator / LongMath.pow(10, number.scale())))
                .orElse(UNKNOWN);
    }

    /** Reads a short literal, or the cast that a parameter or a literal with an exponent has become. */
    private static Optional<BigDecimal> constant(JsonNode value) {
        JsonNode digits = value.at("/value/value");
        JsonNode operand =
                value.at(Trees.functionName(value.path("child")).equals("pg_whole") ? "/child/children/0" : "/child");
        Optional<BigDecimal> number = digits.isIntegralNumber()
                ? Optional.of(new BigDecimal(
                        digits.bigIntegerValue(),
                        value.at("/value/type/type_info/scale").asInt()))
                : QuotedLiterals.number(operand)
                        .filter(cast -> value.at("/cast_type/id").asText().matches("DECIMAL|.*INT(EGER)?")
                                && cast.scale()
                                        <= value.at("/cast_type/type_info/scale")
                                                .asInt());
        return number.map(BigDecimal::stripTrailingZeros)
                .map(each -> each.setScale(Math.max(0, each.scale())))
                .filter(each -> Math.max(each.precision(), each.scale()) <= CONSTANT_DIGITS_MAX);
    }

    private static long leastMultiple(long a, long b) {
        return a == UNKNOWN ? UNKNOWN : product(a / LongMath.gcd(a, b), b);
    }

    private static long product(long a, long b) {
        return LongMath.saturatedMultiply(a, b) > DENOMINATOR_MAX ? UNKNOWN : a * b;
    }
}
