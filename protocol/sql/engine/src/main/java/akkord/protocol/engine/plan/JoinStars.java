package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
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
import java.util.StringJoiner;

/** Expands a star over joins with USING or NATURAL. PostgreSQL puts the common columns of a join first, and DuckDB leaves them in their places.
 * Also gives such a join an ON, if its columns must be converted. */
final class JoinStars {

    /** A common column, or the star of one table. @param names its columns, as far as they are known */
    private record Item(ObjectNode expression, List<String> names) {
        Item copy() {
            return new Item(expression.deepCopy(), new ArrayList<>(names));
        }
    }

    private final DuckSession duck;
    private final Map<JsonNode, Item> tables = new IdentityHashMap<>();
    /** The columns of the joins that have got an ON. */
    private final Map<JsonNode, List<Item>> converted = new IdentityHashMap<>();

    /** What the bare name of a common column of such a join stands for. */
    private final Map<Column, ObjectNode> commonColumns = new IdentityHashMap<>();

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

    /** Whether {@link Reals}, {@link PaddedTexts} or {@link JsonbValues} must see the comparison of two common columns. */
    boolean needsCondition(Column left, Column right) {
        List<String> types = List.of(left.type(), right.type());
        return commonColumns.containsKey(left)
                || commonColumns.containsKey(right)
                || left.jsonb().and(right.jsonb()).kind() != JsonbValues.Kind.OTHER
                || types.contains("bpchar")
                || (types.contains("float4") && !types.stream().allMatch(type -> type.startsWith("float")));
    }

    /** Replaces USING or NATURAL by ON. */
    void addCondition(ObjectNode join, List<Column> leftColumns, List<Column> rightColumns) {
        isComplete = true;
        List<Item> left = items(join.path("left"));
        List<Item> right = items(join.path("right"));
        String kind = join.path("join_type").asText();
        StringJoiner condition = new StringJoiner(" AND ");
        List<Item> items = new ArrayList<>();
        for (String name : commonNames(join, left, right)) {
            ObjectNode a = take(left, name);
            ObjectNode b = take(right, name);
            if (!isComplete) throw DuckSession.Failed.missingColumn(name);
            condition.add(duck.printExpression(a) + " = " + duck.printExpression(b));
            Column first = named(leftColumns, name);
            String rightType = named(rightColumns, name).type();
            String type = ExpressionTypes.common(first.type(), rightType);
            if (!type.equals(first.type())) convert(a, type);
            if (!type.equals(rightType)) convert(b, type);
            Item common = merge(kind, a, b);
            items.add(common);
            commonColumns.put(first, common.expression());
        }
        items.addAll(left);
        if (!kind.matches("SEMI|ANTI")) items.addAll(right);
        converted.put(join, items);
        if (isNatural(join)) join.put("ref_type", "REGULAR");
        join.putArray("using_columns");
        join.set("condition", duck.parseExpression(condition.toString()));
    }

    private static Column named(List<Column> columns, String name) {
        return columns.stream()
                .filter(column -> column.column().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow();
    }

    private void convert(ObjectNode value, String type) {
        if (type.equals("bpchar")) TreeDialect.wrap(duck, value, TreeDialect.UNPADDED, "0");
        else if (type.matches("float4|varchar|text"))
            Trees.replace(
                    value,
                    duck.parseExpression("CAST(1 AS " + type + ")")
                            .put(Trees.TYPE_NOTE, type)
                            .set("child", value.deepCopy().put("alias", "")));
    }

    /** Replaces the bare name of a common column, which DuckDB finds ambiguous after {@link #addCondition}. Returns that name. */
    Optional<String> replaceCommon(JsonNode reference, List<List<Column>> scopes) {
        if (commonColumns.isEmpty() || Trees.columnPath(reference).size() != 1) return Optional.empty();
        Optional<ObjectNode> common = ColumnNames.find(reference, scopes).map(commonColumns::get);
        common.ifPresent(value -> Trees.replace((ObjectNode) reference, value));
        return common.map(value -> value.path("alias").asText());
    }

    static SqlFailure unnamedColumns() {
        return new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED, "both sides of a NATURAL JOIN have a column without a name")
                .withHint("Name them with AS.");
    }

    private boolean joinsByName(JsonNode table) {
        return Trees.type(table).equals("JOIN")
                && (isNatural(table)
                        || converted.containsKey(table)
                        || !table.path("using_columns").isEmpty()
                        || joinsByName(table.path("left"))
                        || joinsByName(table.path("right")));
    }

    private static boolean isNatural(JsonNode join) {
        return join.path("ref_type").asText().equals("NATURAL");
    }

    private List<Item> items(JsonNode table) {
        List<Item> known = converted.get(table);
        if (known != null) return new ArrayList<>(known.stream().map(Item::copy).toList());
        Item star = tables.get(table);
        if (star != null) {
            isComplete &= !star.expression().path("relation_name").asText().isEmpty()
                    && !star.names().isEmpty();
            List<Item> whole = new ArrayList<>(List.of(star.copy()));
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
        List<Item> items = new ArrayList<>();
        for (String name : commonNames(table, left, right)) items.add(merge(kind, take(left, name), take(right, name)));
        items.addAll(left);
        items.addAll(right);
        return items;
    }

    private static List<String> commonNames(JsonNode table, List<Item> left, List<Item> right) {
        List<String> common = new ArrayList<>();
        Trees.texts(table.path("using_columns"), common);
        if (isNatural(table))
            left.stream()
                    .flatMap(item -> item.names().stream())
                    .filter(name -> !name.isEmpty() && owner(right, name).isPresent())
                    .forEach(common::add);
        return common;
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
