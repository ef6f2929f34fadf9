package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.regex.Pattern;

/** Adds PostgreSQL's implicit conversions of {@code "char"}, of {@code bytea}, and of types such as {@code regclass}, which are held as numbers. */
record Conversions(DuckSession duck, ExpressionTypes types, JsonArithmetic arithmetic) {
    private static final String DIGEST = "pg_sha256";
    private static final Pattern HAS_COMMON_TYPE =
            Pattern.compile("CASE_EXPR|OPERATOR_COALESCE|ARRAY_CONSTRUCTOR|list_value|greatest|least");
    private static final Pattern SHOWS_NAMES =
            Pattern.compile(NumbersAsText.WRITES + "|row|!?~~\\*?|lower|upper|replace");

    /** Whether the expression is a value's text that is right only after {@link #rewrite}. */
    static boolean mayChangeText(JsonNode expression) {
        return NumbersAsText.WRITES.matcher(Trees.functionName(expression)).matches()
                && Trees.any(
                        expression,
                        part -> Trees.functionName(part).equals("sha256")
                                || ExpressionTypes.isObject(
                                        part.path(Trees.TYPE_NOTE).asText()));
    }

    /** Converts the operands of an expression. They must have been rewritten before. */
    void rewrite(ObjectNode expression) {
        String operation = Trees.operation(expression);
        List<JsonNode> operands = Trees.operands(expression);
        if (expression.path("subquery_type").asText().equals("ANY"))
            compare(List.of(expression.path("child"), expression.at("/subquery/node/select_list/0")));
        else if (Trees.is(expression, "CAST")) {
            if (ExpressionTypes.isText(ExpressionTypes.element(types.of(expression))))
                showName(expression.path("child"));
        } else if (operation.startsWith("COMPARE_") || operation.equals("nullif")) compare(operands);
        else if (HAS_COMMON_TYPE.matcher(operation).matches()) unify(operands);
        else if (!operands.isEmpty()) rewriteCall(expression, operation, operands);
    }

    private void rewriteCall(ObjectNode call, String function, List<JsonNode> operands) {
        JsonNode first = operands.get(0);
        if (SHOWS_NAMES.matcher(function).matches()) operands.forEach(this::showName);
        switch (function) {
            case "pg_whole", "format_type" -> {
                if (types.of(first).equals("char")) wrap(first, "pg_char_code", "int4");
                convert(first, "oid");
            }
            case "sha256" -> {
                convert(first, "bytea");
                if (types.of(call).equals("bytea")) TreeDialect.call(call, DIGEST);
            }
            case "length" -> {
                if (types.of(first).equals("bytea")) TreeDialect.call(call, "octet_length");
            }
            case "left", "right", "lower", "upper" -> keepHexadecimal(first);
            case "||", "pg_concatenate" -> concatenate(call, operands);
            default -> {}
        }
    }

    /** Joins bytes with a quoted literal as bytes. The dialect has taken both for texts. */
    private void concatenate(ObjectNode call, List<JsonNode> operands) {
        List<JsonNode> values = operands.stream()
                .map(value -> Trees.functionName(value).equals(TreeDialect.TEXT) ? value.at("/children/0") : value)
                .toList();
        if (types.common(values).equals("bytea")) {
            unify(values);
            call.putArray("children").addAll(values);
            types.set(call, "bytea");
        } else if (!SqlType.isArray(types.of(call))) operands.forEach(this::showName);
    }

    private void compare(List<JsonNode> values) {
        if (values.stream().map(types::of).anyMatch(ExpressionTypes::isText)) {
            // Unlike PostgreSQL, Akkord compares both with a text.
            values.forEach(this::keepHexadecimal);
            values.forEach(this::showName);
        } else if (values.stream().map(types::of).anyMatch(ExpressionTypes.TYPE_NAME::equals))
            values.forEach(value -> convert(value, "regtype"));
        else unify(values);
    }

    /** Leaves DuckDB's {@code sha256}, which gives a text, where PostgreSQL takes no bytes. */
    private void keepHexadecimal(JsonNode value) {
        if (Trees.functionName(value).equals(DIGEST)) TreeDialect.call((ObjectNode) value, "sha256");
    }

    /** Converts the values of a column, a CASE or the like to their common type. */
    void unify(List<JsonNode> values) {
        String common = types.common(values);
        values.forEach(value -> convert(value, common));
    }

    private void convert(JsonNode value, String type) {
        if (types.of(value).equals(ExpressionTypes.TYPE_NAME) && type.matches("regtype|oid"))
            wrap(value, "pg_regtype_oid", "regtype");
        if (!Trees.isString(value) || SqlType.isArray(type)) return;
        if (ExpressionTypes.isObject(type)) wrap(value, "pg_" + type + "_oid", type);
        else if (type.equals("char")) wrap(value, "pg_char", type);
        else if (type.equals("bytea")) {
            String text = value.at("/value/value").asText();
            if (text.matches("\\\\x\\p{XDigit}*")) {
                value.withObjectProperty("value").put("value", text.substring(2));
                wrap(value, "unhex", type);
            } else wrap(value, text.contains("\\") ? "pg_bytea" : "encode", type);
        }
    }

    /** Turns the number of an object into its name, and leaves other values. */
    void showName(JsonNode value) {
        String type = types.of(value);
        if (ExpressionTypes.isObject(type)) wrap(value, nameMacro(type), SqlType.isArray(type) ? "text[]" : "text");
    }

    /** Does the same for a field of a table's row. */
    void showName(ObjectNode row, Column field) {
        if (!ExpressionTypes.isObject(field.type())) return;
        String name = Lexer.quoteName(field.column());
        TreeDialect.wrap(
                duck,
                row,
                "struct_update",
                nameMacro(field.type()) + "(" + Lexer.quoteName(field.table()) + "." + name + ") AS " + name);
    }

    static String nameMacro(String type) {
        return "pg_" + ExpressionTypes.element(type) + (SqlType.isArray(type) ? "_names" : "_name");
    }

    private void wrap(JsonNode value, String macro, String type) {
        TreeDialect.wrap(duck, (ObjectNode) value, macro);
        types.set(value, type);
        arithmetic.set(value, type.matches("text|char") ? Representation.TEXT : Representation.OTHER);
    }
}
