package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Expands a star over joins with USING or NATURAL. PostgreSQL puts the common columns of a join first, and DuckDB leaves them in their places. */
final class JoinStars {

    /** A common column, or the star of one table. @param names its columns, as far as they are known */
    private record Item(ObjectNode expression, List<String> names) {}

    private final DuckSession duck;
    private final Map<JsonNode, Item> tables = new IdentityHashMap<>();
    private boolean isComplete;
    private boolean hasFailed;

    JoinStars(DuckSession duck) {
        this.duck = duck;
    }

    /** Notes a table's name in the query, and its columns. */
    void add(JsonNode table, String name, List<Column> columns) {
        tables.put(
                table,
                new Item(
                        duck.parseExpression("*").put("relation_name", name),
                        columns.stream().map(Column::column).toList()));
    }

    /** Its tables must have been added before. */
    void expand(ObjectNode select) {
        JsonNode from = select.path("from_table");
        if (!joinsByName(from)) return;
        ArrayNode expanded = select.arrayNode();
        isComplete = true;
        for (JsonNode item : select.path("select_list"))
            if (Trees.isSame(item, duck.parseExpression("*")))
                items(from).forEach(each -> expanded.add(each.expression()));
            else expanded.add(item);
        if (isComplete) select.set("select_list", expanded);
        // PostgreSQL has neither RENAME nor COLUMNS, so their order stays.
        else
            hasFailed |= !Trees.any(
                    from,
                    star -> !star.path("rename_list").isEmpty()
                            || star.path("columns").asBoolean());
    }

    /** Refuses a star that could not be expanded. Call it once DuckDB has bound the query, since a missing column has a better error. */
    void check() {
        if (hasFailed)
            throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "* cannot put the common columns of this join first")
                    .withHint("Name the columns, or write a.*, b.*.");
    }

    static SqlFailure unnamedColumns() {
        return new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED, "both sides of a NATURAL JOIN have a column without a name")
                .withHint("Name them with AS.");
    }

    private static boolean joinsByName(JsonNode table) {
        return Trees.type(table).equals("JOIN")
                && (isNatural(table)
                        || !table.path("using_columns").isEmpty()
                        || joinsByName(table.path("left"))
                        || joinsByName(table.path("right")));
    }

    private static boolean isNatural(JsonNode join) {
        return join.path("ref_type").asText().equals("NATURAL");
    }

    private List<Item> items(JsonNode table) {
        Item star = tables.get(table);
        if (star != null) {
            isComplete &= !star.expression().path("relation_name").asText().isEmpty()
                    && !star.names().isEmpty();
            List<Item> whole =
                    new ArrayList<>(List.of(new Item(star.expression().deepCopy(), new ArrayList<>(star.names()))));
            if (!table.path("with_ordinality").asText().equals("WITH_ORDINALITY")) return whole;
            // DuckDB takes no star after the name of such a table.
            List<Item> columns = new ArrayList<>();
            for (String name : star.names()) columns.add(new Item(take(whole, name), List.of(name)));
            return columns;
        }
        String kind = table.path("join_type").asText();
        List<Item> left = items(table.path("left"));
        if (kind.matches("SEMI|ANTI")) return left;
        List<Item> right = items(table.path("right"));
        List<String> common = new ArrayList<>();
        Trees.texts(table.path("using_columns"), common);
        if (isNatural(table))
            left.stream()
                    .flatMap(item -> item.names().stream())
                    .filter(name -> !name.isEmpty() && owner(right, name).isPresent())
                    .forEach(common::add);
        List<Item> items = new ArrayList<>();
        for (String name : common) items.add(merge(kind, take(left, name), take(right, name)));
        items.addAll(left);
        items.addAll(right);
        return items;
    }

    private Item merge(String joinKind, ObjectNode left, ObjectNode right) {
        String name = left.path("alias").asText();
        ObjectNode column = joinKind.equals("RIGHT") ? right : left;
        if (joinKind.matches("FULL|OUTER")) {
            column = duck.parseExpression("coalesce(a, b)");
            column.putArray("children").add(left.put("alias", "")).add(right.put("alias", ""));
        }
        return new Item(column.put("alias", name), List.of(name));
    }

    /** Removes a column from one side of a join, and returns its expression. */
    private ObjectNode take(List<Item> side, String name) {
        Item owner = owner(side, name).orElse(null);
        if (owner == null) {
            isComplete = false;
            return Trees.object();
        }
        if (!Trees.is(owner.expression(), "STAR")) {
            side.remove(owner);
            return owner.expression();
        }
        String spelling = owner.names().stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElseThrow();
        owner.names().remove(spelling);
        owner.expression().withArrayProperty("exclude_list").add(spelling);
        ObjectNode column = duck.parseExpression("a").put("alias", spelling);
        column.putArray("column_names")
                .add(owner.expression().path("relation_name"))
                .add(spelling);
        return column;
    }

    private static Optional<Item> owner(List<Item> side, String name) {
        return side.stream()
                .filter(item -> item.names().stream().anyMatch(name::equalsIgnoreCase))
                .findFirst();
    }
}
