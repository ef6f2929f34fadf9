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
import java.util.Optional;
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
        HiddenColumns hidden,
        Predicate<JsonNode> isJsonNumber) {
    /** These write their first argument, with the elements and fields in it. */
    static final Pattern WRITES =
            Pattern.compile("pg_(text|output|to_json)|quote_(literal|nullable)|postgres_array_to_string_2");

    private static final Pattern CONCATENATES = Pattern.compile("\\|\\||pg_concatenate|concat(_ws)?");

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
        if (formulas(false).hasScale(value)) write(value, false);
        else if (arithmetic.of(value).isFloat()) TreeDialect.wrap(duck, (ObjectNode) value, TreeDialect.TEXT);
    }

    private NumericFormulas formulas(boolean asJson) {
        return new NumericFormulas(duck, arithmetic, scales, hidden, isJsonNumber, asJson);
    }

    private void write(JsonNode value, boolean asJson) {
        if (Trees.functionName(value).equals("row") && !origins.isGrouped(value)) {
            value.path("children").forEach(field -> write(field, asJson));
            return;
        }
        boolean isNumber = formulas(asJson).hasScale(value);
        Optional<ObjectNode> text = formulas(asJson).ofAny(value);
        if (text.isPresent()) {
            Trees.move(isNumber && !asJson ? duck.call("pg_varchar", text.get()) : text.get(), (ObjectNode) value);
            arithmetic.set(value, Representation.TEXT);
        } else if (arithmetic.of(value) == Representation.OTHER) writeComputed(value, asJson);
    }

    /** Handles an array or a row that has no formula. A row is written with the scales of its type. */
    private void writeComputed(JsonNode value, boolean asJson) {
        if (scales.of(value).isEmpty()) return;
        JsonNode type = types.of(value, NumbersAsText::isNested);
        if (ImplicitRounding.isDecimal(type.at("/type_info/child_type"))) {
            TreeDialect.wrap(
                    duck,
                    (ObjectNode) value,
                    asJson ? "pg_numeric_jsons" : "pg_numeric_texts",
                    scales.candidatesOf(value));
            if (!scales.isCertain(value)) formulas(asJson).markUncertain((ObjectNode) value);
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
        if (!Trees.any(type, part -> part.path("id").asText().matches("DECIMAL|DOUBLE"))
                || held.containsAll(NumericScales.withoutLiterals(scales.of(value)))) return;
        if (asJson) formulas(asJson).markUncertain((ObjectNode) value);
        else
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "the trailing zeros of a numeric value in this row or array are not known; cast the value to a type such as numeric(20, 2) or float8");
    }

    private static boolean isNested(JsonNode type) {
        return type.path("type_info").has("child_type")
                || type.path("type_info").has("child_types");
    }
}
