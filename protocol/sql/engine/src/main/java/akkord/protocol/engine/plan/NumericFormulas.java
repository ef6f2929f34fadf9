package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the expression that computes PostgreSQL's text of a {@code numeric} value, by repeating the value's operations on the texts of its
 * operands. Such a text has the type {@code json}, so that it stays a number in a row or an array that becomes JSON.
 *
 * @param asJson whether a value with unknown trailing zeros is written without them, and is not refused
 */
record NumericFormulas(
        DuckSession duck,
        JsonArithmetic arithmetic,
        NumericScales scales,
        HiddenColumns hidden,
        Predicate<JsonNode> isJsonNumber,
        boolean asJson) {
    /** Marks an expression that refuses a value with unknown trailing zeros. */
    static final String UNCERTAIN_NOTE = Trees.NOTE + "uncertain";

    private static final Pattern CHOOSES_FIRST =
            Pattern.compile("first|last|(first|last|nth|any)_value|arg_(min|max)|(min|max)_by|array_agg|list");
    private static final Pattern CHOOSES_ANY =
            Pattern.compile("CASE_EXPR|OPERATOR_COALESCE|list_value|ARRAY_CONSTRUCTOR|array_(append|prepend|cat)");

    private record Texts(NumericFormulas formulas, boolean isNumber) implements HiddenColumns.Texts {
        @Override
        public Optional<ObjectNode> of(JsonNode value) {
            return isNumber ? Optional.of(formulas.ofNumber(value)) : formulas.ofAny(value);
        }
    }

    /** Whether the value is a number whose text may differ from that of its type. */
    boolean hasScale(JsonNode value) {
        if (isJsonNumber.test(value))
            return isRounded(value) || (asJson && arithmetic.of(value) == Representation.JSON_DECIMAL);
        arithmetic.findType(value);
        // round(5, 2) is 5.00.
        return arithmetic.of(value).isNumeric()
                || isRounded(value)
                || (arithmetic.of(value) == Representation.EXACT
                        && scales.of(value).stream().anyMatch(scale -> scale.matches("[1-9]\\d*")));
    }

    private boolean isRounded(JsonNode value) {
        return !arithmetic.of(value).isText() && scales.roundedDigits(value) > 0;
    }

    ObjectNode ofNumber(JsonNode value) {
        if (isRounded(value)) return withScale(value, Integer.toString(scales.roundedDigits(value)));
        boolean isCertain = scales.isCertain(value);
        // A double may have lost digits that the texts of its operands still have.
        boolean mayBeRounded = JsonArithmetic.isDecimalOperation(value) && !isJsonNumber.test(value);
        return (isCertain && !mayBeRounded ? Optional.<ObjectNode>empty() : formula(value, true)).orElseGet(() -> {
            ObjectNode text = withScale(value, scales.candidatesOf(value));
            if (!isCertain) markUncertain(text);
            return text;
        });
    }

    void markUncertain(ObjectNode text) {
        if (asJson)
            Trees.addNotice(
                    text,
                    "a numeric value in JSON may have other trailing zeros than in PostgreSQL; give it a scale, as in round(value, 2)");
        else text.put(UNCERTAIN_NOTE, true);
    }

    /** Also takes a row or an array, and replaces the numbers in it. Returns empty if the value is not known to have such numbers. */
    Optional<ObjectNode> ofAny(JsonNode value) {
        if (hasScale(value)) return Optional.of(ofNumber(value));
        return arithmetic.of(value) == Representation.OTHER ? formula(value, false) : Optional.empty();
    }

    private ObjectNode withScale(JsonNode value, String candidates) {
        return duck.call(asJson ? "pg_numeric_json" : "pg_numeric_number", value, duck.parseExpression(candidates));
    }

    private Optional<ObjectNode> formula(JsonNode value, boolean isNumber) {
        JsonNode call = scales.asWritten(value);
        return (isNumber ? computed(value, call) : Optional.<ObjectNode>empty())
                .or(() -> passedOn(value, call, isNumber))
                .map(text -> hidden.afterGrouping(value, text));
    }

    /** Handles the operations that only numbers have. @param call the value before {@link JsonArithmetic} has rewritten it */
    private Optional<ObjectNode> computed(JsonNode value, JsonNode call) {
        if (NumericScales.isBareCast(call)) {
            JsonNode operand = JsonArithmetic.castValue(call);
            return Optional.of(
                    scales.isNumber(operand)
                            ? ofNumber(operand)
                            : duck.call("pg_unless_null", value, duck.call("pg_written_number", operand)));
        }
        String operation = Trees.operation(call);
        if (operation.matches("mode|.*ile_disc") && call.at("/order_bys/orders").size() == 1)
            return Optional.of(lookUp("pg_text_among", value, call, call.at("/order_bys/orders/0/expression")));
        List<JsonNode> operands = Trees.operands(call);
        if (operands.isEmpty()) return Optional.empty();
        JsonNode first = operands.get(0);
        JsonNode last = operands.get(operands.size() - 1);
        return Optional.ofNullable(
                switch (operation) {
                    case "+", "-", "*", "/", "//", "%", "mod", "abs" ->
                        compute(
                                operands.size() == 1 ? duck.parseExpression("'0'") : ofNumber(first),
                                operation,
                                ofNumber(last));
                    case "round", "trunc" ->
                        operands.size() == 2 && !scales.isFixed(value)
                                ? duck.call("pg_numeric_digits", value, last)
                                : null;
                    case "nullif" -> duck.call("pg_unless_null", value, ofNumber(first));
                    case "greatest", "least" ->
                        duck.call(
                                "pg_text_among",
                                value,
                                duck.call("list_value", operands.toArray(JsonNode[]::new)),
                                duck.call(
                                        "list_value",
                                        operands.stream().map(this::ofNumber).toArray(JsonNode[]::new)));
                    case "min", "max" ->
                        duck.call(
                                "pg_numeric_of_key",
                                aggregate(call, operation, duck.call("pg_numeric_key", ofNumber(first))));
                    case "sum" -> sum(call, first);
                    case "avg" ->
                        compute(
                                JsonArithmetic.isQuotient(value) && scales.isFixed(first)
                                        ? withScale(value.at("/children/0"), scales.candidatesOf(first))
                                        : sum(call, first),
                                "/",
                                aggregate(call, "count", first));
                    default -> null;
                });
    }

    private ObjectNode compute(JsonNode left, String operator, JsonNode right) {
        return duck.call("pg_numeric_operation", left, right, duck.parseExpression("'" + operator + " '"));
    }

    /** A sum has the largest scale of its addends. */
    private ObjectNode sum(JsonNode call, JsonNode addend) {
        ObjectNode text = ofNumber(addend);
        return duck.call(
                "pg_numeric_sum",
                aggregate(call, "sum", duck.call("pg_numeric_addend", text)),
                aggregate(call, "max", duck.call("pg_scale", text)).put("distinct", false));
    }

    /** Finds the result of an aggregate among its inputs. */
    private ObjectNode lookUp(String macro, JsonNode result, JsonNode call, JsonNode input) {
        return duck.call(
                macro,
                result,
                aggregate(call, "list", input).put("distinct", false),
                aggregate(call, "list", ofNumber(input)).put("distinct", false));
    }

    /** Returns another aggregate with the call's DISTINCT, FILTER and OVER. */
    static ObjectNode aggregate(JsonNode call, String function, JsonNode argument) {
        ObjectNode other = ((ObjectNode) Trees.copy(call)).put("alias", "").put("function_name", function);
        other.remove("qualified_name");
        if (other.hasNonNull("order_bys")) other.withObjectProperty("order_bys").putArray("orders");
        other.putArray("children").add(Trees.copy(argument));
        return other;
    }

    /** Handles the operations that choose, collect or pass on values of any type. */
    private Optional<ObjectNode> passedOn(JsonNode value, JsonNode call, boolean isNumber) {
        String operation = Trees.operation(call);
        List<JsonNode> operands = Trees.operands(call);
        if (!scales.fieldsOf(value).isEmpty()) return tableRow(value);
        if (call.path("subquery_type").asText().equals("SCALAR"))
            return hidden.ofSubquery(value, call, new Texts(this, isNumber));
        if (NumericScales.isBareCast(call)) {
            JsonNode array = JsonArithmetic.castValue(call);
            return Trees.functionName(array).contains("_to_array")
                    ? Optional.of(duck.call("pg_unless_null", value, duck.call("pg_written_numbers", array)))
                    : ofAny(array);
        }
        if (operands.isEmpty()) return hidden.ofReference(value, new Texts(this, isNumber));
        JsonNode first = operands.get(0);
        if (operation.equals("row")) return fieldTexts(operands).map(texts -> replaced(call, texts));
        if (call.path("distinct").asBoolean())
            return operation.equals("array_agg") && hasScale(first)
                    ? Optional.of(lookUp("pg_texts_among", value, call, first))
                    : Optional.empty();
        if (operation.matches("unnest|ARRAY_EXTRACT|ARRAY_SLICE")) return withTexts(call, List.of(first), false);
        if (operation.matches("pg_addend|pg_numeric")) return new Texts(this, isNumber).of(first);
        if (operation.matches("lag|lead"))
            return withTexts(
                    call,
                    Stream.of(first, call.path("default_expr"), call.at("/children/2"))
                            .filter(JsonNode::isObject)
                            .toList(),
                    isNumber);
        if (CHOOSES_FIRST.matcher(operation).matches()) return withTexts(call, List.of(first), isNumber);
        return CHOOSES_ANY.matcher(operation).matches() ? withTexts(call, operands, isNumber) : Optional.empty();
    }

    /** Returns the call with texts in place of some operands, which have a common type or are arrays of it. */
    private Optional<ObjectNode> withTexts(JsonNode call, List<JsonNode> operands, boolean areNumbers) {
        Map<JsonNode, ObjectNode> texts = new IdentityHashMap<>();
        List<JsonNode> plain = new ArrayList<>();
        for (JsonNode operand : operands) {
            Optional<ObjectNode> text = new Texts(this, areNumbers).of(operand);
            if (text.isPresent()) texts.put(operand, text.get());
            else if (!isNullOrEmpty(operand)) plain.add(operand);
        }
        if (texts.isEmpty()
                || plain.stream().anyMatch(operand -> arithmetic.of(operand).isLeftToDuckDb())) return Optional.empty();
        plain.forEach(number -> texts.put(number, ofNumber(number)));
        return Optional.of(replaced(call, texts));
    }

    private static boolean isNullOrEmpty(JsonNode value) {
        return value.at("/value/is_null").asBoolean()
                || (Trees.functionName(value).equals("list_value")
                        && value.path("children").isEmpty());
    }

    private Optional<ObjectNode> tableRow(JsonNode row) {
        List<JsonNode> fields = scales.fieldsOf(row);
        return fieldTexts(fields).map(texts -> {
            ObjectNode update = duck.call("struct_update", row);
            for (JsonNode field : fields) {
                ObjectNode text = texts.get(field);
                if (text != null)
                    update.withArrayProperty("children")
                            .add(text.put("alias", Trees.columnPath(field).get(1)));
            }
            return duck.call("pg_unless_null", row, update);
        });
    }

    /** Returns empty if no field of a row needs a text, or one that needs it has none. */
    private Optional<Map<JsonNode, ObjectNode>> fieldTexts(List<JsonNode> fields) {
        Map<JsonNode, ObjectNode> texts = new IdentityHashMap<>();
        for (JsonNode field : fields) {
            Optional<ObjectNode> text = Trees.columnPath(field).contains("") ? Optional.empty() : ofAny(field);
            if (text.isPresent()) texts.put(field, text.get());
            else if (arithmetic.of(field).isNumeric()) return Optional.empty();
        }
        return texts.isEmpty() ? Optional.empty() : Optional.of(texts);
    }

    private static ObjectNode replaced(JsonNode call, Map<JsonNode, ObjectNode> texts) {
        ObjectNode copy = ((ObjectNode) Trees.copy(call)).put("alias", "");
        List<JsonNode> operands = Trees.operands(call);
        List<JsonNode> copies = Trees.operands(copy);
        for (int i = 0; i < operands.size(); i++) {
            ObjectNode text = texts.get(operands.get(i));
            if (text != null) Trees.move(text, (ObjectNode) copies.get(i));
        }
        return copy;
    }
}
