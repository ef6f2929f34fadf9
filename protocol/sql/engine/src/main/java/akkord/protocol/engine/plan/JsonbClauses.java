package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.JsonbKeys;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.engine.plan.JsonbValues.Kind;
import akkord.protocol.engine.plan.JsonbValues.Value;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Rewrites the clauses that sort, group or match {@link JsonbValues}. Aggregates with DISTINCT cannot use sort keys. They
 * compare texts, which {@link JsonbKeys} checks. A live query would forget that check at a restart, and needs one text for each key of its table,
 * so it drops the trailing zeros there.
 */
final class JsonbClauses {
    private final DuckSession duck;
    private final JsonNode statement;
    private final JsonbValues values;
    private final boolean isLive;
    private final Supplier<String> check;
    private final Set<JsonNode> items = Collections.newSetFromMap(new IdentityHashMap<>());
    private int places;

    JsonbClauses(DuckSession duck, JsonNode statement, JsonbValues values, boolean isLive) {
        this.statement = statement;
        this.duck = duck;
        this.values = values;
        this.isLive = isLive;
        check = Suppliers.memoize(() -> JsonbKeys.open(duck));
    }

    void select(JsonNode select, List<Column> from, List<Column> result) {
        select.path("select_list").forEach(items::add);
        for (ObjectNode key : sortKeys(select)) {
            Optional<Column> named = named(key, result);
            if (named.isPresent() && named.get().jsonb().kind() != Kind.OTHER) {
                key.removeAll()
                        .<ObjectNode>setAll(expressionOf(named.get(), from))
                        .put("alias", "");
                values.set(key, named.get().jsonb().kind());
            }
            values.sortBy(key);
        }
        boolean hasJsonb = result.stream().anyMatch(column -> column.jsonb().kind() != Kind.OTHER);
        Optional<ArrayNode> distinct = DistinctRows.keysOfDistinct(select);
        boolean usesKeys = hasJsonb
                && distinct.isPresent()
                && keepsTexts()
                && !Trees.any(select.path("select_list"), node -> Trees.functionName(node)
                        .equals("random"));
        for (int i = 0; usesKeys && i < result.size(); i++)
            distinct.orElseThrow()
                    .add(
                            result.get(i).jsonb().kind() == Kind.OTHER
                                    ? duck.parseExpression(Integer.toString(i + 1))
                                    : duck.call(
                                            trimming(result.get(i).jsonb().kind()), expressionOf(result.get(i), from)));
        if (!groupByValues(GroupKeys.of(select, from)))
            for (JsonNode key : select.path("group_expressions")) {
                boolean isInput =
                        from.stream().anyMatch(column -> column.column().equalsIgnoreCase(Trees.columnName(key)));
                Value group = named(key, isInput ? List.of() : result)
                        .map(Column::jsonb)
                        .orElse(values.valueOf(key));
                if (group.kind() != Kind.OTHER) groupBy(select, group, isInput ? named(key, from) : Optional.empty());
            }
        if ((distinct.isPresent() && !usesKeys)
                || select.path("aggregate_handling").asText().equals("FORCE_AGGREGATES"))
            result.forEach(column -> match(column.jsonb()));
    }

    /** Whether a clause may compare values without their trailing zeros, and return them with those. */
    private boolean keepsTexts() {
        return (!isLive || Trees.any(statement, WindowCall::isWindow)) && DistinctRows.hasKnownColumns(statement);
    }

    private static String trimming(Kind kind) {
        return kind == Kind.JSONB ? "jsonb_trim_scale" : "pg_nested_trim_scale";
    }

    /** Groups by the keys without their trailing zeros. Returns false, with no change, if a star or a subquery may use a key. */
    private boolean groupByValues(GroupKeys groups) {
        if (groups.keys().stream().allMatch(key -> values.of(key) == Kind.OTHER)
                || !keepsTexts()
                || groups.results().stream()
                        .anyMatch(result -> Trees.any(result, node -> Trees.is(node, "STAR") || Trees.isQuery(node))))
            return false;
        List<ObjectNode> uses = groups.uses();
        List<JsonNode> inGrouping = groups.results().stream()
                .flatMap(result -> Trees.all(result, GroupKeys::isGrouping).stream())
                .flatMap(call -> Trees.operands(call).stream())
                .toList();
        List<JsonNode> keys = groups.keys().stream().map(Trees::copy).toList();
        for (int i = 0; i < keys.size(); i++) {
            JsonNode key = keys.get(i);
            Kind kind = values.of(groups.keys().get(i));
            if (kind == Kind.OTHER) continue;
            ObjectNode trimmed = duck.call(trimming(kind), key);
            groups.select().withArrayProperty("group_expressions").set(i, trimmed);
            for (JsonNode use : inGrouping)
                if (Trees.isSame(key, use)) TreeDialect.wrap(duck, (ObjectNode) use, trimming(kind));
            for (ObjectNode use : uses)
                if (Trees.isSame(key, use)) {
                    keepName(use);
                    Trees.move(GroupKeys.textOf(duck, trimmed, key, isLive), use);
                }
        }
        return true;
    }

    /** DuckDB requires the same expression in GROUP BY and wherever the SELECT uses the key. */
    private void groupBy(JsonNode select, Value key, Optional<Column> input) {
        List<JsonNode> uses = new ArrayList<>();
        for (JsonNode source : key.sources())
            for (String clause : List.of("select_list", "group_expressions", "having", "qualify", "modifiers"))
                findUses(select.path(clause), source, uses);
        // A star or a subquery may use the column where it cannot be rewritten.
        boolean hasHiddenUses =
                Trees.any(select.path("select_list"), node -> Trees.is(node, "STAR") || Trees.isQuery(node));
        Optional<Value> source = input.map(Column::jsonb)
                .filter(column -> hasHiddenUses && !column.sources().isEmpty());
        match(source.orElse(uses.isEmpty() ? key : new Value(key.kind(), uses)));
    }

    private void findUses(JsonNode node, JsonNode key, List<JsonNode> uses) {
        if (Trees.isSame(key, node)) uses.add(node);
        else if (!Trees.isQuery(node)) node.forEach(child -> findUses(child, key, uses));
    }

    void setOperation(ObjectNode query, List<Column> result) {
        result.forEach(column -> unify(column.jsonb()));
        if (!DistinctRows.keepsAll(query)
                && result.stream().anyMatch(column -> column.jsonb().kind() != Kind.OTHER)) compareRows(query, result);
        List<ObjectNode> keys = sortKeys(query);
        keys.removeIf(key -> named(key, result)
                .filter(column -> column.jsonb().kind() != Kind.OTHER)
                .isEmpty());
        if (keys.isEmpty()) return;
        for (ObjectNode key : keys) {
            Column column = named(key, result).orElseThrow();
            Trees.replace(key, duck.parseExpression("#" + (result.indexOf(column) + 1)));
            values.set(key, column.jsonb().kind());
            values.sortBy(key);
        }
        // The ORDER BY of a set operation takes no expression.
        JsonNode modifiers = query.replace("modifiers", query.arrayNode());
        enclose(query, "*");
        query.set("modifiers", modifiers);
    }

    private void compareRows(ObjectNode operation, List<Column> result) {
        if (!operation.has("setop_type") || !keepsTexts()) {
            result.forEach(column -> match(column.jsonb()));
            return;
        }
        List<String> keys = new ArrayList<>();
        for (Column column : result)
            keys.add((column.jsonb().kind() == Kind.OTHER
                            ? ""
                            : trimming(column.jsonb().kind())) + "(#" + (keys.size() + 1) + ")");
        DistinctRows.compareBy(
                duck, operation, result.stream().map(Column::column).toList(), keys);
    }

    /** Rewrites the DISTINCT, PARTITION BY and ORDER BY of an aggregate or a window function. */
    void call(ObjectNode call) {
        String function = Trees.functionName(call);
        List<JsonNode> keys = new ArrayList<>();
        for (JsonNode orders : List.of(call.path("orders"), call.path("arg_orders"), call.at("/order_bys/orders")))
            orders.forEach(order -> keys.add(order.path("expression")));
        call.path("partitions").forEach(keys::add);
        JsonNode argument = call.at("/children/0");
        JsonNode sorted = call.at("/order_bys/orders/0/expression");
        boolean isDistinct = call.path("distinct").asBoolean();
        if (values.of(sorted) != Kind.OTHER
                && call.path("children").size() == (function.equals("mode") ? 0 : 1)
                && function.matches("mode|(quantile|percentile)_disc")) {
            if (function.equals("mode")) match(values.valueOf(sorted));
            boolean givesArray =
                    Trees.any(argument, part -> Trees.operation(part).matches("list_value|ARRAY_CONSTRUCTOR"));
            values.set(call, givesArray ? values.of(sorted).inArray() : values.of(sorted));
            sortPairs(call, List.of(sorted), givesArray);
        } else if (isDistinct && values.of(sorted) != Kind.OTHER && Trees.isSame(argument, sorted)) {
            match(new Value(values.of(sorted), List.of(argument, sorted)));
            if (function.matches("array_agg|list")) sortPairs(call, List.of(argument, sorted), true);
        } else {
            keys.forEach(values::sortBy);
            if (function.matches("min|max") && values.of(argument) == Kind.ARRAY)
                sortPairs(call, List.of(argument), false);
            else if (isDistinct && function.equals("count")) values.sortBy(argument);
            else if (isDistinct) call.path("children").forEach(each -> match(values.valueOf(each)));
        }
    }

    /** Lets a function that returns the values that it sorts work on pairs of a sort key and a value. */
    private void sortPairs(ObjectNode call, List<JsonNode> inputs, boolean givesArray) {
        inputs.forEach(input -> TreeDialect.wrap(duck, (ObjectNode) input, "pg_nested_pair"));
        TreeDialect.wrap(duck, call, givesArray ? "pg_pair_values" : "pg_pair_value");
    }

    /** Rewrites {@code value IN (SELECT ...)}, and comparisons with ANY and ALL. */
    void compareWithSubquery(JsonNode comparison, List<Column> columns) {
        JsonNode left = comparison.path("child");
        List<JsonNode> fields = new ArrayList<>();
        if (columns.size() > 1) left.path("children").forEach(fields::add);
        else fields.add(left);
        for (int i = 0; i < Math.min(fields.size(), columns.size()); i++)
            values.set(
                    fields.get(i),
                    values.of(fields.get(i)).and(columns.get(i).jsonb().kind()));
        if (fields.stream().allMatch(field -> values.of(field) == Kind.OTHER)) return;
        ObjectNode query = (ObjectNode) comparison.at("/subquery/node");
        enclose(
                query,
                IntStream.rangeClosed(1, fields.size()).mapToObj(i -> "#" + i).collect(Collectors.joining(", ")));
        for (int i = 0; i < fields.size(); i++) {
            JsonNode item = query.path("select_list").path(i);
            values.set(item, values.of(fields.get(i)));
            values.sortBy(item);
            values.sortBy(fields.get(i));
        }
    }

    /** Converts the literals in a column that has {@code jsonb} values. */
    void unify(Value column) {
        if (column.kind() != Kind.JSONB) return;
        column.sources().forEach(this::keepName);
        values.unify(column.sources());
    }

    /** Prepares values that DuckDB will compare by their text. */
    void match(Value column) {
        if (column.kind() == Kind.OTHER) return;
        if (column.sources().isEmpty())
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "this column cannot be matched as jsonb through *; name the columns");
        boolean isSingle = column.kind() == Kind.JSONB;
        places++;
        for (JsonNode source : column.sources()) {
            keepName(source);
            if (!isLive)
                TreeDialect.wrap(
                        duck,
                        (ObjectNode) source,
                        isSingle ? "pg_jsonb_key" : "pg_nested_key",
                        Lexer.quoteString(check.get() + "/" + places));
            else TreeDialect.wrap(duck, (ObjectNode) source, trimming(column.kind()));
        }
    }

    /** A column that becomes the argument of a call would lose its name in the result. */
    private void keepName(JsonNode item) {
        List<String> path = Trees.columnPath(item);
        if (items.contains(item)
                && !path.isEmpty()
                && item.path("alias").asText().isEmpty()) ((ObjectNode) item).put("alias", path.get(path.size() - 1));
    }

    /** Turns a query into a SELECT from it. Its parts are not copied, since the planner knows tables by their identity. */
    private void enclose(ObjectNode query, String list) {
        ObjectNode outer = duck.parse("SELECT " + list + " FROM (SELECT 1)");
        outer.withObject("/from_table/subquery/node").removeAll().setAll(query);
        query.removeAll().setAll(outer);
    }

    /** Returns an expression for a column of the result that is valid inside a call in ORDER BY. */
    private ObjectNode expressionOf(Column column, List<Column> from) {
        List<JsonNode> sources = column.jsonb().sources();
        if (!from.contains(column) && sources.size() == 1 && items.contains(sources.get(0)))
            return (ObjectNode) Trees.copy(sources.get(0));
        return duck.parseExpression((column.table().isEmpty() ? "" : Lexer.quoteName(column.table()) + ".")
                + Lexer.quoteName(column.column()));
    }

    /** Returns the expressions of ORDER BY and DISTINCT ON. */
    static List<ObjectNode> sortKeys(JsonNode query) {
        List<ObjectNode> keys = new ArrayList<>();
        for (JsonNode modifier : query.path("modifiers")) {
            modifier.path("orders").forEach(order -> keys.add((ObjectNode) order.path("expression")));
            modifier.path("distinct_on_targets").forEach(target -> keys.add((ObjectNode) target));
        }
        return keys;
    }

    /** Returns the column that the key names by its position or its bare name. */
    private static Optional<Column> named(JsonNode key, List<Column> columns) {
        int position = key.at("/value/value").intValue();
        if (position >= 1 && position <= columns.size()) return Optional.of(columns.get(position - 1));
        return columns.stream()
                .filter(column ->
                        Trees.columnPath(key).size() == 1 && column.column().equalsIgnoreCase(Trees.columnName(key)))
                .findFirst();
    }
}
