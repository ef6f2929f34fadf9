package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds the table's name to a column of an enclosing query, where DuckDB would find something nearer that PostgreSQL does not: a table's
 * alias, a result's alias, or a column to the left of a subquery without LATERAL.
 */
final class OuterColumns {
    private static final String UNNAMED = "unnamed_subquery_";

    private enum Scope {
        VISIBLE,
        /** The results of a SELECT. */
        RESULT,
        /** The left side of a join, until a subquery on its right side is entered. */
        LEFT,
        NOT_LATERAL
    }

    private final Map<List<Column>, Scope> kinds = new IdentityHashMap<>();
    /** The references in GROUP BY and QUALIFY, which may name a result. */
    private final Set<JsonNode> resultReaders = Sets.newIdentityHashSet();

    /** For the results of each SELECT, the alias of the one that is being rewritten. */
    private final Map<List<Column>, String> ownAliases = new IdentityHashMap<>();

    /** Gives each subquery in a FROM an alias. It depends only on the place, so that an expression stays equal to its repetition in GROUP BY. */
    static void nameSubqueries(JsonNode table, String place) {
        if (Trees.type(table).equals("JOIN")) {
            nameSubqueries(table.path("left"), place + "l");
            nameSubqueries(table.path("right"), place + "r");
        } else if (table.has("subquery") && table.path("alias").asText().isEmpty())
            ((ObjectNode) table).put("alias", UNNAMED + place);
    }

    void addResult(JsonNode select, List<Column> result) {
        kinds.put(result, Scope.RESULT);
        select.path("group_expressions").forEach(resultReaders::add);
        resultReaders.addAll(Trees.all(select.path("qualify"), node -> Trees.is(node, "COLUMN_REF")));
    }

    void enterItem(JsonNode item, List<Column> result) {
        ownAliases.put(result, item.path("alias").asText());
    }

    void addLeftSide(List<Column> columns) {
        kinds.put(columns, Scope.LEFT);
    }

    /** Returns the scopes for a subquery in FROM, or for the arguments of a table function. */
    List<List<Column>> enter(JsonNode table, List<List<Column>> outer) {
        // A join with an alias is parsed as a subquery, whose star has no place in the text.
        JsonNode item = table.at("/subquery/node/select_list/0");
        if (Trees.type(table.at("/subquery/node/from_table")).equals("JOIN")
                && Trees.is(item, "STAR")
                && !item.path("query_location").canConvertToInt()) return outer;
        List<List<Column>> scopes = new ArrayList<>(outer);
        scopes.replaceAll(scope -> {
            if (kinds.get(scope) != Scope.LEFT) return scope;
            List<Column> entered = new ArrayList<>(scope);
            kinds.put(
                    entered,
                    table.has("subquery") && !table.has(TreeDialect.LATERAL_NOTE) ? Scope.NOT_LATERAL : Scope.VISIBLE);
            return entered;
        });
        return scopes;
    }

    /** @param scopes nearest first */
    void qualify(JsonNode reference, List<List<Column>> scopes) {
        if (Trees.columnPath(reference).size() != 1) return;
        boolean isHidden = false;
        boolean isOwnAlias = false;
        for (int level = 0; level < scopes.size(); level++) {
            List<List<Column>> scope = scopes.subList(level, level + 1);
            Scope kind = kinds.getOrDefault(scope.get(0), Scope.VISIBLE);
            Column column = ColumnNames.find(reference, scope).orElse(null);
            isOwnAlias |= Trees.columnName(reference).equalsIgnoreCase(ownAliases.get(scope.get(0)));
            if (column == null)
                isHidden |= kind != Scope.RESULT
                        && !WholeRows.fields(reference, scope).isEmpty();
            else if (kind == Scope.RESULT) {
                if (level == 0 || (level == 1 && seesResults(reference))) return;
                isHidden |= column.table().isEmpty();
            } else if (kind == Scope.NOT_LATERAL) isHidden = true;
            else {
                isHidden |= isOwnAlias && isUnique(column, scopes.subList(0, level), scope.get(0));
                // The parameter of a lambda has no table.
                if (!isHidden || column.table().isEmpty()) return;
                if (!isUnique(column, scopes.subList(0, level), scope.get(0))) throw refusal(column);
                reference.withArrayProperty("column_names").insert(0, column.table());
                return;
            }
        }
    }

    /** DuckDB's parser copies the ORDER BY of {@code ARRAY(SELECT ...)} into the select list. */
    private boolean seesResults(JsonNode reference) {
        return resultReaders.contains(reference)
                || reference.path("alias").asText().startsWith("__array_internal");
    }

    /** Whether the table's name leads to the column. It does not if a nearer table has that name, or if USING has merged the column. */
    private boolean isUnique(Column column, List<List<Column>> nearer, List<Column> scope) {
        return scope.stream()
                                .filter(other -> other.column().equalsIgnoreCase(column.column()))
                                .count()
                        == 1
                && nearer.stream()
                        .filter(each -> kinds.get(each) != Scope.RESULT)
                        .flatMap(List::stream)
                        .noneMatch(other -> other.table().equalsIgnoreCase(column.table()));
    }

    private static SqlFailure refusal(Column column) {
        return new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "\"" + column.name()
                                + "\" names a column outside its subquery, and also a nearer table or column")
                .withHint("Give each table an alias of its own, and write alias.column.");
    }
}
