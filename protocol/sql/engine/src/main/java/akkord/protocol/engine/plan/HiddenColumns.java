package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes the text of a value out of a subquery in a further column, which stars, whole rows, DISTINCT and set operations do not see. A column is
 * added only when {@link NumericFormulas} asks for it.
 */
final class HiddenColumns {
    private static final String NOTE = Trees.NOTE + "columns";

    /** Gives the expression for a value's text. Equal objects must give equal expressions. */
    interface Texts {
        Optional<ObjectNode> of(JsonNode value);
    }

    /** A SELECT, a set operation, VALUES or {@code unnest} in FROM. */
    private static final class Relation {
        final ObjectNode node;
        final List<Column> columns;
        /** The columns of FROM, or of each branch. */
        final List<List<Column>> inputs;

        final List<String> hidden = new ArrayList<>();
        final Map<Request, Optional<String>> requests = new HashMap<>();
        boolean isShared;

        Relation(JsonNode node, List<Column> columns, List<List<Column>> inputs) {
            this.node = (ObjectNode) node;
            this.columns = columns;
            this.inputs = inputs;
        }
    }

    private record Request(int column, Texts texts) {}

    private record Source(Relation relation, int column) {}

    private final DuckSession duck;
    private final JsonNode statement;
    private final boolean isLive;
    /** By the identity of the list of their columns. */
    private final Map<Object, Relation> relations = new IdentityHashMap<>();

    private final Map<Column, Source> sources = new IdentityHashMap<>();
    private final Map<JsonNode, List<Column>> references = new IdentityHashMap<>();
    /** For the left column of USING, the columns of which its bare name takes the first that is not NULL. */
    private final Map<Column, List<Column>> merged = new IdentityHashMap<>();

    private final Map<JsonNode, Relation> queries = new IdentityHashMap<>();
    private final Set<JsonNode> keyUses = Sets.newIdentityHashSet();
    /** The columns of the stars and rows, by their {@link #NOTE}, which copies of them have too. */
    private final List<List<Column>> covered = new ArrayList<>();

    private int added;

    HiddenColumns(DuckSession duck, JsonNode statement, boolean isLive) {
        this.duck = duck;
        this.statement = statement;
        this.isLive = isLive;
    }

    /** Notes a SELECT before its expressions are rewritten. @param result is filled later */
    void addSelect(JsonNode select, List<Column> from, List<Column> result) {
        add(select, result, List.of(from));
        keyUses.addAll(GroupKeys.of(select, from).uses());
        noteStars(select.path("select_list"), from);
    }

    private void noteStars(JsonNode node, List<Column> from) {
        String table = node.path("relation_name").asText();
        if (Trees.is(node, "STAR") && !node.hasNonNull("expr"))
            cover(
                    (ObjectNode) node,
                    from.stream()
                            .filter(column -> table.isEmpty() || table.equalsIgnoreCase(column.table()))
                            .toList());
        else if (!Trees.isQuery(node)) node.forEach(child -> noteStars(child, from));
        // ARRAY(SELECT ...) takes its column in this way.
        if ((node.path("columns").asBoolean() || Trees.is(node, "POSITIONAL_REFERENCE"))
                && ColumnNames.hasOneResult(from)) references.put(node, from.subList(0, 1));
    }

    /** Notes the columns of a star or of a table's row. */
    void cover(ObjectNode node, List<Column> columns) {
        if (columns.stream().noneMatch(sources::containsKey)) return;
        node.put(NOTE, covered.size());
        covered.add(columns);
    }

    void add(JsonNode node, List<Column> columns, List<List<Column>> inputs) {
        Relation relation = new Relation(node, columns, inputs);
        relations.put(columns, relation);
        queries.put(node, relation);
    }

    /** Notes the columns of a common table expression under its own names. */
    void addShared(JsonNode query, List<Column> columns) {
        Relation relation = queries.get(query);
        if (relation == null) return;
        relation.isShared = true;
        relations.put(columns, relation);
    }

    /** Notes a table in FROM, with its columns before and after their aliases. */
    void addTable(JsonNode table, List<Column> own, List<Column> columns) {
        if (table.has("values") || (Trees.functionName(table.path("function")).equals("unnest") && own.size() == 1))
            add(table, own, List.of());
        Relation relation = relations.get(own);
        if (relation != null && own.size() == columns.size())
            for (int i = 0; i < own.size(); i++) sources.put(columns.get(i), new Source(relation, i));
    }

    /** Notes a common column of USING or NATURAL. */
    void addMerged(JsonNode join, Column left, Column right) {
        String kind = join.path("join_type").asText();
        if (kind.equals("RIGHT")) merged.put(left, List.of(right));
        else if (kind.matches("FULL|OUTER"))
            merged.put(
                    left,
                    Stream.concat(merged.getOrDefault(left, List.of(left)).stream(), Stream.of(right))
                            .toList());
    }

    /** Notes a column reference, and returns the scales of all columns that its values come from. */
    Set<String> addReference(JsonNode reference, Column column) {
        List<Column> columns = Trees.columnPath(reference).size() == 1
                ? merged.getOrDefault(column, List.of(column))
                : List.of(column);
        references.put(reference, columns);
        return columns.stream().map(Column::scales).reduce(NumericScales::union).orElseThrow();
    }

    /** Returns the text of a value after its SELECT's grouping, given its text for each row. */
    ObjectNode afterGrouping(JsonNode value, ObjectNode text) {
        return keyUses.contains(value) ? GroupKeys.textOf(duck, value, text, isLive) : text;
    }

    Optional<ObjectNode> ofReference(JsonNode reference, Texts texts) {
        List<Column> columns = references.getOrDefault(reference, List.of());
        List<ObjectNode> found = columns.stream()
                .flatMap(column -> ofColumn(column, texts).stream())
                .toList();
        if (found.size() < columns.size()) return Optional.empty();
        return found.stream().reduce((first, second) -> duck.call("pg_either", first, second));
    }

    /** Returns a second scalar subquery for the text. Both then select from the original query. @param use the subquery with any macros around it */
    Optional<ObjectNode> ofSubquery(JsonNode use, JsonNode subquery, Texts texts) {
        Relation relation = queries.get(subquery.at("/subquery/node"));
        if (relation == null || relation.columns.size() != 1 || keyUses.contains(use)) return Optional.empty();
        return request(relation, 0, texts).map(name -> {
            ObjectNode value = duck.parse("SELECT #1 FROM (SELECT 1)");
            value.withObject("/from_table/subquery").set("node", relation.node);
            subquery.withObjectProperty("subquery").set("node", value);
            queries.put(value, relation);
            ObjectNode text = duck.parseExpression("(SELECT " + name + ")");
            text.withObject("/subquery/node").set("from_table", value.get("from_table"));
            return text;
        });
    }

    private Optional<ObjectNode> ofColumn(Column column, Texts texts) {
        Source source = sources.get(column);
        if (source == null) return Optional.empty();
        String table = source.relation().isShared ? Lexer.quoteName(column.table()) + "." : "";
        return request(source.relation(), source.column(), texts).map(name -> duck.parseExpression(table + name));
    }

    /** Returns the name of the hidden column, and adds it at the first request. */
    private Optional<String> request(Relation relation, int column, Texts texts) {
        Request request = new Request(column, texts);
        if (!relation.requests.containsKey(request)) {
            List<Consumer<String>> changes = new ArrayList<>();
            Optional<String> name = Optional.empty();
            if (prepare(relation, request, changes) && staysHidden(relation)) {
                added++;
                name = Optional.of(
                        relation.node.has("values")
                                ? "col" + relation.node.at("/values/0").size()
                                : "__text_" + added);
                changes.forEach(name::ifPresent);
            }
            relation.requests.put(request, name);
        }
        return relation.requests.getOrDefault(request, Optional.empty());
    }

    private boolean staysHidden(Relation relation) {
        return DistinctRows.hasKnownColumns(statement)
                && !(relation.isShared
                        && Trees.any(
                                statement,
                                node -> node.path("ref_type").asText().equals("NATURAL")));
    }

    /** Collects the changes that add a column of a given name. Returns whether all branches and rows have a text. */
    private boolean prepare(@Nullable Relation relation, Request request, List<Consumer<String>> changes) {
        if (relation == null || request.column() >= relation.columns.size()) return false;
        ObjectNode node = relation.node;
        changes.add(relation.hidden::add);
        if (relation.inputs.size() > 1)
            return node.has("setop_type")
                    && relation.inputs.stream().allMatch(branch -> prepare(relations.get(branch), request, changes));
        if (node.has("values")) {
            for (JsonNode row : node.path("values")) {
                Optional<ObjectNode> text = textOf(row.path(request.column()), request);
                if (text.isEmpty()) return false;
                changes.add(name -> ((ArrayNode) row).add(text.get()));
            }
            return true;
        }
        Optional<ObjectNode> text =
                node.has("function") ? textOf(node.path("function"), request) : ofItem(relation, request);
        // GROUP BY ALL would take any other text for a further key.
        if (node.path("aggregate_handling").asText().equals("FORCE_AGGREGATES")
                && text.filter(item -> Trees.any(item, GroupKeys::isAggregate)).isEmpty()) return false;
        text.ifPresent(item ->
                changes.add(name -> node.withArrayProperty("select_list").add(item.put("alias", name))));
        return text.isPresent();
    }

    @SuppressWarnings("ReferenceEquality") // a star passes on the very columns of FROM
    private Optional<ObjectNode> ofItem(Relation select, Request request) {
        Column column = select.columns.get(request.column());
        if (select.inputs.get(0).stream().noneMatch(input -> input == column))
            return column.jsonb().sources().stream().findFirst().flatMap(item -> textOf(item, request));
        return ofColumn(column, request.texts())
                .map(text -> select.node.path("group_sets").isEmpty()
                        ? text
                        : GroupKeys.textOf(duck, referenceTo(column), text, isLive));
    }

    /** The text of a random value would be that of another value. */
    private static Optional<ObjectNode> textOf(JsonNode value, Request request) {
        return Trees.any(value, part -> Trees.functionName(part).equals("random"))
                ? Optional.empty()
                : request.texts().of(value);
    }

    ObjectNode referenceTo(Column column) {
        ObjectNode reference = duck.parseExpression("a");
        reference.putArray("column_names").add(column.table()).add(column.column());
        return reference;
    }

    /** Hides the added columns, once the whole statement is rewritten. */
    void finish() {
        if (added == 0) return;
        for (ObjectNode node : Trees.all(statement, each -> each.has(NOTE)))
            // Copies of an expression share their subqueries, so a node may come twice.
            if (node.has(NOTE)) hide(node, covered.get(node.remove(NOTE).asInt()));
        relations.values().stream()
                .distinct()
                .filter(relation -> !relation.hidden.isEmpty())
                .forEach(this::finish);
    }

    private void finish(Relation relation) {
        ObjectNode node = relation.node;
        List<String> positions = IntStream.rangeClosed(1, relation.columns.size())
                .mapToObj(Integer::toString)
                .toList();
        DistinctRows.keysOfDistinct(node)
                .ifPresent(keys -> positions.forEach(position -> keys.add(duck.parseExpression(position))));
        if (node.has("function")) selectElements(node);
        else if (node.has("setop_type") && !DistinctRows.keepsAll(node))
            DistinctRows.compareBy(
                    duck,
                    node,
                    Stream.concat(relation.columns.stream().map(Column::column), relation.hidden.stream())
                            .toList(),
                    positions.stream().map(position -> "#" + position).toList());
    }

    /** Moves {@code unnest} from FROM into a select list, where it can stand beside its hidden columns. */
    private void selectElements(ObjectNode table) {
        ObjectNode subquery = duck.parse("FROM (SELECT 1) AS unnest").withObjectProperty("from_table");
        subquery.withObject("/subquery/node")
                .set(
                        "select_list",
                        table.withArrayProperty("select_list")
                                .insert(0, table.withObjectProperty("function").put("alias", "unnest")));
        if (!table.path("alias").asText().isEmpty()) subquery.setAll(table.retain("alias", "column_name_alias"));
        table.removeAll().setAll(subquery);
    }

    private void hide(ObjectNode starOrRow, List<Column> columns) {
        List<String> names = columns.stream()
                .flatMap(column -> Stream.ofNullable(sources.get(column)))
                .flatMap(source -> source.relation().hidden.stream())
                .distinct()
                .toList();
        if (Trees.is(starOrRow, "STAR")) names.forEach(starOrRow.withArrayProperty("exclude_list")::add);
        else if (!names.isEmpty()) {
            ObjectNode row = duck.call("struct_pack");
            for (int i = 0; i < columns.size(); i++)
                row.withArrayProperty("children")
                        .add(duck.call("struct_extract_at", starOrRow, duck.parseExpression(Integer.toString(i + 1)))
                                .put(
                                        "alias",
                                        columns.get(i).column().isEmpty()
                                                ? "?column?"
                                                : columns.get(i).column()));
            Trees.replace(starOrRow, row);
        }
    }
}
