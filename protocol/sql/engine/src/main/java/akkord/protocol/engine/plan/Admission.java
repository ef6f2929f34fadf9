package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Admits only statements that read. DuckDB has no users, so a statement may name no table function that reads a file, runs other
 * SQL, or shows DuckDB's own state. DuckDB's settings forbid files and extensions as well.
 */
final class Admission {

    private static final Set<String> QUERIES = Set.of("SELECT_NODE", "SET_OPERATION_NODE", "RECURSIVE_CTE_NODE");
    private static final Set<String> TABLES =
            Set.of("BASE_TABLE", "SUBQUERY", "JOIN", "EMPTY", "EXPRESSION_LIST", "TABLE_FUNCTION");
    private static final Set<String> TABLE_FUNCTIONS = Set.of(
            "generate_series",
            "range",
            "unnest",
            "json_each",
            "json_tree",
            "pg_get_keywords",
            "jsonb_each",
            "json_array_elements",
            "jsonb_array_elements",
            "json_array_elements_text",
            "jsonb_array_elements_text");

    /** These plan SQL that this class has not seen, or reach beyond the statement. */
    private static final Set<String> REFUSED_FUNCTIONS = Set.of(
            "json_serialize_plan",
            "write_log",
            "getenv",
            "akkord_count",
            "akkord_fail",
            "pg_checked",
            "akkord_rounded",
            "akkord_long_number",
            "pg_count_rounded",
            "pg_to_json",
            "pg_count_long_numbers",
            "current_query");

    /** These take a value for DuckDB's internal state. A crafted one could corrupt a process that live queries of several users share. */
    private static final Pattern INTERNAL_FUNCTIONS = Pattern.compile(
            "__internal.*|to_aggregate_state|finalize|combine|combine_aggr|variant_bytes_to_variant|index_key");

    private static final Set<String> WRITING = Set.of(
            "insert", "update", "delete", "merge", "truncate", "create", "drop", "alter", "grant", "revoke", "copy");

    /** Without the start of a comment. */
    private static final Pattern OPERATOR = Pattern.compile("(?!.*(--|/\\*))[-+*/<>=~!@#%^&|`?\\w]+");

    private Admission() {}

    static void checkStart(String statement) {
        Tokens tokens = new Tokens(statement);
        Token first = tokens.peek(0);
        for (int i = 0; tokens.peek(i).kind() != Token.Kind.END; i++)
            if (tokens.peek(i).isAny("as", "materialized")
                    && tokens.peek(i + 1).is("(")
                    && tokens.peek(i + 2).isAny("insert", "update", "delete", "merge")
                    && tokens.peek(i + 3).isName()) throw readOnly().at(tokens.position(tokens.peek(i + 2)));
        if (first.isAny("select", "with", "values", "table", "from", "(")) return;
        if (first.kind() == Token.Kind.WORD && WRITING.contains(first.name()))
            throw readOnly().at(tokens.position(first));
        throw tokens.syntaxError(first).withHint("A query begins with SELECT, WITH or VALUES.");
    }

    static void check(JsonNode query) {
        if (Trees.any(query, node -> Trees.isQuery(node) && !QUERIES.contains(Trees.type(node)))) throw readOnly();
        for (JsonNode table : Trees.all(query, Trees::isTable)) {
            if (!TABLES.contains(Trees.type(table)))
                throw new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "FROM takes topics, joins, subqueries, VALUES and table functions");
            String function = Trees.functionName(table.path("function"));
            if (table.has("function") && !TABLE_FUNCTIONS.contains(function) && !WindowCall.isWindow(table))
                throw new SqlFailure(
                                SqlState.INSUFFICIENT_PRIVILEGE,
                                "the table function \"" + function.replace("pg_regexp", "regexp")
                                        + "\" is not available")
                        .withHint(
                                "There are generate_series, range, unnest, json_each, json_tree, json_array_elements, tumble, hop and session.");
            // The arguments are evaluated apart from the statement, where the name of a WITH query would mean a table
            // of DuckDB.
            if (WindowCall.isWindow(table) && Trees.any(table.path("function"), Trees::isQuery))
                throw new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED, "the arguments of " + function + " cannot have a subquery");
        }
        Trees.all(query, node -> node.has("class")).forEach(Admission::checkUnquotedNames);
        for (JsonNode call : Trees.all(query, Admission::isRefused))
            throw new SqlFailure(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "the function \"" + Trees.functionName(call) + "\" is not available");
    }

    /** A qualified name reaches DuckDB's own {@code current_setting}, which shows paths, past the macro of that name. */
    private static boolean isRefused(JsonNode call) {
        String function = Trees.functionName(call);
        boolean isQualified =
                !(call.path("catalog").asText() + call.path("schema").asText()).isEmpty();
        return REFUSED_FUNCTIONS.contains(function)
                || INTERNAL_FUNCTIONS.matcher(function).matches()
                || (isQualified && function.equals("current_setting"));
    }

    /** DuckDB prints the names of window functions, operators and parameters without quotes, so a quoted one would be run as SQL. */
    private static void checkUnquotedNames(JsonNode expression) {
        boolean isOperator = expression.path("is_operator").asBoolean();
        if (!isOperator && !Trees.is(expression, "WINDOW") && !Trees.is(expression, "PARAMETER")) return;
        List<String> names = new ArrayList<>();
        for (String field : List.of("catalog", "schema", "function_name", "qualified_name", "identifier"))
            Trees.texts(expression.path(field), names);
        for (String name : names)
            if (!name.matches("\\w*") && !(isOperator && OPERATOR.matcher(name).matches()))
                throw new SqlFailure(
                        SqlState.SYNTAX_ERROR,
                        "\"" + name + "\" cannot name a window function, an operator or a parameter");
    }

    static SqlFailure readOnly() {
        return new SqlFailure(SqlState.READ_ONLY_SQL_TRANSACTION, "SQL only reads topics")
                .withHint("Write records with a producer, or with CREATE LIVE QUERY.");
    }
}
