package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.DecimalSums;
import akkord.protocol.engine.plan.TableReference;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Splits a query's aggregates into partial results for each pane, a span as long as the windows' slide, and their merge. Open
 * windows then keep a row for each pane and group instead of each record. The argument of a DISTINCT aggregate becomes one more key.
 */
final class Partials {

    private static final Set<String> MERGEABLE =
            Set.of("count_star", "count", "sum", "min", "max", "avg", "bool_and", "bool_or");

    private final DuckSession duck;
    private final long slide;
    private final String alias;

    /** The expression and the name of each key, and of each partial result. */
    private final List<String> keys = new ArrayList<>();

    private final List<String> keyNames = new ArrayList<>();
    private final List<String> partials = new ArrayList<>();
    private final List<String> merges = new ArrayList<>();
    private String condition = "true";

    private Partials(DuckSession duck, long slide, String alias) {
        this.duck = duck;
        this.slide = slide;
        this.alias = alias;
    }

    /**
     * Rewrites the window's query to read partial results. Empty, with the query unchanged, if it has a join, a subquery or another
     * aggregate.
     *
     * @param columns of the topic
     */
    @SuppressWarnings("ReferenceEquality") // equal references at other places are other tables
    static Optional<Partials> rewrite(
            DuckSession duck, TableReference stream, WindowCall window, List<String> columns, Aggregates aggregates) {
        ObjectNode select = stream.select();
        List<ObjectNode> calls = aggregates.asWrittenIn(select);
        if (window.isSession()
                || select.path("from_table") != stream.node()
                || calls.isEmpty()
                || !calls.stream().allMatch(Partials::isMergeable)
                || usesWindow(select.path("where_clause"))
                || !Aggregates.own(select, node -> Set.of("SUBQUERY", "STAR", "POSITIONAL_REFERENCE")
                                .contains(node.path("class").asText()))
                        .isEmpty()) return Optional.empty();
        Partials split = new Partials(duck, window.slide(), stream.alias());
        if (select.hasNonNull("where_clause")) split.condition = duck.printExpression(select.path("where_clause"));
        select.putNull("where_clause");
        for (ObjectNode call : calls) Trees.replace(call, duck.parseExpression(split.merged(call)));
        Set<String> named = new HashSet<>();
        for (JsonNode column : Aggregates.own(select, node -> Trees.is(node, "COLUMN_REF")))
            Trees.columnPath(column).forEach(part -> named.add(part.toLowerCase(Locale.ROOT)));
        for (String column : columns)
            if (named.contains(column.toLowerCase(Locale.ROOT)))
                split.addKey(Lexer.quoteName(column), Lexer.quoteName(column));
        return Optional.of(split);
    }

    /** Rewrites a SELECT without windows to read its groups' partial results from a table. */
    static Partials ofGroups(Selects selects, ObjectNode select, String table) {
        DuckSession duck = selects.duck();
        List<ObjectNode> calls = selects.aggregates().asWrittenIn(select);
        if (!calls.stream().allMatch(Partials::isMergeable)
                || select.path("group_sets").size() > 1)
            throw LiveRules.refusal(
                    "keeps running totals only with count, sum, min, max, avg, bool_and and bool_or, and without grouping sets",
                    "Any query works on the latest values of a topic: FROM latest.NAME.");
        Partials split = new Partials(duck, 0, "");
        List<ObjectNode> groups = selects.groupKeys(select);
        for (JsonNode item : select.path("select_list"))
            if (Trees.is(item, "COLUMN_REF") && item.path("alias").asText().isEmpty())
                ((ObjectNode) item)
                        .put(
                                "alias",
                                Trees.columnPath(item)
                                        .get(Trees.columnPath(item).size() - 1));
        for (ObjectNode call : calls) Trees.replace(call, duck.parseExpression(split.merged(call)));
        select.putNull("where_clause");
        select.putArray("group_expressions");
        List<String> names = new ArrayList<>();
        for (ObjectNode group : groups) names.add(split.addKey(duck.printExpression(group), "__g" + names.size()));
        for (ObjectNode use :
                Aggregates.own(select, node -> groups.stream().anyMatch(group -> Trees.isSame(group, node))))
            for (int i = 0; i < groups.size(); i++)
                if (Trees.isSame(groups.get(i), use)) Trees.replace(use, duck.parseExpression(names.get(i)));
        ObjectNode merging =
                duck.parse("SELECT 1 FROM " + table + (names.isEmpty() ? "" : " GROUP BY " + String.join(", ", names)));
        for (String clause : List.of("from_table", "group_expressions", "group_sets", "aggregate_handling"))
            select.set(clause, merging.get(clause));
        return split;
    }

    /** For {@link #ofGroups}: the partial results of some rows. @param rows a FROM clause and what follows it */
    String ofGroups(String rows) {
        return grouped("0 AS " + WindowCall.TIME, keys, partials, rows.strip().substring("FROM ".length()));
    }

    /** As {@link #merge}, with a further aggregate as the last column. */
    String merge(String partialRows, String further) {
        return grouped(
                WindowCall.TIME,
                keyNames,
                Stream.concat(merges.stream(), Stream.of(further)).toList(),
                "(" + partialRows + ")");
    }

    /** Returns the columns of the GROUP BY, without the arguments of DISTINCT aggregates. */
    List<String> groupNames() {
        return keyNames.stream().filter(name -> name.startsWith("__g")).toList();
    }

    List<String> keyNames() {
        return keyNames;
    }

    private static boolean isMergeable(JsonNode call) {
        if (DecimalSums.isRewritten(call)) return isMergeable(DecimalSums.original(call));
        return MERGEABLE.contains(Trees.functionName(call))
                && call.path("children").size() == (Trees.functionName(call).equals("count_star") ? 0 : 1)
                && call.path("order_bys").path("orders").isEmpty()
                && !call.path("export_state").asBoolean()
                && !usesWindow(call)
                && !Trees.any(call, part -> Set.of("SUBQUERY", "STAR", "COLLATE")
                        .contains(part.path("class").asText()));
    }

    private static boolean usesWindow(JsonNode expression) {
        return Trees.any(
                expression, node -> Set.of("window_start", "window_end").contains(Trees.columnName(node)));
    }

    /** Adds what the call needs, and returns the expression that computes it from that. */
    private String merged(ObjectNode aggregate) {
        boolean isDecimalSum = DecimalSums.isRewritten(aggregate);
        ObjectNode call = isDecimalSum ? DecimalSums.original(aggregate) : aggregate;
        String function = Trees.functionName(call);
        String argument = call.path("children").isEmpty()
                ? "1"
                : duck.printExpression(call.path("children").path(0));
        if (call.hasNonNull("filter"))
            argument = "CASE WHEN " + duck.printExpression(call.path("filter")) + " THEN " + argument + " END";
        if (call.path("distinct").asBoolean()) {
            String key = addKey(argument, "__k" + keys.size());
            return isDecimalSum
                    ? DecimalSums.sum(duck, key).replace("sum(", "sum(DISTINCT ")
                    : function + "(DISTINCT " + key + ")";
        }
        if (isDecimalSum) return partial(DecimalSums.sum(duck, argument), DecimalSums.sum(duck, "%1$s"));
        return switch (function) {
            case "count_star", "count" -> count(argument);
            case "avg" ->
                "CAST(" + partial("sum", argument, "sum(%s)") + " AS DOUBLE) / nullif(" + count(argument) + ", 0)";
            default -> partial(function, argument, function + "(%s)");
        };
    }

    private String count(String argument) {
        return partial("count", argument, "CAST(coalesce(sum(%s), 0) AS BIGINT)");
    }

    private String partial(String function, String argument, String mergePattern) {
        return partial(function + "(" + argument + ")", mergePattern);
    }

    private String partial(String call, String mergePattern) {
        String name = "__p" + partials.size();
        partials.add(call + " AS " + name);
        merges.add(mergePattern.formatted(name) + " AS " + name);
        return mergePattern.formatted(name);
    }

    private String addKey(String expression, String name) {
        keys.add(expression + " AS " + name);
        keyNames.add(name);
        return name;
    }

    /** The partial results of a query's rows. The column {@link WindowCall#TIME} becomes the start of the pane. */
    String of(String rows) {
        String pane = WindowCall.TIME + " - " + WindowCall.TIME + " % " + slide + " AS " + WindowCall.TIME;
        return grouped(pane, keys, partials, "(" + rows + ") AS " + Lexer.quoteName(alias) + " WHERE " + condition);
    }

    /** The same columns, with one row for each pane and group. */
    String merge(String partialRows) {
        return grouped(WindowCall.TIME, keyNames, merges, "(" + partialRows + ")");
    }

    private static String grouped(String pane, List<String> groups, List<String> results, String from) {
        List<String> list = new ArrayList<>(List.of(pane));
        list.addAll(groups);
        list.addAll(results);
        return "SELECT " + String.join(", ", list) + " FROM " + from + " GROUP BY "
                + IntStream.rangeClosed(1, groups.size() + 1)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(", "));
    }
}
