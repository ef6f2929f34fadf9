package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.NumericText;
import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import akkord.protocol.engine.topic.FieldType;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import java.math.BigDecimal;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the scale of {@code numeric} values, which belongs to each value in PostgreSQL and to the type in DuckDB. Every expression has the
 * candidates of {@link NumericText}. Where those do not tell the scale of each value, {@link NumericFormulas} computes its text.
 */
final class NumericScales {
    static final Set<String> UNKNOWN = fixed(NumericText.UNKNOWN);
    private static final Set<String> SHORTEST = Set.of(NumericText.SHORTEST);
    private static final int LITERALS_MAX = 64;
    private static final int ROUNDED_DIGITS_MAX = 6;

    private final DuckSession duck;
    private final JsonArithmetic arithmetic;
    private final Origins origins;
    private final OperandTypes types;
    private final Map<JsonNode, Set<String>> candidates = new IdentityHashMap<>();
    private final Map<JsonNode, JsonNode> written = new IdentityHashMap<>();
    private final Map<JsonNode, Supplier<List<JsonNode>>> fields = new IdentityHashMap<>();

    /** The digits that calls of {@code round} and {@code trunc} ask for. */
    private final Map<JsonNode, Integer> roundings = new IdentityHashMap<>();

    NumericScales(DuckSession duck, JsonArithmetic arithmetic, Origins origins, OperandTypes types) {
        this.duck = duck;
        this.arithmetic = arithmetic;
        this.origins = origins;
        this.types = types;
    }

    static Set<String> of(TopicTable.Field field) {
        if (field.type().kind() != FieldType.Kind.DECIMAL) return Set.of();
        return field.declared().filter(column -> column.precision().isEmpty()).isPresent()
                ? SHORTEST
                : fixed(field.type().scale());
    }

    /** Returns the candidates; none for NULL and for a value that is not known to have numbers. */
    Set<String> of(JsonNode value) {
        if (Trees.is(value, "CONSTANT") && !Trees.isString(value)) return ofConstant(value);
        Set<String> found = candidates.getOrDefault(value, Set.of());
        return switch (arithmetic.of(value)) {
            case JSON_EXACT, JSON_DECIMAL, JSON_DOUBLE, REAL, FLOAT -> SHORTEST;
            case EXACT ->
                found.isEmpty() || found.containsAll(UNKNOWN) || found.containsAll(SHORTEST) ? fixed(0) : found;
            case NUMERIC, QUOTIENT -> found.isEmpty() ? ofType(value) : found;
            case UNTYPED -> Trees.isString(value) ? ofConstant(value) : found;
            case TEXT, VARCHAR -> UNKNOWN;
            case OTHER -> found;
        };
    }

    /** Takes DuckDB's scale for a value that has passed through a row, a lambda or a function that PostgreSQL lacks. */
    private Set<String> ofType(JsonNode value) {
        int scale = arithmetic.boundType(value).at("/type_info/scale").asInt();
        return arithmetic.boundType(value).isMissingNode() || scale >= ResultType.BARE_NUMERIC_SCALE
                ? UNKNOWN
                : fixed(scale);
    }

    private static Set<String> ofConstant(JsonNode constant) {
        if (constant.has(TreeDialect.SCALE_NOTE))
            return fixed(constant.path(TreeDialect.SCALE_NOTE).asInt());
        JsonNode value = constant.at("/value/value");
        int scale = constant.at("/value/type/type_info/scale").asInt();
        if (value.isIntegralNumber())
            return Set.of(NumericText.LITERAL + new BigDecimal(value.bigIntegerValue(), scale).toPlainString());
        if (value.isTextual()) return Set.of(NumericText.LITERAL + value.asText());
        return value.isDouble() ? SHORTEST : value.has("upper") ? fixed(scale) : Set.of();
    }

    void set(JsonNode value, Set<String> scales) {
        candidates.put(value, scales);
    }

    static Set<String> union(Set<String> a, Set<String> b) {
        Set<String> both = Sets.union(a, b).immutableCopy();
        return both.size() <= LITERALS_MAX ? both : withoutLiterals(both);
    }

    static Set<String> withoutLiterals(Set<String> scales) {
        return scales.stream()
                .map(each -> each.startsWith(NumericText.LITERAL) ? Integer.toString(NumericText.digits(each)) : each)
                .collect(Collectors.toSet());
    }

    /** Returns the scales of a row's fields, with {@link #UNKNOWN} for a field whose scale varies. */
    static Set<String> ofRow(Stream<Set<String>> fields) {
        return fields.map(NumericScales::withoutLiterals)
                .map(field -> field.size() > 1 ? UNKNOWN : field)
                .reduce(Set.of(), NumericScales::union);
    }

    private static Set<String> fixed(int scale) {
        return Set.of(Integer.toString(Math.max(0, Math.min(NumericText.UNKNOWN, scale))));
    }

    /** Notes the scale of an expression, and then rewrites it. Its operands must have been rewritten before. */
    void follow(ObjectNode node, Consumer<ObjectNode> rewrite) {
        List<JsonNode> operands = Trees.operands(node);
        if (Trees.is(node, "CAST")) followCast(node);
        else if (Trees.is(node, "CONSTANT")) set(node, of(node));
        else if (node.path("subquery_type").asText().equals("SCALAR")) set(node, of(node.at("/subquery/node")));
        String operation = Trees.operation(node);
        if (operation.matches("mode|.*ile_disc")) set(node, of(node.at("/order_bys/orders/0/expression")));
        else if (!operands.isEmpty()) followOperation(node, operation, operands);
        written.put(node, Trees.object().setAll(node));
        rewrite.accept(node);
        if (operation.matches("CASE_EXPR|OPERATOR_COALESCE|greatest|least")
                && arithmetic.of(node) == Representation.NUMERIC) widen(operands);
        // An average or a quotient of floating-point numbers has no scale.
        if (operation.matches("//?|avg") && arithmetic.of(node) == Representation.OTHER) set(node, SHORTEST);
    }

    private void followOperation(ObjectNode node, String operation, List<JsonNode> operands) {
        JsonNode first = operands.get(0);
        switch (operation) {
            case "+", "-", "*", "%", "mod", "abs" -> {
                if (operands.size() == 1) set(node, withoutLiterals(of(first)));
                else combine(node, first, operands.get(1), operation.equals("*"));
            }
            case "/", "//", "avg" -> set(node, UNKNOWN);
            case "floor", "ceil", "ceiling", "sign", "div" -> set(node, fixed(0));
            case "round", "trunc" -> {
                JsonNode digits = node.at("/children/1/value/value");
                if (digits.asInt() <= ROUNDED_DIGITS_MAX
                        && !arithmetic.of(first).isFloat()) roundings.put(node, digits.asInt());
                set(node, operands.size() == 1 || digits.canConvertToInt() ? fixed(digits.asInt()) : UNKNOWN);
            }

            case "nullif", "pg_addend", "pg_numeric" -> set(node, of(first));
            // A sum has the largest scale of its addends.
            case "sum" -> set(node, of(first).contains(NumericText.SHORTEST) ? UNKNOWN : withoutLiterals(of(first)));
            case "min",
                    "first",
                    "last",
                    "any_value",
                    "arg_min",
                    "arg_max",
                    "min_by",
                    "max_by",
                    "max",
                    "first_value",
                    "last_value",
                    "nth_value",
                    "unnest",
                    "array_agg",
                    "ARRAY_EXTRACT",
                    "ARRAY_SLICE" -> set(node, of(first));
            case "lag", "lead" ->
                set(node, union(of(first), union(of(node.path("default_expr")), of(node.at("/children/2")))));
            case "CASE_EXPR",
                    "OPERATOR_COALESCE",
                    "greatest",
                    "least",
                    "list_value",
                    "ARRAY_CONSTRUCTOR",
                    "array_append",
                    "array_prepend",
                    "array_cat",
                    "pg_concatenate" -> set(node, ofAll(operands));
            case "row" ->
                set(
                        node,
                        ofRow(operands.stream()
                                .filter(field -> arithmetic.of(field).mayHaveScale())
                                .map(this::of)));
            case "pg_seconds" -> set(node, fixed(6));
            case "pg_milliseconds" -> set(node, fixed(3));
            case "pg_float8" -> {
                boolean isEpoch =
                        Trees.literal(first.at("/children/0")).orElse("").equalsIgnoreCase("epoch");
                set(
                        node,
                        fixed(
                                isEpoch
                                                && types.of(first.at("/children/1"), NumericScales::isDate)
                                                        .isMissingNode()
                                        ? 6
                                        : 0));
            }
            default -> {}
        }
    }

    private static boolean isDate(JsonNode type) {
        return type.path("id").asText().equals("DATE");
    }

    private Set<String> ofAll(List<JsonNode> values) {
        return values.stream().map(this::of).reduce(Set.of(), NumericScales::union);
    }

    private void followCast(ObjectNode cast) {
        if (!ImplicitRounding.isDecimal(elementType(cast))) return;
        JsonNode value = JsonArithmetic.castValue(cast);
        if (!isBareCast(cast))
            set(cast, fixed(elementType(cast).at("/type_info/scale").asInt()));
        else if (isNumber(value)) set(cast, of(value));
        else if (value.at("/value/is_null").asBoolean()) set(cast, Set.of(NumericText.LITERAL + 0));
        else set(cast, of(value).isEmpty() || arithmetic.of(value).isText() ? UNKNOWN : of(value));
    }

    private static JsonNode elementType(JsonNode cast) {
        return cast.at("/cast_type/type_info").has("child_type")
                ? cast.at("/cast_type/type_info/child_type")
                : cast.path("cast_type");
    }

    /** Whether the expression is a cast to {@code numeric} without a scale, or to an array of it. */
    static boolean isBareCast(JsonNode cast) {
        JsonNode type = elementType(cast).path("type_info");
        return type.path("scale").asInt() == ResultType.BARE_NUMERIC_SCALE
                && type.path("width").asInt() == 38
                && !cast.has(Trees.TYPE_NOTE);
    }

    boolean isNumber(JsonNode value) {
        return !of(value).isEmpty()
                && (arithmetic.of(value).isFloat() || !arithmetic.of(value).isLeftToDuckDb());
    }

    private void combine(JsonNode node, JsonNode left, JsonNode right, boolean isProduct) {
        Set<String> scales = new TreeSet<>();
        for (String a : withoutLiterals(of(left)))
            for (String b : withoutLiterals(of(right)))
                scales.addAll(fixed(
                        isProduct
                                ? NumericText.digits(a) + NumericText.digits(b)
                                : Math.max(NumericText.digits(a), NumericText.digits(b))));
        set(node, scales);
    }

    /** DuckDB would round all alternatives to the smallest scale that a decimal of 38 digits has among them. */
    private void widen(List<JsonNode> alternatives) {
        int largest = alternatives.stream().mapToInt(this::largestScale).max().orElse(0);
        for (JsonNode value : alternatives)
            if (largest <= ResultType.BARE_NUMERIC_SCALE
                    && largestScale(value) < largest
                    && arithmetic.of(value) == Representation.NUMERIC
                    && !Trees.is(value, "CONSTANT"))
                TreeDialect.wrap(duck, (ObjectNode) value, JsonArithmetic.WIDENED, "0." + "0".repeat(largest));
    }

    private int largestScale(JsonNode value) {
        return of(value).stream().mapToInt(NumericText::digits).max().orElse(0);
    }

    /** Returns n if the value comes from {@code round(x, n)}, and otherwise 0. */
    int roundedDigits(JsonNode value) {
        List<Integer> digits = origins.of(List.of(value)).stream()
                .map(origin -> roundings.getOrDefault(origin, 0))
                .distinct()
                .toList();
        return digits.size() == 1 ? digits.get(0) : 0;
    }

    /** Returns an expression as it was before the rewrite in {@link #follow}. */
    JsonNode asWritten(JsonNode value) {
        return written.getOrDefault(value, value);
    }

    /** Notes the row of a table. @param references gives a reference to each column */
    void addRow(JsonNode row, Supplier<List<JsonNode>> references) {
        fields.put(row, Suppliers.memoize(references::get));
    }

    /** Returns references to the columns of a table's row; none for another value. */
    List<JsonNode> fieldsOf(JsonNode row) {
        return fields.getOrDefault(row, List::of).get();
    }

    /** Whether each value fits only one candidate. */
    boolean isCertain(JsonNode value) {
        Set<String> all = of(value);
        if (all.isEmpty()) return arithmetic.of(value) == Representation.UNTYPED;
        return isFixed(value)
                || all.equals(SHORTEST)
                || all.size()
                        == all.stream()
                                .filter(each -> each.startsWith(NumericText.LITERAL))
                                .map(each -> new BigDecimal(each.substring(1)).stripTrailingZeros())
                                .distinct()
                                .count();
    }

    /** Whether all values have one known scale. */
    boolean isFixed(JsonNode value) {
        Set<String> scales = withoutLiterals(of(value));
        return scales.size() == 1 && !scales.equals(UNKNOWN) && !scales.equals(SHORTEST);
    }

    /** Returns the candidates as a quoted text. */
    String candidatesOf(JsonNode value) {
        return Lexer.quoteString(
                String.join(",", new TreeSet<>(isFixed(value) ? withoutLiterals(of(value)) : of(value))));
    }
}
