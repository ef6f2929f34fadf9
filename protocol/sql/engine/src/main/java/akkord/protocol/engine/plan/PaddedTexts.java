package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A {@code char(n)} is held without its trailing spaces, which most operations ignore. This class adds them where PostgreSQL shows them. */
record PaddedTexts(DuckSession duck, Origins origins, Consumer<String> notices) {
    private static final Pattern SEES_SPACES = Pattern.compile(
            "pg_output|pg_to_json|!?~~\\*?|(not_)?i?like_escape|regexp_matches|regexp_full_match|pg_regexp_test");
    private static final Pattern NESTS = Pattern.compile("row|list_value|ARRAY_CONSTRUCTOR|array_agg");

    /** Its operands must have been rewritten before. */
    void rewrite(JsonNode expression) {
        String operation = Trees.operation(expression);
        List<JsonNode> operands = Trees.operands(expression);
        if (operands.isEmpty()) return;
        if (SEES_SPACES.matcher(operation).matches()) pad(operands.get(0));
        else if (NESTS.matcher(operation).matches()) leaveUnpadded(operands);
        else if (operation.startsWith("COMPARE_") || operation.equals("nullif")) trimLiterals(operands);
    }

    /** Beside a {@code char(n)}, the trailing spaces of a literal do not count either. */
    void trimLiterals(List<JsonNode> values) {
        if (hasPadding(values))
            for (JsonNode value : values)
                if (Trees.isString(value)) TreeDialect.wrap(duck, (ObjectNode) value, "rtrim", "' '");
    }

    /** Pads the columns of the outermost query. */
    Plan padResult(Plan plan, List<Column> result) {
        List<List<JsonNode>> columns =
                result.stream().map(column -> column.jsonb().sources()).toList();
        if (columns.size() != plan.columns().size() || columns.stream().noneMatch(this::hasPadding)) {
            columns.forEach(this::leaveUnpadded);
            return plan;
        }
        StringJoiner sql = new StringJoiner(", ", "SELECT ", " FROM (" + plan.sql() + ")");
        for (int i = 1; i <= columns.size(); i++) {
            int length = commonLength(columns.get(i - 1));
            sql.add(length == 0 ? "#" + i : "pg_padded(#" + i + ", " + length + ")");
        }
        return new Plan(sql.toString(), plan.columns(), plan.parameterTypes(), plan.reads());
    }

    private void pad(JsonNode value) {
        int length = commonLength(List.of(value));
        if (length > 0) TreeDialect.wrap(duck, (ObjectNode) value, "pg_padded", Integer.toString(length));
    }

    /** Returns n if all values are a {@code char(n)}, and otherwise 0. */
    private int commonLength(List<JsonNode> values) {
        List<Integer> lengths = lengths(values);
        if (lengths.size() == 1) return lengths.get(0);
        leaveUnpadded(values);
        return 0;
    }

    /** Gives a notice if one of the values is a {@code char(n)}. */
    void leaveUnpadded(List<JsonNode> values) {
        if (hasPadding(values))
            notices.accept(
                    "a char(n) value lacks its trailing spaces in a row, in an array, in the result of a live query or among texts of other lengths;"
                            + " cast it to text to accept that, or write rpad(value, n, ' ')");
    }

    private boolean hasPadding(List<JsonNode> values) {
        return lengths(values).stream().anyMatch(length -> length > 0);
    }

    /** Returns the different lengths, with 0 for any other type. */
    private List<Integer> lengths(List<JsonNode> values) {
        return origins.of(values).stream()
                .map(origin -> Trees.functionName(origin).equals(TreeDialect.UNPADDED)
                        ? origin.at("/children/1/value/value").asInt()
                        : 0)
                .distinct()
                .toList();
    }
}
