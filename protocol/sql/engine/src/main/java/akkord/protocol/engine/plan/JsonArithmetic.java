package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.topic.TopicTable;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Rewrites expressions so that a JSON number is computed as the decimal that was written, whichever type its column has, and so that
 * numeric values are divided as decimals. No type changes. */
public final class JsonArithmetic {

    /** How DuckDB holds a value. A result has the last of its operands' representations, in this order. */
    enum Representation {
        /** NULL or a quoted number, which takes the type of a number beside it, and is otherwise a text. */
        UNTYPED,
        /** An integer, or a decimal whose scale no record decides. */
        EXACT,
        /** As {@link #EXACT}, and known to be a decimal. */
        NUMERIC,
        /** Computed from a column of JSON numbers that are all whole. */
        JSON_EXACT,
        JSON_DECIMAL,
        JSON_DOUBLE,
        /** A double that holds a quotient or an average which is numeric in PostgreSQL. */
        QUOTIENT,
        /** A text or a {@code json} value. */
        TEXT,
        /** A floating-point number in any case, such as a quotient of JSON numbers, or not known to be a number. */
        OTHER,
        /** Known to be a floating-point number in PostgreSQL too. */
        FLOAT;

        static Representation of(TopicTable.Field field) {
            return switch (field.type().kind()) {
                case INTEGER -> field.isInferred() ? JSON_EXACT : EXACT;
                case DECIMAL -> field.isInferred() ? JSON_DECIMAL : NUMERIC;
                case DOUBLE -> field.isInferred() ? JSON_DOUBLE : FLOAT;
                case TEXT, JSON -> TEXT;
                default -> OTHER;
            };
        }

        boolean isDecimalInDouble() {
            return this == JSON_DOUBLE || this == QUOTIENT;
        }

        boolean isLeftToDuckDb() {
            return this == TEXT || this == OTHER || this == FLOAT;
        }

        boolean isText() {
            return this == TEXT || this == UNTYPED;
        }

        boolean isNumeric() {
            return this == NUMERIC || this == QUOTIENT;
        }

        Representation and(Representation other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

    private static final String OPERATION = "pg_decimal_operation";
    private static final String REMAINDER = "pg_decimal_remainder";
    private static final String DIV = "pg_decimal_div";
    private static final String CHECKED_DOUBLE = "pg_decimal_checked_double";
    private static final String WHOLE = "pg_decimal_whole";
    private static final String FRACTIONAL = "pg_decimal_fractional";
    private static final String DIGITS = "pg_decimal_digits";
    private static final String WIDENED = "pg_decimal_widened";
    private static final String NEAREST_DOUBLE = "pg_decimal_double";

    private static final Set<String> INTEGER_TYPES = Set.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT");
    private static final Pattern OPERATIONS = Pattern.compile("[-+*%]|mod|round|trunc");
    private static final Pattern BINARY_AGGREGATES =
            Pattern.compile("product|fsum|favg|kahan_sum|sumkahan|wavg|weighted_avg");
    private static final Pattern COMPUTES =
            Pattern.compile(OPERATIONS.pattern() + "|//?|pg_whole|(list_|array_)?(sum|avg|product|aggr|aggregate)");
    private static final Pattern GIVES_INTEGER =
            Pattern.compile("count|count_star|row_number|rank|dense_rank|sign|div|pg_int4");
    private static final Pattern GIVES_TEXT =
            Pattern.compile("(pg_|postgres_)?(json_(member|extract|unquoted|value).*|[lrb]?trim|lower|upper|left|right"
                    + "|substr.*|split_part.*|replace|regexp_(replace|extract)|concat.*|\\|\\|)");
    private static final Pattern TYPED_BY_FIRST = Pattern.compile("abs|floor|ceil|ceiling|nullif|min|max|sum|lag|lead"
            + "|first|last|(first|last|nth|any)_value|arg_(min|max)|(min|max)_by|pg_addend|pg_numeric|pg_whole");
    private static final Pattern TAKES_DOUBLES =
            Pattern.compile("\\^|pow|power|sqrt|cbrt|exp|ln|log|log2|log10|a?(sin|cos|tan)|atan2|radians|degrees");

    private final DuckSession duck;
    private final Map<JsonNode, Representation> known = new IdentityHashMap<>();
    private boolean isBinary;
    private boolean hasUntypedQuotient;
    private boolean hasLostTrack;
    private boolean computesWithUnknown;

    JsonArithmetic(DuckSession duck) {
        this.duck = duck;
    }

    /** Returns a query without the rewrites of this class, and so with the same text for all types of its JSON numbers. */
    public static String withoutRewrites(DuckSession duck, String sql) {
        ObjectNode query = duck.parse(sql);
        for (ObjectNode call : Trees.all(query, node -> Trees.is(node, "FUNCTION"))) {
            String macro = Trees.functionName(call);
            if (DecimalSums.isRewritten(call)) Trees.replace(call, DecimalSums.original(call));
            else if (Set.of(WHOLE, FRACTIONAL, DIGITS, WIDENED, NEAREST_DOUBLE, CHECKED_DOUBLE)
                    .contains(macro)) Trees.replace(call, (ObjectNode) call.at("/children/0"));
            else if (Set.of(OPERATION, REMAINDER, DIV).contains(macro)) {
                String function = Trees.literal(call.at("/children/2")).orElse("");
                replaceCall(
                        call,
                        duck.parseExpression(function.length() == 1 ? "a " + function + " b" : function + "(a, b)"));
            }
        }
        return duck.print(query);
    }

    Representation of(JsonNode node) {
        return known.getOrDefault(node, Representation.OTHER);
    }

    /** For a column reference or a subquery. */
    void set(JsonNode node, Representation representation) {
        known.put(node, representation);
    }

    /** Its operands must have been rewritten before. */
    void rewrite(ObjectNode expression) {
        known.putIfAbsent(expression, infer(expression));
        String function = Trees.functionName(expression);
        isBinary |= BINARY_AGGREGATES.matcher(function).matches()
                && of(expression.at("/children/0")) == Representation.JSON_DOUBLE;
        if (COMPUTES.matcher(function).matches())
            for (JsonNode operand : expression.path("children"))
                computesWithUnknown |= of(operand).isLeftToDuckDb();
        boolean isRemainder = Set.of("%", "mod").contains(function);
        if (of(expression) == Representation.JSON_DECIMAL) alignScales(alternatives(expression));
        if (Trees.is(expression, "CAST")) rewriteCast(expression);
        else if (Set.of("sum", "avg", "mean").contains(function)) rewriteAggregate(expression, function);
        else if (function.matches("//?|div") && expression.path("children").size() == 2)
            rewriteDivision(expression, function.equals("div"));
        else if (function.matches("(percentile|quantile)_cont"))
            interpolateAsDoubles(expression.at("/order_bys/orders/0/expression"));
        // PostgreSQL rounds the half of a floating-point number to the even neighbour.
        else if (function.equals("round")
                && of(expression) == Representation.FLOAT
                && expression.path("children").size() == 1
                && !Trees.any(expression, part -> Trees.functionName(part).equals("random")))
            TreeDialect.call(expression, "pg_round_float");
        else if (TAKES_DOUBLES.matcher(function).matches())
            expression.path("children").forEach(this::toDouble);
        else if ((of(expression).isDecimalInDouble() || (isRemainder && of(expression) == Representation.JSON_DECIMAL))
                && expression.path("children").size() == 2
                && OPERATIONS.matcher(function).matches()) {
            String macro = isRemainder ? REMAINDER : OPERATION;
            replaceCall(
                    expression,
                    duck.parseExpression(macro + "(a, b, '" + function + "', " + duck.inexactCounter() + ")"));
        }
    }

    /** Gives a number a type with digits after the point, since DuckDB casts a text to the type of the number that it is compared with. */
    void allowFraction(JsonNode number) {
        if (of(number) == Representation.EXACT
                || of(number) == Representation.JSON_EXACT
                || of(number) == Representation.NUMERIC) TreeDialect.wrap(duck, (ObjectNode) number, FRACTIONAL);
    }

    /** DuckDB would cut a value between two decimals to their scale. */
    private void interpolateAsDoubles(JsonNode value) {
        if (of(value) == Representation.NUMERIC || of(value) == Representation.JSON_DECIMAL)
            TreeDialect.wrap(duck, (ObjectNode) value, NEAREST_DOUBLE);
    }

    private void rewriteDivision(ObjectNode call, boolean isDiv) {
        // In PostgreSQL these functions turn an integer into a number whose quotient has a fraction.
        for (JsonNode operand : call.path("children"))
            if (of(operand) == Representation.EXACT
                    && Trees.functionName(operand).matches("round|trunc|sign")) set(operand, Representation.NUMERIC);
        Representation operands = of(call.at("/children/0")).and(of(call.at("/children/1")));
        if (operands == Representation.EXACT || operands.isLeftToDuckDb()) hasUntypedQuotient = true;
        else if (isDiv || operands.isNumeric()) {
            String start = isDiv ? DIV + "(a, b, 'div', " : OPERATION + "(a, b, '/', ";
            replaceCall(call, duck.parseExpression(start + duck.inexactCounter() + ")"));
            if (!isDiv) set(call, Representation.QUOTIENT);
            return;
        }
        for (JsonNode operand : call.path("children"))
            if (of(operand) == Representation.JSON_DECIMAL
                    || (of(operand) == Representation.NUMERIC && !operands.isLeftToDuckDb())) {
                TreeDialect.wrap(duck, (ObjectNode) operand, CHECKED_DOUBLE);
                operand.withArrayProperty("children").add(duck.parseExpression(duck.inexactCounter()));
            }
    }

    private void rewriteAggregate(ObjectNode call, String function) {
        Representation addends = of(call.at("/children/0"));
        boolean isAverage = !function.equals("sum");
        boolean isNumeric = addends == Representation.EXACT || addends.isNumeric();
        hasUntypedQuotient |= isAverage && addends.isLeftToDuckDb();
        if (addends.isLeftToDuckDb() || call.path("children").size() != 1) return;
        // The call is copied, which would hide a subquery's tables from the planner, and draw random numbers twice.
        if (Trees.any(
                call, part -> Trees.isQuery(part) || Trees.functionName(part).matches("random|.*uuid.*"))) {
            hasUntypedQuotient |= isAverage && isNumeric;
            isBinary |= addends.isDecimalInDouble() || (addends == Representation.JSON_DECIMAL && isAverage);
            return;
        }
        ObjectNode sum = isAverage ? DecimalSums.rewriteAverage(duck, call, isNumeric) : call;
        if (isAverage && isNumeric) set(call, Representation.QUOTIENT);
        if (addends.isDecimalInDouble()) DecimalSums.rewriteSum(duck, sum);
    }

    /** Notes that JSON numbers go where their type is not followed, as into a row. */
    void loseTrack() {
        hasLostTrack = true;
    }

    /** Whether the query may compute with JSON numbers in binary floating point. */
    boolean mayBeBinary() {
        return isBinary || (hasLostTrack && computesWithUnknown);
    }

    /** Whether a division or an average was left to DuckDB, because the types of its operands are not known here. */
    boolean hasUntypedQuotient() {
        return hasUntypedQuotient;
    }

    /** Keeps the first two arguments without copying them, since the planner knows tables by their identity. */
    private static void replaceCall(ObjectNode call, ObjectNode replacement) {
        for (int i = 0; i < 2; i++)
            replacement
                    .withArrayProperty("children")
                    .set(i, call.path("children").get(i));
        replacement.put("alias", call.path("alias").asText());
        call.removeAll().setAll(replacement);
    }

    private void rewriteCast(ObjectNode cast) {
        ObjectNode value = cast.withObjectProperty("child");
        String type = cast.at("/cast_type/id").asText();
        if (type.equals("DOUBLE")) toDouble(value);
        else if (of(value).isDecimalInDouble() && isExact(type))
            TreeDialect.wrap(duck, value, type.equals("DECIMAL") ? DIGITS : WHOLE);
    }

    /** DuckDB would round all alternatives to the smallest scale that a decimal of 38 digits has among them. */
    private void alignScales(List<JsonNode> alternatives) {
        List<JsonNode> scaled = alternatives.stream()
                .filter(value -> !Trees.any(value, Trees::isQuery)
                        && (!Trees.is(value, "CONSTANT")
                                || value.at("/value/type/id").asText().equals("DECIMAL")))
                .<JsonNode>map(JsonNode::deepCopy)
                .toList();
        for (JsonNode value : alternatives) {
            if (of(value) != Representation.JSON_DECIMAL) continue;
            for (JsonNode other :
                    scaled.stream().filter(each -> !each.equals(value)).toList()) {
                TreeDialect.wrap(duck, (ObjectNode) value, WIDENED);
                value.withArrayProperty("children").add(other.<JsonNode>deepCopy());
            }
        }
    }

    /** The last digit of DuckDB's own conversion depends on the decimal's scale. */
    private void toDouble(JsonNode value) {
        if (of(value) == Representation.JSON_DECIMAL) TreeDialect.wrap(duck, (ObjectNode) value, NEAREST_DOUBLE);
    }

    private Representation infer(JsonNode node) {
        String function = Trees.functionName(node);
        if (isFloat(node)) return Representation.FLOAT;
        if (ImplicitRounding.isDecimal(node.path("cast_type")) || ImplicitRounding.isDecimal(node.at("/value/type")))
            return Representation.NUMERIC;
        if (isExact(node.at("/cast_type/id").asText())
                || isExact(node.at("/value/type/id").asText())
                || GIVES_INTEGER.matcher(function).matches()) return Representation.EXACT;
        if (Trees.literal(node).orElse("").matches("-?\\d{1,38}(\\.\\d{1,38})?")
                || node.at("/value/is_null").asBoolean()) return Representation.UNTYPED;
        if (Trees.isString(node)
                || node.at("/cast_type/id").asText().equals("VARCHAR")
                || GIVES_TEXT.matcher(function).matches()) return Representation.TEXT;
        if (node.path("subquery_type").asText().equals("SCALAR")) return of(node.at("/subquery/node"));
        if (TYPED_BY_FIRST.matcher(function).matches()) return of(node.at("/children/0"));
        List<JsonNode> operands = alternatives(node);
        if (OPERATIONS.matcher(function).matches()) node.path("children").forEach(operands::add);
        return operands.stream().map(this::of).reduce(Representation::and).orElse(Representation.OTHER);
    }

    private boolean isFloat(JsonNode node) {
        String function = Trees.functionName(node);
        if (Set.of("DOUBLE", "FLOAT").contains(node.at("/cast_type/id").asText()) || function.endsWith("ile_cont"))
            return true;
        return of(node.at("/children/0")).and(of(node.at("/children/1"))) == Representation.FLOAT
                && (function.matches("//?|avg")
                        || TAKES_DOUBLES.matcher(function).matches());
    }

    /** Returns the operands of which the expression chooses one. */
    private static List<JsonNode> alternatives(JsonNode node) {
        List<JsonNode> operands = new ArrayList<>();
        if (Trees.is(node, "CASE")) operands.add(node.path("else_expr"));
        node.path("case_checks").forEach(check -> operands.add(check.path("then_expr")));
        if (Set.of("greatest", "least").contains(Trees.functionName(node))
                || Trees.type(node).equals("OPERATOR_COALESCE"))
            node.path("children").forEach(operands::add);
        return operands;
    }

    private static boolean isExact(String type) {
        return INTEGER_TYPES.contains(type) || type.equals("DECIMAL");
    }
}
