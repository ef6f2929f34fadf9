package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.TimeText;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Keeps DuckDB from rounding a text to the type of the number beside it, which would make {@code 1 = '1.4'} true. PostgreSQL refuses that for an
 * integer. A JSON number is a decimal, even if its column has only whole numbers so far. Other quoted literals that DuckDB
 * would misread are handled here too.
 */
final class QuotedLiterals {
    private static final Pattern NUMBER =
            Pattern.compile("\\s*[-+]?(\\d{1,400}(\\.\\d{0,400})?|\\.\\d{1,400})([eE][-+]?\\d{1,3})?\\s*");
    private static final Pattern HAS_COMMON_TYPE = Pattern.compile(
            "COMPARE_.*|CASE_EXPR|OPERATOR_COALESCE|ARRAY_CONSTRUCTOR|list_value|nullif|greatest|least|[-+*/%]|//|mod");
    /** In PostgreSQL these give no integer for a bigint. */
    private static final Pattern GIVES_NUMERIC = Pattern.compile("sum|div|sign|round|trunc|floor|ceil|ceiling");

    private final DuckSession duck;
    private final JsonArithmetic arithmetic;

    private final OperandTypes types;

    private boolean hasLongTime;
    private boolean mayRoundText;

    QuotedLiterals(DuckSession duck, JsonArithmetic arithmetic, OperandTypes types) {
        this.types = types;
        this.duck = duck;
        this.arithmetic = arithmetic;
    }

    /** Its operands must have been rewritten before. */
    void rewrite(JsonNode expression) {
        String operation = Trees.operation(expression);
        if (!HAS_COMMON_TYPE.matcher(operation).matches()) return;
        List<JsonNode> operands = Trees.operands(expression);
        // Beside a real, DuckDB reads a quoted number as PostgreSQL does.
        if (operands.stream().noneMatch(operand -> arithmetic.of(operand) == Representation.REAL))
            unquote(
                    operands,
                    operands.stream().filter(QuotedLiterals::hasFraction).toList());
        // Unlike PostgreSQL, Akkord compares a text column with a number.
        if (operation.startsWith("COMPARE_")
                && operands.stream()
                        .anyMatch(operand -> !Trees.is(operand, "CONSTANT")
                                && arithmetic.of(operand).isText())) operands.forEach(arithmetic::allowFraction);
        if (operation.equals("nullif") && operands.size() == 2) keepFraction(operands.get(0), operands.get(1));
        if (operands.stream().anyMatch(QuotedLiterals::isLongTime)) {
            hasLongTime = true;
            if (operands.stream().anyMatch(operand -> !types.of(operand, QuotedLiterals::isTime)
                    .isMissingNode())) operands.forEach(TreeDialect::roundTime);
        }
        mayRoundText |= (operation.startsWith("COMPARE_") || operation.equals("nullif"))
                && operands.stream()
                        .anyMatch(operand -> !Trees.is(operand, "CONSTANT")
                                && arithmetic.of(operand).isText())
                && operands.stream().map(arithmetic::of).anyMatch(type -> type == Representation.OTHER);
    }

    /** Whether a text is compared with a value that may be an integer. {@link #roundsText} then decides. */
    boolean mayRoundText() {
        return mayRoundText;
    }

    /** Whether a comparison turns a computed text into an integer. @param plan from {@link ImplicitRounding#plan} */
    static boolean roundsText(JsonNode plan) {
        for (JsonNode comparison : Trees.all(plan, node -> Trees.type(node).startsWith("COMPARE_")))
            for (JsonNode cast : Trees.all(comparison, node -> Trees.type(node).equals("OPERATOR_CAST")))
                if (ImplicitRounding.isImplicit(cast)
                        && cast.at("/arguments/0/id").asText().equals("VARCHAR")
                        && cast.at("/return_type/id").asText().matches(".*INT(EGER)?")
                        && !Trees.isString(cast.at("/children/0"))) return true;
        return false;
    }

    /** Keeps the fraction of a text in {@code nullif}, whose result has the type of its first argument. */
    private void keepFraction(JsonNode first, JsonNode second) {
        if (isComputedText(first)) arithmetic.allowFraction(second);
        else if (isComputedText(second)
                && !arithmetic.of(first).isLeftToDuckDb()
                && !arithmetic.of(first).isText()) TreeDialect.wrap(duck, (ObjectNode) second, "pg_text_as_decimal");
    }

    private boolean isComputedText(JsonNode value) {
        return !Trees.is(value, "CONSTANT") && arithmetic.of(value).isText();
    }

    /** Whether a quoted literal must be rounded if the value beside it is a time. */
    boolean hasLongTime() {
        return hasLongTime;
    }

    private static boolean isLongTime(JsonNode node) {
        String text = node.path("value").path("value").asText();
        return Trees.isString(node) && !TimeText.rounded(text).equals(text);
    }

    private static boolean lacksYear(JsonNode node) {
        return Trees.isString(node) && node.at("/value/value").asText().matches("(?s)\\s*\\d\\d?[-/ ]\\d.*");
    }

    private static boolean isTime(JsonNode type) {
        return TreeDialect.ROUNDED_TIMES.matcher(Trees.typeName(type)).matches();
    }

    /** Makes numbers of the quoted numbers in a column of a set operation or of VALUES, if the column has a number. Returns whether it did. */
    boolean unify(List<JsonNode> column) {
        return unquote(
                column,
                column.stream().filter(value -> number(value).isPresent()).toList());
    }

    private boolean unquote(List<JsonNode> values, List<JsonNode> quoted) {
        if (quoted.isEmpty()) return false;
        Representation common = values.stream()
                .filter(value -> number(value).isEmpty())
                .map(arithmetic::of)
                .reduce(Representation.UNTYPED, Representation::and);
        if (common.isText() || common == Representation.OTHER) return false;
        boolean isInteger = common == Representation.EXACT
                && values.stream()
                        .noneMatch(value -> Trees.any(value, part -> GIVES_NUMERIC
                                .matcher(Trees.functionName(part))
                                .matches()));
        for (JsonNode literal : quoted) {
            if (isInteger && hasFraction(literal)) throw refusal(literal);
            arithmetic.set(literal, hasFraction(literal) ? Representation.NUMERIC : Representation.EXACT);
            number(literal)
                    .ifPresent(number ->
                            Trees.replace((ObjectNode) literal, duck.parseExpression(number.toPlainString())));
        }
        return true;
    }

    /** Refuses a fraction in LIMIT, OFFSET or {@code generate_series}, whose casts are not in the plan. */
    static void checkCounts(JsonNode query) {
        for (JsonNode node : Trees.all(
                query,
                each -> Trees.type(each).equals("LIMIT_MODIFIER")
                        || Trees.functionName(each).equals("generate_series")))
            for (JsonNode count : node.has("children") ? node.path("children") : node)
                if (hasFraction(count)) throw refusal(count);
    }

    /** Refuses the remaining literals that DuckDB would round to an integer, or read as other bytes. @param plan from {@link ImplicitRounding#plan} */
    static void check(JsonNode plan) {
        for (JsonNode cast : Trees.all(plan, node -> Trees.type(node).equals("OPERATOR_CAST"))) {
            if (ImplicitRounding.isImplicit(cast)
                    && cast.at("/return_type/id").asText().matches(".*INT(EGER)?")
                    && hasFraction(cast.at("/children/0"))) throw refusal(cast.at("/children/0"));
            if (ImplicitRounding.isImplicit(cast)
                    && isListWithFraction(cast.at("/children/0"))
                    && Trees.any(
                            cast.path("return_type"),
                            type -> type.path("id").asText().matches(".*INT(EGER)?")))
                throw new SqlFailure(
                        SqlState.INVALID_TEXT_REPRESENTATION,
                        "a quoted array with a fraction stands beside an array of integers; write ARRAY[1.5]");
            if (ImplicitRounding.isImplicit(cast)
                    && cast.at("/return_type/id").asText().matches("DATE|TIMESTAMP.*")
                    && lacksYear(cast.at("/children/0")))
                throw new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "a date must begin with its four-digit year; write '2026-01-31'");
            if (isTime(cast.path("return_type")) && isLongTime(cast.at("/children/0")))
                throw new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "a time with more than six digits after the point needs a cast here; write '...'::timestamptz");
            if (cast.at("/return_type/id").asText().equals("BLOB") && isHexadecimal(cast.at("/children/0")))
                throw new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "bytes in hexadecimal need a cast after them; write '\\x6162'::bytea or $1::bytea");
        }
    }

    /** Whether the node is a literal that {@link #check} may refuse. */
    static boolean needsCheck(JsonNode node) {
        return hasFraction(node)
                || isLongTime(node)
                || lacksYear(node)
                || isHexadecimal(node)
                || isListWithFraction(node);
    }

    private static boolean isListWithFraction(JsonNode node) {
        return Trees.isString(node)
                && node.at("/value/value").asText().matches("(?s)\\s*\\[[^{]*(\\.0*[1-9]|\\d[eE]-).*");
    }

    private static boolean isHexadecimal(JsonNode node) {
        return Trees.isString(node) && node.at("/value/value").asText().matches("\\\\x\\p{XDigit}{4,}");
    }

    /** Whether the node is a quoted number that is not whole. */
    private static boolean hasFraction(JsonNode node) {
        return number(node)
                .filter(number -> number.stripTrailingZeros().scale() > 0)
                .isPresent();
    }

    static Optional<BigDecimal> number(JsonNode node) {
        String text = node.path("value").path("value").asText();
        return Trees.isString(node) && NUMBER.matcher(text).matches()
                ? Optional.of(new BigDecimal(text.strip()))
                : Optional.empty();
    }

    private static SqlFailure refusal(JsonNode literal) {
        return new SqlFailure(
                SqlState.INVALID_TEXT_REPRESENTATION,
                "\"" + literal.at("/value/value").asText()
                        + "\" is not an integer; write a whole number, or cast the value to numeric");
    }
}
