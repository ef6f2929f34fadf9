package akkord.protocol.engine.plan;

import akkord.protocol.engine.catalog.Catalog;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A place in a statement that names a topic or a table of the catalogue, directly or in a window function.
 *
 * @param select the query in whose FROM it is
 * @param schema {@code public}, {@code latest}, {@code information_schema}, or empty
 * @param name with the parts before it that are no schema, since topic names may have dots
 */
public record TableReference(
        ObjectNode node, ObjectNode select, String schema, String name, String alias, boolean isWindow) {

    public static final String LATEST = "latest";
    private static final int INLINED_TABLES_MAX = 200;

    private static final Set<String> SCHEMAS = Set.of("public", LATEST, "information_schema");

    /** All but those that name a common table expression. A reference inside another's arguments comes before that. */
    public static List<TableReference> in(ObjectNode query) {
        List<TableReference> found = new ArrayList<>();
        collect(query, query, Set.of(), found);
        return found;
    }

    private static void collect(JsonNode node, ObjectNode select, Set<String> ctes, List<TableReference> found) {
        if (Trees.isQuery(node)) {
            collectInQuery((ObjectNode) node, ctes, found);
            return;
        }
        for (JsonNode child : node) collect(child, select, ctes, found);
        if (!Trees.isTable(node)) return;
        if (WindowCall.isWindow(node)) found.add(of((ObjectNode) node, select, WindowCall.topicPath(node)));
        if (!Trees.type(node).equals("BASE_TABLE")) return;
        List<String> path = new ArrayList<>();
        if (node.has("qualified_name")) Trees.texts(node.path("qualified_name"), path);
        else
            for (String part : List.of("catalog_name", "schema_name", "table_name"))
                path.add(node.path(part).asText());
        path.removeIf(String::isEmpty);
        if (path.size() != 1 || !ctes.contains(folded(path.get(0)))) found.add(of((ObjectNode) node, select, path));
    }

    /** A common table expression is visible in those after it and in the query, and in itself only after a recursive UNION. */
    private static void collectInQuery(ObjectNode query, Set<String> outer, List<TableReference> found) {
        Set<String> visible = new HashSet<>(outer);
        for (JsonNode cte : query.path("cte_map").path("map")) {
            collect(cte.path("value"), query, visible, found);
            visible.add(folded(cte.path("key").asText()));
        }
        for (var part : query.properties()) {
            Set<String> scope = visible;
            if (part.getKey().equals("right") && Trees.type(query).equals("RECURSIVE_CTE_NODE")) {
                scope = new HashSet<>(visible);
                scope.add(folded(query.path("cte_name").asText()));
            }
            if (!part.getKey().equals("cte_map")) collect(part.getValue(), query, scope, found);
        }
    }

    /** Whether the table's SELECT tells tombstones apart, by {@code _value IS [NOT] NULL}. */
    public boolean testsForTombstones() {
        return Trees.any(select, test -> {
            JsonNode operand = test.path("children").path(0);
            List<String> path = Trees.columnPath(operand);
            return Trees.columnName(operand).equals("_value")
                    && Trees.type(test).matches("OPERATOR_IS_(NOT_)?NULL")
                    && (path.size() == 1 || path.get(path.size() - 2).equalsIgnoreCase(alias));
        });
    }

    /** As DuckDB compares names. */
    private static String folded(String name) {
        return com.google.common.base.Ascii.toLowerCase(name);
    }

    private static TableReference of(ObjectNode node, ObjectNode select, List<String> path) {
        if (path.isEmpty()) path = List.of("");
        int first = path.size() > 2 && path.get(0).equals("akkord") && SCHEMAS.contains(path.get(1)) ? 1 : 0;
        boolean hasSchema = path.size() > first + 1 && SCHEMAS.contains(path.get(first));
        String alias = node.path("alias").asText();
        return new TableReference(
                node,
                select,
                hasSchema ? path.get(first) : "",
                String.join(".", path.subList(hasSchema ? first + 1 : 0, path.size())),
                alias.isEmpty() ? path.get(path.size() - 1) : alias,
                WindowCall.isWindow(node));
    }

    boolean isCatalog() {
        return !isWindow && Catalog.has(schema, name);
    }

    public boolean isLatest() {
        return schema.equals(LATEST);
    }

    public TableReference asLatest() {
        return new TableReference(node, select, LATEST, name, alias, isWindow);
    }

    /** Replaces each use of a common table expression by a copy of its query. */
    public static void inlineCtes(DuckSession duck, ObjectNode query) {
        if (Trees.any(query, node -> Trees.type(node).equals("RECURSIVE_CTE_NODE"))) return;
        for (ObjectNode owner : Trees.all(query, Trees::isQuery)) {
            ArrayNode ctes = owner.withObjectProperty("cte_map").withArrayProperty("map");
            while (!ctes.isEmpty()) {
                JsonNode cte = ctes.remove(0);
                for (TableReference use : in(owner)) {
                    if (use.isWindow()
                            || !use.schema().isEmpty()
                            || !folded(use.name()).equals(folded(cte.path("key").asText()))) continue;
                    use.replace(duck, duck.print(cte.at("/value/query/node")));
                    if (use.node().path("column_name_alias").isEmpty())
                        use.node().set("column_name_alias", cte.at("/value/aliases"));
                }
                if (Trees.all(owner, Trees::isTable).size() > INLINED_TABLES_MAX)
                    throw new SqlFailure(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the query has more than " + INLINED_TABLES_MAX
                                    + " tables and subqueries once its WITH is expanded");
            }
        }
    }

    /** Puts a subquery in the table's place. */
    public void replace(DuckSession duck, String query) {
        become(duck, "(" + query + ")");
    }

    /** Puts a parsed subquery in the table's place. */
    void replace(DuckSession duck, ObjectNode query) {
        replace(duck, "SELECT 1");
        node.withObjectProperty("subquery").set("node", query);
    }

    /** Adds the schema {@code public}, so that no common table expression of an enclosing query can hide the topic. */
    void qualify(DuckSession duck) {
        if (schema.isEmpty() && !isWindow) become(duck, "public." + Lexer.quoteName(name));
    }

    private void become(DuckSession duck, String table) {
        ObjectNode other =
                (ObjectNode) duck.parse("SELECT 1 FROM " + table + " AS t").path("from_table");
        other.put("alias", alias);
        other.set("sample", node.get("sample"));
        other.set("column_name_alias", node.get("column_name_alias"));
        node.removeAll().setAll(other);
    }
}
