package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the comparisons with constants that every row of a table must pass to be in its query's result. */
final class Conditions {

    /** @param operator {@code =}, {@code <}, {@code <=}, {@code >}, {@code >=} or {@code LIKE}; with several values, any may match */
    record Comparison(String column, String operator, List<JsonNode> values) {}

    private static final Map<String, String> OPERATORS = Map.of(
            "COMPARE_EQUAL", "=",
            "COMPARE_LESSTHAN", "<",
            "COMPARE_LESSTHANOREQUALTO", "<=",
            "COMPARE_GREATERTHAN", ">",
            "COMPARE_GREATERTHANOREQUALTO", ">=");

    private static final Set<String> VOLATILE = Set.of(
            "random",
            "uuid",
            "uuidv4",
            "uuidv7",
            "gen_random_uuid",
            "setseed",
            "error",
            "sleep_ms",
            "pg_sleep",
            "get_current_timestamp",
            "get_current_time",
            "current_localtime",
            "current_localtimestamp",
            "today",
            "age",
            "ago");
    private static final Set<String> NOT_CONSTANT =
            Set.of("SUBQUERY", "PARAMETER", "WINDOW", "STAR", "POSITIONAL_REFERENCE", "LAMBDA");

    private final TableReference table;
    private final List<Comparison> found = new ArrayList<>();

    private Conditions(TableReference table) {
        this.table = table;
    }

    /** They all reject NULL, so they hold on either side of an outer join. */
    static List<Comparison> on(TableReference table) {
        Conditions conditions = new Conditions(table);
        if (isPlain(table) && reaches(table.select().path("from_table"), table.node()))
            Trees.conjuncts(table.select().path("where_clause")).forEach(conditions::add);
        return conditions.found;
    }

    /** Whether the query sees the table's own rows and column names. */
    static boolean isPlain(TableReference table) {
        return table.node().path("column_name_alias").isEmpty()
                && !table.node().hasNonNull("sample")
                && !table.select().hasNonNull("sample");
    }

    /** In other joins, such as ASOF, a row's partner depends on the other rows. */
    @SuppressWarnings("ReferenceEquality") // equal references at other places are other tables
    private static boolean reaches(JsonNode from, JsonNode table) {
        if (from == table) return true;
        return Set.of("REGULAR", "CROSS", "NATURAL")
                        .contains(from.path("ref_type").asText())
                && Set.of("INNER", "LEFT", "RIGHT", "FULL", "OUTER")
                        .contains(from.path("join_type").asText())
                && (reaches(from.path("left"), table) || reaches(from.path("right"), table));
    }

    private void add(JsonNode condition) {
        String operator = OPERATORS.get(Trees.type(condition));
        List<JsonNode> children = new ArrayList<>();
        condition.path("children").forEach(children::add);
        if (operator != null) {
            add(condition.path("left"), operator, List.of(condition.path("right")));
            add(condition.path("right"), mirrored(operator), List.of(condition.path("left")));
        } else if (Trees.type(condition).equals("COMPARE_BETWEEN")) {
            add(condition.path("input"), ">=", List.of(condition.path("lower")));
            add(condition.path("input"), "<=", List.of(condition.path("upper")));
        } else if (Trees.type(condition).equals("COMPARE_IN"))
            add(children.get(0), "=", children.subList(1, children.size()));
        else if (Trees.functionName(condition).equals("~~")
                || (Trees.functionName(condition).equals("like_escape")
                        && Trees.literal(children.get(2)).equals(Optional.of("\\"))))
            add(children.get(0), "LIKE", children.subList(1, 2));
    }

    private static String mirrored(String operator) {
        return operator.startsWith("<") ? operator.replace('<', '>') : operator.replace('>', '<');
    }

    private void add(JsonNode column, String operator, List<JsonNode> values) {
        if (isOwn(Trees.columnPath(column)) && values.stream().allMatch(Conditions::isConstant))
            found.add(new Comparison(Trees.columnName(column), operator, values));
    }

    private boolean isOwn(List<String> path) {
        if (path.size() == 1)
            return !Trees.type(table.select().path("from_table")).equals("JOIN");
        return path.size() == 2 && path.get(0).equalsIgnoreCase(table.alias());
    }

    private static boolean isConstant(JsonNode expression) {
        return !Trees.any(
                expression,
                part -> NOT_CONSTANT.contains(part.path("class").asText())
                        || VOLATILE.contains(Trees.functionName(part))
                        || Conversions.mayChangeText(part)
                        || Trees.is(part, "COLUMN_REF"));
    }
}
