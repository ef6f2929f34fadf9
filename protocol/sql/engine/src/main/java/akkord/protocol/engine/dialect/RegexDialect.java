package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.regex.Regex;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Gives the regular expressions of PostgreSQL's operators and functions their meaning there. Functions and constant patterns that only DuckDB
 * has keep RE2's.
 */
record RegexDialect(DuckSession duck) {
    /** Stands in for a call of {@code regexp_matches}, since DuckDB's parser gives that name to the operator {@code ~} too. */
    static final String MATCHES = "pg_regexp_matches";

    private static final String TEST = "regexp_matches";
    private static final Pattern FUNCTIONS =
            Pattern.compile(MATCHES + "|regexp_(match|matches|replace|split_to_(array|table))");
    private static final Pattern TAKES_BOOLEAN =
            Pattern.compile("CASE_EXPR|CONJUNCTION_.*|OPERATOR_(NOT|COALESCE)|bool_.*|count_?if|if");

    void translate(ObjectNode query) {
        keepTests(query, false);
        Trees.all(
                        query,
                        node -> FUNCTIONS.matcher(Trees.functionName(node)).matches()
                                && node.path("children").size() > 1)
                .forEach(this::translateCall);
    }

    /** Where PostgreSQL does not allow the rows of {@code regexp_matches}, as in a condition, it stays DuckDB's test for a match. */
    private static void keepTests(JsonNode node, boolean isCondition) {
        if (isCondition && Trees.functionName(node).equals(MATCHES)) TreeDialect.call((ObjectNode) node, TEST);
        boolean hasConditions = (isCondition && !Trees.isQuery(node))
                || TAKES_BOOLEAN.matcher(Trees.operation(node)).matches()
                || (Trees.functionName(node.path("child")).equals(MATCHES)
                        && node.at("/cast_type/id").asText().matches("BOOLEAN|.*INT.*"));
        if (node.isArray()) node.forEach(element -> keepTests(element, isCondition));
        for (var part : node.properties())
            if (part.getValue().isContainerNode())
                keepTests(
                        part.getValue(),
                        hasConditions || part.getKey().matches("where_clause|having|qualify|condition|filter|expr"));
    }

    private void translateCall(ObjectNode call) {
        String function = Trees.functionName(call);
        ArrayNode arguments = call.withArrayProperty("children");
        boolean replaces = function.equals("regexp_replace");
        int flagsAt = replaces ? 3 : 2;
        Optional<String> flags = arguments.has(flagsAt) ? constant(arguments.get(flagsAt)) : Optional.of("");
        Optional<String> pattern = constant(arguments.get(1)).filter(text -> flags.isPresent());
        Optional<Regex> regex = pattern.flatMap(text -> Regex.ifValid(text, flags.orElseThrow()));
        boolean givesGroups = function.equals(MATCHES) || function.equals("regexp_match");
        if (!givesGroups && pattern.isPresent() && regex.isEmpty()) return;
        if (arguments.size() == flagsAt) arguments.add(duck.parseExpression("''"));
        // A computed replacement may name a group.
        boolean needsGroups = givesGroups
                || (replaces && constant(arguments.path(2)).orElse("\\").contains("\\"));
        if (regex.isPresent()
                && !needsGroups
                && (function.equals(TEST) || regex.get().isSimple())) {
            arguments.set(1, duck.parseExpression(Lexer.quoteString(regex.get().re2())));
            if (flags.orElseThrow().contains("g")) arguments.set(flagsAt, duck.parseExpression("'g'"));
            else arguments.remove(flagsAt);
        } else if (function.equals(TEST)) TreeDialect.call(call, "pg_regexp_test");
        else if (!function.equals(MATCHES)) TreeDialect.call(call, "pg_" + function);
    }

    /** A parameter arrives as a cast of a literal. */
    private static Optional<String> constant(JsonNode argument) {
        return Trees.literal(
                argument.at("/cast_type/id").asText().equals("VARCHAR") ? argument.path("child") : argument);
    }
}
