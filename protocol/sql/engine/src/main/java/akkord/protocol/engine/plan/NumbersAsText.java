package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.JsonbDialect;
import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.NumericText;
import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Gives a {@code numeric} value its trailing zeros where it becomes a text or JSON. @param isJsonNumber such values have trailing zeros only from {@code round} */
record NumbersAsText(
        DuckSession duck,
        JsonArithmetic arithmetic,
        NumericScales scales,
        Origins origins,
        OperandTypes types,
        Predicate<JsonNode> isJsonNumber) {
    /** These write their first argument, with the elements and fields in it. */
    static final Pattern WRITES =
            Pattern.compile("pg_(text|output|to_json)|quote_(literal|nullable)|postgres_array_to_string_2");

    private static final Pattern CONCATENATES = Pattern.compile("\\|\\||pg_concatenate|concat(_ws)?");
    private static final Pattern MAKES_ARRAY = Pattern.compile("list_value|ARRAY_CONSTRUCTOR|array_agg");

    /** Its operands must have been rewritten before. */
    void rewrite(JsonNode expression) {
        String function = Trees.functionName(expression);
        if (WRITES.matcher(function).matches())
            write(expression.at("/children/0"), function.equals(JsonbDialect.TO_JSON));
        else if (expression.at("/cast_type/type_info/child_type/id").asText().equals("VARCHAR"))
            write(expression.path("child"), false);
        else if (expression.at("/cast_type/id").asText().equals("VARCHAR")) writeScalar(expression.path("child"));
        else if (CONCATENATES.matcher(function).matches())
            expression.path("children").forEach(this::writeScalar);
    }

    private void writeScalar(JsonNode value) {
        if (isNumeric(value)) writeNumber(value, false);
        else if (isRounded(value)) writeRounded(value);
        else if (arithmetic.of(value).isFloat()) TreeDialect.wrap(duck, (ObjectNode) value, TreeDialect.TEXT);
    }

    private void write(JsonNode value, boolean asJson) {
        if (isNumeric(value)) writeNumber(value, asJson);
        else if (!asJson && isRounded(value)) writeRounded(value);
        else if (Trees.functionName(value).equals("row") && !origins.isGrouped(value))
            value.path("children").forEach(field -> write(field, asJson));
        else if (isArray(value)) {
            List<JsonNode> elements = elements(value);
            if (elements.stream().anyMatch(this::isNumeric)
                    && elements.stream()
                            .noneMatch(element -> arithmetic.of(element).isLeftToDuckDb()))
                elements.forEach(element -> writeNumber(element, asJson));
            else if (elements.size() == 1) write(elements.get(0), asJson);
            else writeComputed(value, asJson);
        } else if (arithmetic.of(value) == Representation.OTHER) writeComputed(value, asJson);
    }

    private boolean isRounded(JsonNode value) {
        return !arithmetic.of(value).isText() && scales.roundedDigits(value) > 0;
    }

    private void writeRounded(JsonNode value) {
        TreeDialect.wrap(duck, (ObjectNode) value, "pg_numeric_text", Integer.toString(scales.roundedDigits(value)));
        arithmetic.set(value, Representation.TEXT);
    }

    private boolean isNumeric(JsonNode value) {
        if (isJsonNumber.test(value)) return false;
        arithmetic.findType(value);
        // round(5, 2) is 5.00.
        return arithmetic.of(value).isNumeric()
                || (arithmetic.of(value) == Representation.EXACT
                        && scales.of(value).stream().anyMatch(scale -> scale.matches("[1-9]\\d*")));
    }

    /** Whether the value makes an array, whose elements may be replaced. */
    private boolean isArray(JsonNode value) {
        return MAKES_ARRAY.matcher(Trees.operation(value)).matches()
                && !value.path("distinct").asBoolean()
                && !origins.isGrouped(value);
    }

    private List<JsonNode> elements(JsonNode value) {
        return isArray(value)
                ? Trees.operands(value).stream()
                        .flatMap(element -> elements(element).stream())
                        .toList()
                : List.of(value);
    }

    private void writeNumber(JsonNode value, boolean asJson) {
        ObjectNode number = (ObjectNode) value;
        // The digits of a quotient are known only in its text, so the operations around it take texts too.
        boolean takesTexts = !asJson
                && !origins.isGrouped(value)
                && !scales.isFixed(value)
                && Trees.any(value, JsonArithmetic::isQuotient);
        String operator = JsonArithmetic.exactOperator(value);
        if (JsonArithmetic.isQuotient(value)
                && !origins.isGrouped(value)
                && (!asJson || (scales.isFixed(value.at("/children/0")) && scales.isFixed(value.at("/children/1"))))) {
            List<JsonNode> operands = Trees.operands(value).subList(0, 2);
            operands.forEach(operand -> writeNumber(operand, false));
            TreeDialect.call(number, "akkord_quotient");
            number.putArray("children").addAll(operands);
            if (asJson) TreeDialect.wrap(duck, number, JsonbDialect.VALUE);
        } else if (takesTexts && !operator.isEmpty()) {
            Trees.operands(value).subList(0, 2).forEach(operand -> writeNumber(operand, false));
            JsonArithmetic.replaceCall(number, duck.parseExpression("pg_numeric_operation(a, b, '" + operator + "')"));
        } else if (takesTexts && Trees.operation(value).matches("CASE_EXPR|OPERATOR_COALESCE")) {
            Trees.operands(value).forEach(operand -> writeNumber(operand, false));
        } else {
            ObjectNode scale = scales.argumentFor(value);
            TreeDialect.wrap(duck, number, asJson ? "pg_numeric_json" : "pg_numeric_text");
            number.withArrayProperty("children").add(scale);
        }
        arithmetic.set(value, Representation.TEXT);
    }

    /** Handles an array or a row that was made elsewhere. A row is written with the scales of its type. */
    private void writeComputed(JsonNode value, boolean asJson) {
        if (scales.of(value).isEmpty()) return;
        JsonNode type = types.of(value, NumbersAsText::isNested);
        if (ImplicitRounding.isDecimal(type.at("/type_info/child_type"))) {
            TreeDialect.wrap(
                    duck,
                    (ObjectNode) value,
                    asJson ? "pg_numeric_jsons" : "pg_numeric_texts",
                    scales.candidatesOf(value));
            return;
        }
        Set<String> held = new HashSet<>(Set.of(NumericText.SHORTEST));
        for (JsonNode part : Trees.all(type, node -> node.has("id"))) {
            int scale = part.at("/type_info/scale").asInt();
            boolean isTrimmed = scale > 0
                    && scale % ResultType.BARE_NUMERIC_SCALE == 0
                    && part.at("/type_info/width").asInt() == 38;
            if (!isTrimmed && part.path("id").asText().matches("DECIMAL|DOUBLE|.*INT(EGER)?"))
                held.add(Integer.toString(scale));
        }
        if (!asJson
                && Trees.any(type, part -> part.path("id").asText().matches("DECIMAL|DOUBLE"))
                && !held.containsAll(NumericScales.withoutLiterals(scales.of(value))))
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "the trailing zeros of a numeric value in this row or array are not known; cast the value to a type such as numeric(20, 2) or float8");
    }

    private static boolean isNested(JsonNode type) {
        return type.path("type_info").has("child_type")
                || type.path("type_info").has("child_types");
    }
}
