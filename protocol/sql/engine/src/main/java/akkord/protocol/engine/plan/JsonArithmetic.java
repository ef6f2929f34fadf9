package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.sql.DeclaredColumn;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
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
        /** A double that holds a quotient, an average, a part of a time or a very large or small literal, which are numeric in PostgreSQL. */
        QUOTIENT,
        REAL,
        /** A text or a {@code json} value. */
        TEXT,
        VARCHAR,
        /** A floating-point number in any case, such as a quotient of JSON numbers, or not known to be a number. */
        OTHER,
        /** Known to be a floating-point number in PostgreSQL too. */
        FLOAT;

        static Representation of(TopicTable.Field field) {
            return switch (field.type().kind()) {
                case INTEGER -> field.isInferred() ? JSON_EXACT : EXACT;
                case DECIMAL -> field.isInferred() ? JSON_DECIMAL : NUMERIC;
                case DOUBLE -> field.isInferred() ? JSON_DOUBLE : FLOAT;
                case TEXT, JSON ->
                    field.declared().filter(DeclaredColumn::isVarchar).isPresent() ? VARCHAR : TEXT;
                default -> OTHER;
            };
        }

        boolean isDecimalInDouble() {
            return this == JSON_DOUBLE || this == QUOTIENT;
        }

        boolean isLeftToDuckDb() {
            return compareTo(REAL) >= 0;
        }

        boolean isFloat() {
            return this == REAL || this == FLOAT;
        }

        /** Whether the value may be or have a {@code numeric} value. */
        boolean mayHaveScale() {
            return isNumeric() || this == OTHER;
        }

        boolean isText() {
            return this == TEXT || this == UNTYPED || this == VARCHAR;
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
    static final String WIDENED = "pg_decimal_widened";
    static final String NEAREST_DOUBLE = "pg_decimal_double";

    private static final Set<String> INTEGER_TYPES = Set.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT");
    private static final Pattern OPERATIONS = Pattern.compile("[-+*%]|mod|round|trunc");
    private static final Pattern BINARY_AGGREGATES =
            Pattern.compile("product|fsum|favg|kahan_sum|sumkahan|wavg|weighted_avg");
    private static final Pattern COMPUTES =
            Pattern.compile(OPERATIONS.pattern() + "|//?|pg_whole|(list_|array_)?(sum|avg|product|aggr|aggregate)");
    private static final Pattern GIVES_INTEGER =
            Pattern.compile("count|count_star|row_number|rank|dense_rank|sign|div|pg_int4|pg_integer_addend");
    private static final Pattern GIVES_TEXT =
            Pattern.compile("(pg_|postgres_)?(json_(member|extract|unquoted|value).*|[lrb]?trim|lower|upper|left|right"
                    + "|substr.*|split_part.*|replace|regexp_(replace|extract)|concat.*|\\|\\|)");
    private static final Pattern TYPED_BY_FIRST = Pattern.compile(
            "abs|floor|ceil|ceiling|nullif|min|max|sum|lag|lead"
                    + "|first|last|(first|last|nth|any)_value|arg_(min|max)|(min|max)_by|pg_addend|pg_numeric|pg_whole|pg_finite");
    private static final Pattern TAKES_DOUBLES =
            Pattern.compile("\\^|pow|power|sqrt|cbrt|exp|ln|log|log2|log10|a?(sin|cos|tan)|atan2|radians|degrees");

    /** In PostgreSQL these are numeric for numeric arguments, and the statistics also for integers. */
    private static final Pattern KEEPS_NUMERIC = Pattern.compile("\\^|pow|power|sqrt|exp|ln|log|log10");

    private static final Pattern STATISTICS = Pattern.compile("stddev(_pop|_samp)?|variance|var_(pop|samp)");
    private static final Pattern NEEDS_TYPES = Pattern.compile(
            OPERATIONS + "|" + KEEPS_NUMERIC + "|" + STATISTICS
                    + "|//?|div|avg|sum|abs|floor|ceil|ceiling|COMPARE_.*|nullif|CASE_EXPR|OPERATOR_COALESCE|greatest|least|list_value|ARRAY_CONSTRUCTOR");

    private final DuckSession duck;
    private final OperandTypes types;
    private final TimeArithmetic times;
    private final WideProducts products;
    private final Intervals intervals;
    private final Map<JsonNode, JsonNode> boundTypes = new IdentityHashMap<>();
    private final Map<JsonNode, Representation> known = new IdentityHashMap<>();
    private boolean isBinary;
    private boolean approximates;
    private boolean needsTypes;
    private boolean hasUntypedQuotient;
    private boolean hasLostTrack;
    private boolean computesWithUnknown;

    JsonArithmetic(DuckSession duck, OperandTypes types, Origins origins, ExpressionTypes inferred) {
        times = new TimeArithmetic(duck, origins);
        products = new WideProducts(origins);
        intervals = new Intervals(duck, inferred, types, value -> of(value) == Representation.OTHER);
        this.types = types;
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

    /** Gets the types that an expression's rewrites depend on. The type of a JSON number must not matter. */
    void findOperandTypes(JsonNode expression, Set<JsonNode> jsonNumbers) {
        String operation = Trees.operation(expression);
        boolean isCastToDecimal = ImplicitRounding.isDecimal(expression.path("cast_type"));
        if (!isCastToDecimal && !NEEDS_TYPES.matcher(operation).matches()) return;
        for (JsonNode operand : isCastToDecimal ? List.of(castValue(expression)) : Trees.operands(expression)) {
            if (jsonNumbers.contains(operand)) continue;
            // A sum of bigints is a decimal.
            if (of(operand) == Representation.EXACT
                    && operation.matches("//?")
                    && !types.of(operand, ImplicitRounding::isDecimal).isMissingNode()) {
                boundTypes.put(operand, types.of(operand, ImplicitRounding::isDecimal));
                set(operand, Representation.NUMERIC);
            }
            findType(operand);
        }
    }

    void findType(JsonNode value) {
        if (of(value) != Representation.OTHER) return;
        JsonNode type = types.of(
                value,
                each -> isExact(Trees.typeName(each)) || Trees.typeName(each).equals("FLOAT"));
        if (type.isMissingNode()) return;
        boundTypes.put(value, type);
        set(
                value,
                switch (Trees.typeName(type)) {
                    case "DECIMAL" -> Representation.NUMERIC;
                    case "FLOAT" -> Representation.REAL;
                    default -> Representation.EXACT;
                });
    }

    /** Returns the type that DuckDB has named for a value, or a missing node. */
    JsonNode boundType(JsonNode value) {
        return boundTypes.getOrDefault(value, MissingNode.getInstance());
    }

    /** Whether the query has a {@code numeric} or {@code real} value, beside which the types of other operands matter. */
    boolean needsTypes() {
        return needsTypes;
    }

    /** Returns the operand of a cast as it was written. */
    static JsonNode castValue(JsonNode cast) {
        JsonNode value = cast.path("child");
        return Trees.functionName(value).equals("pg_count_rounded") ? value.at("/children/0") : value;
    }

    /** Whether the expression computes with decimals, and gives the nearest double. */
    static boolean isDecimalOperation(JsonNode value) {
        return Trees.functionName(value).equals(OPERATION);
    }

    /** Whether the expression is a rewritten division or average of {@code numeric} values. */
    static boolean isQuotient(JsonNode value) {
        return Trees.functionName(value).equals(TimeArithmetic.QUOTIENT)
                || (Trees.functionName(value).equals(OPERATION)
                        && Trees.literal(value.at("/children/2")).orElse("").equals("/"));
    }

    /** Its operands must have been rewritten before. */
    void rewrite(ObjectNode expression) {
        known.putIfAbsent(expression, infer(expression));
        if (intervals.rewrite(expression)) {
            set(expression, Representation.OTHER);
            return;
        }
        if (products.add(
                expression, value -> of(value) == Representation.NUMERIC || of(value) == Representation.JSON_DECIMAL))
            holdAsDouble(expression);
        String function = Trees.functionName(expression);
        isBinary |= BINARY_AGGREGATES.matcher(function).matches()
                && of(expression.at("/children/0")) == Representation.JSON_DOUBLE;
        if (COMPUTES.matcher(function).matches())
            for (JsonNode operand : expression.path("children"))
                computesWithUnknown |= of(operand).isLeftToDuckDb();
        approximates |= isNumericFunction(expression) && !function.matches("\\^|pow|power");
        boolean isRemainder = Set.of("%", "mod").contains(function);
        if (of(expression) == Representation.JSON_DECIMAL) alignScales(alternatives(expression));
        List<JsonNode> operands = Trees.operands(expression);
        // DuckDB does not convert a long decimal to the nearest double.
        if (NEEDS_TYPES.matcher(Trees.operation(expression)).matches()
                && operands.stream()
                        .map(this::of)
                        .anyMatch(type ->
                                type == Representation.FLOAT || (type.isDecimalInDouble() && function.isEmpty())))
            operands.stream().filter(this::isDecimalLiteral).forEach(this::toDouble);
        boolean hasKnownOperands = TimeArithmetic.isExtract(expression)
                || operands.stream().map(this::of).noneMatch(Representation::isLeftToDuckDb);
        if (hasKnownOperands && times.rewrite(expression)) {
            set(expression, Representation.QUOTIENT);
            if (function.equals("avg")) set(expression.at("/children/1"), Representation.EXACT);
        } else if (Trees.is(expression, "CAST")) rewriteCast(expression);
        else if (function.equals("sum") && of(expression) == Representation.REAL) {
            TreeDialect.wrap(duck, expression, "pg_float4");
            Trees.addNotice(
                    expression,
                    "a sum of real values is rounded once, at its end, and PostgreSQL rounds after each addition; cast them to float8 to accept the rounding");
        } else if (Set.of("sum", "avg", "mean").contains(function)) rewriteAggregate(expression, function);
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
        else if (function.matches("\\^|pow|power") && of(expression) == Representation.QUOTIENT && operands.size() == 2)
            replaceCall(expression, duck.parseExpression(OPERATION + "(a, b, 'power', " + duck.inexactCounter() + ")"));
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
        needsTypes |= STATISTICS.matcher(function).matches()
                || of(expression).isNumeric()
                || of(expression) == Representation.REAL
                || Trees.typeName(expression.at("/cast_type/type_info/child_type"))
                        .matches("DECIMAL|FLOAT");
    }

    private void holdAsDouble(JsonNode product) {
        switch (of(product)) {
            case NUMERIC -> set(product, Representation.QUOTIENT);
            case JSON_EXACT, JSON_DECIMAL -> set(product, Representation.JSON_DOUBLE);
            // DuckDB must be able to bind the product before it can name the types of the factors.
            case OTHER ->
                Trees.operands(product).stream()
                        .filter(factor -> of(factor) == Representation.NUMERIC)
                        .forEach(factor -> TreeDialect.wrap(duck, (ObjectNode) factor, NEAREST_DOUBLE));
            default -> {}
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
                    && Trees.functionName(operand).matches("round|trunc|sign|div|" + DIV))
                set(operand, Representation.NUMERIC);
        Representation operands = of(call.at("/children/0")).and(of(call.at("/children/1")));
        if (operands == Representation.EXACT || operands.isLeftToDuckDb()) hasUntypedQuotient = true;
        else if (isDiv || operands.isNumeric()) {
            String start = isDiv ? DIV + "(a, b, 'div', " : OPERATION + "(a, b, '/', ";
            replaceCall(
                    call,
                    duck.parseExpression(start
                            + (times.isFromTime(call) ? TimeArithmetic.NO_COUNTER : duck.inexactCounter()) + ")"));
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
                call,
                part -> (Trees.isQuery(part) && (!isNumeric || addends.isDecimalInDouble()))
                        || Trees.functionName(part).matches("random|.*uuid.*"))) {
            if (isAverage && isNumeric) set(call, Representation.QUOTIENT);
            isBinary |= addends.isDecimalInDouble() || (addends == Representation.JSON_DECIMAL && isAverage);
            return;
        }
        ObjectNode sum = isAverage ? DecimalSums.rewriteAverage(duck, call, isNumeric) : call;
        if (isAverage && isNumeric) set(call, Representation.QUOTIENT);
        if (isAverage) set(call.at("/children/1"), Representation.EXACT);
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

    /** Whether the query has a function that is {@code numeric} in PostgreSQL, and floating point here. */
    boolean approximates() {
        return approximates;
    }

    /** Whether a division or an average was left to DuckDB, because the types of its operands are not known here. */
    boolean hasUntypedQuotient() {
        return hasUntypedQuotient;
    }

    /** Keeps the first two arguments without copying them, since the planner knows tables by their identity. */
    static void replaceCall(ObjectNode call, ObjectNode replacement) {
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
        else if (type.equals("FLOAT")
                && (of(value) == Representation.NUMERIC || of(value) == Representation.JSON_DECIMAL))
            TreeDialect.wrap(duck, value, DIGITS);
        // PostgreSQL keeps only the digits that a floating-point type always holds.
        else if (type.equals("DECIMAL") && of(castValue(cast)).isFloat())
            TreeDialect.wrap(
                    duck,
                    (ObjectNode) castValue(cast),
                    "pg_significant_digits",
                    of(castValue(cast)) == Representation.REAL ? "'%.6g'" : "'%.15g'");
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
        if (of(value) == Representation.JSON_DECIMAL || isDecimalLiteral(value))
            TreeDialect.wrap(duck, (ObjectNode) value, NEAREST_DOUBLE);
    }

    private boolean isDecimalLiteral(JsonNode value) {
        return of(value) == Representation.NUMERIC
                && !Trees.any(
                        value,
                        part -> part.has("class") && !Trees.operation(part).matches("VALUE_CONSTANT|OPERATOR_CAST|-"));
    }

    private Representation infer(JsonNode node) {
        String function = Trees.functionName(node);
        if (node.at("/cast_type/id").asText().equals("FLOAT")
                || (function.matches("//?")
                        && of(node.at("/children/0")).and(of(node.at("/children/1"))) == Representation.REAL))
            return Representation.REAL;
        if (isFloat(node)) return Representation.FLOAT;
        if (function.matches("round|trunc")
                && of(node.at("/children/0")) == Representation.EXACT
                && node.at("/children/1").isObject()
                && !Trees.is(node.at("/children/1"), "CONSTANT")) return Representation.NUMERIC;
        if (node.at("/value/type/id").asText().equals("DOUBLE")
                || isNumericFunction(node)
                || TimeArithmetic.isExtract(node)) return Representation.QUOTIENT;
        if (node.path(Trees.TYPE_NOTE).asText().equals("varchar")
                && !node.at("/cast_type/type_info").has("child_type")) return Representation.VARCHAR;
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
        // Among texts, the first that is no literal decides.
        if (operands.stream()
                        .filter(each -> !Trees.is(each, "CONSTANT"))
                        .limit(1)
                        .anyMatch(each -> of(each) == Representation.TEXT)
                && operands.stream().allMatch(each -> of(each).isText())) return Representation.TEXT;
        if (OPERATIONS.matcher(function).matches()) node.path("children").forEach(operands::add);
        return operands.stream().map(this::of).reduce(Representation::and).orElse(Representation.OTHER);
    }

    private boolean isNumericFunction(JsonNode call) {
        boolean isStatistic = STATISTICS.matcher(Trees.functionName(call)).matches();
        if (!isStatistic && !KEEPS_NUMERIC.matcher(Trees.functionName(call)).matches()) return false;
        Representation common =
                Trees.operands(call).stream().map(this::of).reduce(Representation.UNTYPED, Representation::and);
        return common.isNumeric() || (isStatistic && common == Representation.EXACT);
    }

    private boolean isFloat(JsonNode node) {
        String function = Trees.functionName(node);
        if (node.at("/cast_type/id").asText().equals("DOUBLE") || function.endsWith("ile_cont")) return true;
        return (of(node.at("/children/0")).isFloat()
                        || of(node.at("/children/1")).isFloat())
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
