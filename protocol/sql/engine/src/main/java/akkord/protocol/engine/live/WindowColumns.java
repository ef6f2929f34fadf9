package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.TableReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Follows the columns that tell a stream's windows apart through subqueries. Their names alone prove nothing:
 * {@code date_trunc('day', window_end) AS window_end} is the same for windows that close at different times.
 *
 * @param original the names of those columns in the window's call
 */
@SuppressWarnings("ReferenceEquality") // equal references at other places are other tables
record WindowColumns(TableReference stream, Set<String> original, Selects selects) {

    /** Whether the expression is an unchanged window column of the SELECT's FROM. */
    boolean isWindow(JsonNode select, JsonNode expression) {
        List<String> path = Trees.columnPath(expression);
        JsonNode table = streamIn(select.path("from_table"));
        return !path.isEmpty()
                && (path.size() == 1 || path.get(path.size() - 2).equalsIgnoreCase(aliasOf(table)))
                && columnsOf(table).contains(lowerCase(Trees.columnName(expression)));
    }

    /** Returns the table or subquery of a FROM that has the stream. */
    private JsonNode streamIn(JsonNode from) {
        if (!Trees.type(from).equals("JOIN")) return from;
        return streamIn(from.path(Trees.any(from.path("left"), node -> node == stream.node()) ? "left" : "right"));
    }

    private String aliasOf(JsonNode table) {
        return table == stream.node() ? stream.alias() : table.path("alias").asText();
    }

    private Set<String> columnsOf(JsonNode table) {
        if (table == stream.node()) return original;
        JsonNode select = table.at("/subquery/node");
        JsonNode aliases = table.path("column_name_alias");
        Set<String> windows = new HashSet<>();
        // Of two columns with one name, the first keeps it.
        Set<String> taken = new HashSet<>();
        int position = 0;
        for (JsonNode item : select.path("select_list")) {
            if (Trees.is(item, "STAR")) {
                if (position < aliases.size()) return windows;
                for (String name : columnsIn(item, select)) if (taken.add(name)) windows.add(name);
                continue;
            }
            String name = position < aliases.size()
                    ? aliases.path(position).asText()
                    : item.path("alias").asText();
            position++;
            if (name.isEmpty()) name = Trees.columnName(item);
            boolean isExtreme = Trees.is(item, "FUNCTION")
                    && Trees.functionName(item).matches("min|max")
                    && !item.hasNonNull("filter");
            if (taken.add(lowerCase(name))
                    && isWindow(select, isExtreme ? item.at("/children/0") : item)
                    && (isExtreme || isInAllGroups(select, item))) windows.add(lowerCase(name));
        }
        return windows;
    }

    private Set<String> columnsIn(JsonNode star, JsonNode select) {
        JsonNode table = streamIn(select.path("from_table"));
        String relation = star.path("relation_name").asText();
        if (star.path("columns").asBoolean() || !(relation.isEmpty() || relation.equalsIgnoreCase(aliasOf(table))))
            return Set.of();
        Set<String> names = new HashSet<>(columnsOf(table));
        for (JsonNode replaced : star.path("replace_list"))
            names.remove(lowerCase(replaced.path("key").asText()));
        for (String list : List.of("exclude_list", "qualified_exclude_list", "rename_list"))
            names.removeIf(name -> lowerCase(star.path(list).toString()).contains('"' + name + '"'));
        return names;
    }

    /** A column is NULL in the groups of a grouping set that lacks it. */
    private boolean isInAllGroups(JsonNode select, JsonNode column) {
        if (select.path("group_sets").size() < 2) return true;
        List<? extends JsonNode> keys = selects.groupKeys(select);
        return Streams.stream(select.path("group_sets"))
                .allMatch(set -> Streams.stream(set).anyMatch(index -> Trees.columnName(keys.get(index.asInt()))
                        .equalsIgnoreCase(Trees.columnName(column))));
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
