package akkord.protocol.engine.plan;

import akkord.protocol.engine.catalog.Catalog;
import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import akkord.protocol.engine.plan.JsonbValues.Kind;
import akkord.protocol.engine.plan.JsonbValues.Value;
import akkord.protocol.engine.topic.FieldType;
import akkord.protocol.engine.topic.RecordColumn;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.sql.DeclaredColumn;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows each column reference through subqueries to its topic's field, for three things that DuckDB cannot know: which of several
 * fields that differ only in case is meant, which values are JSON numbers, whose arithmetic must not depend on their column's type, and which
 * are {@code jsonb}. It also calls the other rewrites that need to know where a value comes from.
 */
final class ColumnNames {
    /** PostgreSQL has only the first two. */
    static final List<String> JSON_EACH_COLUMNS =
            List.of("key", "value", "type", "atom", "id", "parent", "fullkey", "path");

    /** The functions whose result is a JSON number if an argument is one. */
    private static final Set<String> ARITHMETIC = Set.of(
            "+",
            "-",
            "*",
            "/",
            "//",
            "%",
            "abs",
            "mod",
            "min",
            "max",
            "sum",
            "greatest",
            "least",
            "nullif",
            "round",
            "floor",
            "ceil",
            "ceiling",
            "trunc",
            "sign",
            "lag",
            "lead",
            "first",
            "last",
            "first_value",
            "last_value",
            "nth_value",
            "any_value",
            "mode",
            "arg_min",
            "arg_max",
            "min_by",
            "max_by",
            "quantile_disc");

    private static final Pattern MAKES_ARRAY =
            Pattern.compile("list_value|list_pack|array_value|array_agg|list|ARRAY_CONSTRUCTOR");
    private static final Pattern KEEPS_ARRAY =
            Pattern.compile("ARRAY_SLICE|pg_elements|(list|array)_(sort|reverse|reverse_sort|distinct|slice)");
    private static final Pattern TAKES_ELEMENT =
            Pattern.compile("ARRAY_EXTRACT|unnest|(list|array)_(extract|element|min|max|first|last)");
    private static final Pattern NESTS =
            Pattern.compile("row|struct_.*|map.*|union_value|histogram|(list|array)_(append|prepend|push_.*)");

    /**
     * @param column the name by which DuckDB knows it
     * @param element describes the elements of an array of JSON numbers
     * @param scales see {@link NumericScales}
     * @param type see {@link ExpressionTypes}
     */
    record Column(
            String table,
            String name,
            String column,
            boolean isJsonNumber,
            Representation representation,
            Optional<Column> element,
            Value jsonb,
            Set<String> scales,
            String type) {
        Column {
            if (representation == Representation.EXACT && scales.isEmpty()) scales = Set.of("0");
        }

        Column(String table, String name, String column, boolean isJsonNumber, Representation representation) {
            this(
                    table,
                    name,
                    column,
                    isJsonNumber,
                    representation,
                    Optional.empty(),
                    Value.OTHER,
                    Set.of(),
                    ExpressionTypes.NONE);
        }

        /** Describes a column that has the values of both. */
        Column and(Column other) {
            return new Column(
                    "",
                    name,
                    column,
                    isJsonNumber || other.isJsonNumber,
                    representation.and(other.representation),
                    Stream.concat(element.stream(), other.element.stream()).reduce(Column::and),
                    jsonb.and(other.jsonb),
                    NumericScales.union(scalesBeside(other), other.scalesBeside(this)),
                    ExpressionTypes.common(type, other.type));
        }

        private Set<String> scalesBeside(Column other) {
            return representation == Representation.OTHER && scales.isEmpty() && other.representation.isNumeric()
                    ? NumericScales.UNKNOWN
                    : scales;
        }

        Column named(String newTable, String newName, String newColumn) {
            return new Column(newTable, newName, newColumn, isJsonNumber, representation, element, jsonb, scales, type);
        }

        Column with(Value newJsonb) {
            return new Column(table, name, column, isJsonNumber, representation, element, newJsonb, scales, type);
        }

        Column withScales(Set<String> newScales) {
            return new Column(table, name, column, isJsonNumber, representation, element, jsonb, newScales, type);
        }

        Column withType(String newType) {
            return new Column(table, name, column, isJsonNumber, representation, element, jsonb, scales, newType);
        }

        static Column unknown(String table, String name) {
            return new Column(table, name, name, false, Representation.OTHER);
        }

        Column withUnknownType() {
            return new Column(table, name, column, isJsonNumber, Representation.OTHER)
                    .with(jsonb)
                    .withScales(scales);
        }
    }

    private final DuckSession duck;
    private final Map<JsonNode, TopicTable> topics;
    private final Set<JsonNode> jsonNumbers = Collections.newSetFromMap(new java.util.IdentityHashMap<>());

    private final Map<JsonNode, Column> elements = new java.util.IdentityHashMap<>();
    private final JsonArithmetic arithmetic;
    private final JsonbValues jsonb;
    private final JsonbClauses clauses;
    private final Origins origins = new Origins();
    private final IntegerSums integerSums = new IntegerSums(origins);
    private final QuotedLiterals quoted;
    private final PaddedTexts padded;
    private final NumericScales scales;
    private final HiddenColumns hidden;
    private final NumbersAsText numbersAsText;
    private final NestedArrays arrays;
    private final JoinStars stars;
    private final WholeRows rows;
    private final TableColumns tableColumns;
    private final Rules rules;
    private final OuterColumns outerColumns = new OuterColumns();
    private final SetLiterals setLiterals;
    private final TypeNames types;
    private final ExpressionTypes inferred = new ExpressionTypes();
    private final Conversions conversions;

    /** The right sides of USING, which a star leaves out. */
    private final Set<Column> merged = Collections.newSetFromMap(new java.util.IdentityHashMap<>());

    private final Map<JsonNode, List<Column>> subqueries = new java.util.IdentityHashMap<>();
    private int divisions;

    /**
     * @param keepsFractions false divides a column of whole numbers as integers
     * @param hasWideJsonEach whether {@code json_each} has DuckDB's columns besides PostgreSQL's two
     * @param exactNames these find only a field of the same case
     * @param catalogColumns for each table of the catalogue, by the identity of its node
     */
    record Rules(
            boolean keepsFractions,

            boolean hasWideJsonEach,
            boolean isLive,
            Set<String> exactNames,

            Map<JsonNode, List<DuckSession.Column>> catalogColumns,
            OperandTypes types) {}

    private ColumnNames(DuckSession duck, JsonNode query, Map<JsonNode, TopicTable> topics, Rules rules) {
        arithmetic = new JsonArithmetic(duck, rules.types(), origins, inferred);
        scales = new NumericScales(duck, arithmetic, origins, rules.types());
        hidden = new HiddenColumns(duck, query, rules.isLive());
        numbersAsText =
                new NumbersAsText(duck, arithmetic, scales, origins, rules.types(), hidden, jsonNumbers::contains);
        quoted = new QuotedLiterals(duck, arithmetic, rules.types());
        padded = new PaddedTexts(duck, origins, inferred);
        conversions = new Conversions(duck, inferred, arithmetic);
        arrays = new NestedArrays(duck, origins);
        stars = new JoinStars(duck);
        rows = new WholeRows(duck);
        tableColumns = new TableColumns(duck);
        jsonb = new JsonbValues(duck);
        clauses = new JsonbClauses(duck, query, jsonb, rules.isLive());
        this.rules = rules;
        setLiterals = new SetLiterals(duck);
        types = new TypeNames(duck, origins);
        this.duck = duck;
        this.topics = topics;
    }

    /**
     * Rewrites the query.
     *
     * @param topics by the identity of their {@link TableReference#node}, which is not yet replaced
     */
    static Findings resolve(DuckSession duck, ObjectNode query, Map<JsonNode, TopicTable> topics, Rules rules) {
        ColumnNames names = new ColumnNames(duck, query, topics, rules);
        rules.types().begin(query);
        List<Column> result = names.query(query, List.of(), Map.of());
        if (rules.isLive())
            for (Column column : result) column.jsonb().sources().forEach(names.conversions::showName);
        names.padded.finish(query, result, rules.isLive());
        names.arrays.checkSubscripts();
        names.hidden.finish();
        QuotedLiterals.checkCounts(query);
        return new Findings(
                names.divisions,
                names.arithmetic.needsTypes() || names.quoted.hasLongTime(),
                names.arithmetic.mayBeBinary(),
                names.arithmetic.approximates(),
                names.arithmetic.hasUntypedQuotient(),
                names.quoted.mayRoundText(),
                names.setLiterals,
                described -> names.typeResult(described, result),
                names.tableColumns,
                plan -> TypeNames.showResult(plan, result, names.padded));
    }

    /** How often the query divides a JSON number, {@link JsonArithmetic#mayBeBinary}, {@link JsonArithmetic#hasUntypedQuotient},
     * {@link QuotedLiterals#mayRoundText}, and the rewrites that must wait until the topics are replaced. */
    record Findings(
            int divisions,
            boolean needsTypes,
            boolean mayBeBinary,
            boolean approximates,
            boolean hasUntypedQuotient,
            boolean mayRoundText,
            SetLiterals setLiterals,
            UnaryOperator<List<DuckSession.Column>> resultTypes,
            TableColumns tableColumns,
            UnaryOperator<Plan> padding) {}

    private List<DuckSession.Column> typeResult(List<DuckSession.Column> described, List<Column> result) {
        stars.check();
        return types.ofResult(described, result);
    }

    private Column valueOf(JsonNode expression, String name) {
        return new Column(
                "",
                name,
                name,
                jsonNumbers.contains(expression),
                arithmetic.of(expression),
                Optional.ofNullable(elements.get(expression)),
                jsonb.valueOf(expression),
                scales.of(expression),
                inferred.of(expression));
    }

    private void assign(JsonNode expression, Column value) {
        arithmetic.set(expression, value.representation());
        scales.set(expression, value.scales());
        inferred.set(expression, ExpressionTypes.resolved(value.type()));
        if (value.isJsonNumber()) jsonNumbers.add(expression);
        value.element().ifPresent(element -> elements.put(expression, element));
    }

    /** Follows JSON numbers into arrays and out of them. */
    private void followArrays(JsonNode node) {
        String function = Trees.operation(node);
        List<Column> operands = new ArrayList<>();
        node.path("children").forEach(child -> operands.add(valueOf(child, "")));
        operands(node).stream().filter(elements::containsKey).forEach(array -> operands.add(valueOf(array, "")));
        boolean hasArray =
                operands.stream().anyMatch(operand -> operand.element().isPresent());
        if (!hasArray && operands.stream().noneMatch(Column::isJsonNumber)) return;
        Column first = operands.get(0);
        if (MAKES_ARRAY.matcher(function).matches())
            elements.put(node, operands.stream().reduce(first, Column::and));
        else if (TAKES_ELEMENT.matcher(function).matches()) first.element().ifPresent(element -> assign(node, element));
        else if (KEEPS_ARRAY.matcher(function).matches() || Trees.is(node, "SUBQUERY")) assign(node, first);
        else if (hasArray || NESTS.matcher(function).matches()) arithmetic.loseTrack();
    }

    private List<Column> values(JsonNode rows, List<List<Column>> outer, Map<String, List<Column>> ctes) {
        expression(rows, outer, ctes);
        List<Column> columns = new ArrayList<>();
        for (JsonNode row : rows)
            for (int i = 0; i < row.size(); i++) {
                Column value = valueOf(row.get(i), "col" + i);
                // A quoted number alone in a column is a text.
                if (row.get(i).at("/value/value").isTextual())
                    value = value.withUnknownType().withType(value.type());
                if (i == columns.size()) columns.add(value);
                else columns.set(i, columns.get(i).and(value.with(Value.OTHER)));
            }
        for (int i = 0; i < columns.size(); i++) {
            List<JsonNode> cells = new ArrayList<>();
            for (JsonNode row : rows) if (row.has(i)) cells.add(row.get(i));
            SetLiterals.castFirst(cells);
            columns.set(i, withTypedLiterals(columns.get(i).with(new Value(jsonb.unify(cells), cells))));
        }
        return columns;
    }

    /** Gives the quoted literals in a column of a set operation or of VALUES the type of its other values. */
    private Column withTypedLiterals(Column column) {
        List<JsonNode> values = column.jsonb().sources();
        conversions.unify(values);
        if (TreeDialect.ROUNDED_TIMES.matcher(column.type()).matches()) values.forEach(TreeDialect::roundTime);
        padded.trimLiterals(values);
        if (!quoted.unify(values)) return column;
        Representation common = values.stream().map(arithmetic::of).reduce(Representation.UNTYPED, Representation::and);
        return new Column(column.table(), column.name(), column.column(), column.isJsonNumber(), common)
                .withScales(column.scales())
                .withType(column.type())
                .with(column.jsonb());
    }

    /** Returns the result's columns. @param outer the columns of the enclosing queries, nearest first */
    private List<Column> query(JsonNode query, List<List<Column>> outer, Map<String, List<Column>> outerCtes) {
        Map<String, List<Column>> ctes = new HashMap<>(outerCtes);
        for (JsonNode cte : query.path("cte_map").path("map")) {
            List<Column> columns =
                    renamed(query(cte.at("/value/query/node"), outer, ctes), "", cte.at("/value/aliases"));
            hidden.addShared(cte.at("/value/query/node"), columns);
            ctes.put(cte.path("key").asText().toLowerCase(Locale.ROOT), columns);
        }
        if (!query.has("select_list")) return union(query, outer, ctes);
        OuterColumns.nameSubqueries(query.path("from_table"), Integer.toString(outer.size()));
        List<Column> from = from(query.path("from_table"), outer, ctes);
        stars.expand((ObjectNode) query);
        List<Column> result = new ArrayList<>();
        outerColumns.addResult(query, result);
        origins.addGroups(query);
        hidden.addSelect(query, from, result);
        List<List<Column>> scopes = within(from, within(result, outer));
        for (JsonNode item : query.path("select_list")) {
            outerColumns.enterItem(item, result);
            stars.replaceCommon(item, scopes)
                    .filter(name -> item.path("alias").asText().isEmpty())
                    .ifPresent(name -> ((ObjectNode) item).put("alias", name));
            outerColumns.qualify(item, scopes);
            Optional<Column> source = find(item, scopes);
            // A row would lose its name when it is rewritten.
            if (source.isEmpty()
                    && item.path("alias").asText().isEmpty()
                    && !WholeRows.fields(item, scopes).isEmpty())
                ((ObjectNode) item).put("alias", Trees.columnPath(item).get(0));
            String alias = item.path("alias").asText();
            expression(item, scopes, ctes);
            if (Trees.is(item, "STAR")) result.addAll(star(item, from));
            else
                result.add(
                        alias.isEmpty() && source.isPresent()
                                ? source.get().with(jsonb.valueOf(item))
                                : valueOf(item, alias));
        }
        for (var clause : query.properties())
            if (!Set.of("cte_map", "from_table", "select_list", "modifiers").contains(clause.getKey()))
                expression(clause.getValue(), scopes, ctes);
        modifier(query.path("modifiers"), result, scopes, ctes);
        clauses.select(query, from, result);
        rows.addMarkers(query, query.path("from_table"));
        return result;
    }

    /** In ORDER BY and DISTINCT ON, a result column comes first only for a name that stands alone. */
    private void modifier(
            JsonNode node, List<Column> result, List<List<Column>> scopes, Map<String, List<Column>> ctes) {
        if (node.has("class"))
            expression(node, find(node, List.of(result)).isPresent() ? within(result, scopes) : scopes, ctes);
        else for (JsonNode child : node) modifier(child, result, scopes, ctes);
    }

    private List<Column> star(JsonNode star, List<Column> from) {
        String table = star.path("relation_name").asText();
        List<String> excluded = new ArrayList<>();
        Trees.texts(star.path("exclude_list"), excluded);
        boolean keepsTypes = star.path("replace_list").isEmpty()
                && star.path("rename_list").isEmpty()
                && !star.path("columns").asBoolean();
        return from.stream()
                .filter(column -> table.isEmpty() ? !merged.contains(column) : table.equalsIgnoreCase(column.table()))
                .filter(column -> excluded.stream().noneMatch(column.column()::equalsIgnoreCase))
                .map(column -> keepsTypes ? column : column.withUnknownType())
                .toList();
    }

    private List<Column> union(JsonNode query, List<List<Column>> outer, Map<String, List<Column>> ctes) {
        List<Column> result = new ArrayList<>();
        List<List<Column>> branches = new ArrayList<>();
        for (JsonNode branch : Trees.branches(query)) {
            List<Column> columns = query(branch, outer, ctes);
            branches.add(columns);
            if (result.isEmpty()) result.addAll(columns);
            else
                for (int i = 0; i < Math.min(columns.size(), result.size()); i++)
                    result.set(i, result.get(i).and(columns.get(i)));
            // The recursive branch may widen the type of a number, but not change jsonb.
            if (query.has("cte_name"))
                ctes.put(
                        query.path("cte_name").asText().toLowerCase(Locale.ROOT),
                        renamed(
                                result.stream()
                                        .map(column -> Column.unknown("", column.column())
                                                .withType(column.type())
                                                .with(column.jsonb()))
                                        .toList(),
                                "",
                                query.path("aliases")));
        }
        result.replaceAll(this::withTypedLiterals);
        if (!query.path("setop_type").asText().equals("UNION_BY_NAME"))
            setLiterals.add(Trees.branches(query), branches);
        clauses.setOperation((ObjectNode) query, result);
        hidden.add(query, result, branches);
        return result;
    }

    private List<Column> from(JsonNode table, List<List<Column>> outer, Map<String, List<Column>> ctes) {
        List<Column> columns = new ArrayList<>();
        if (Trees.type(table).equals("JOIN")) {
            columns.addAll(from(table.path("left"), outer, ctes));
            List<Column> left = new ArrayList<>(columns);
            outerColumns.addLeftSide(left);
            List<Column> right = from(table.path("right"), within(left, outer), ctes);
            joinByName(table, columns, right);
            rows.addJoin(table, columns, right);
            columns.addAll(right);
            expression(table.path("condition"), within(columns, outer), ctes);
            return columns;
        }
        outer = outerColumns.enter(table, outer);
        String alias = table.path("alias").asText();
        String name = table.path("table_name").asText();
        TopicTable topic = topics.get(table);
        if (topic == null && table.has("function")) name = Trees.functionName(table.path("function"));
        if (topic != null) {
            if (name.isEmpty()) name = topic.topic().substring(topic.topic().lastIndexOf('.') + 1);
            for (RecordColumn column : RecordColumn.values())
                if (!column.isHidden())
                    columns.add(new Column(
                                    "",
                                    column.columnName(),
                                    column.columnName(),
                                    false,
                                    column == RecordColumn.PARTITION || column == RecordColumn.OFFSET
                                            ? Representation.EXACT
                                            : column == RecordColumn.TIMESTAMP
                                                    ? Representation.OTHER
                                                    : Representation.TEXT)
                            .withType(ExpressionTypes.ofColumn(column.sqlType())));
            int at = 0;
            for (TopicTable.Field field : topic.fields())
                columns.add(
                        at++,
                        new Column(
                                        "",
                                        RecordColumn.isNamed(field.name()) ? field.column() : field.name(),
                                        field.column(),
                                        field.isJsonNumber(),
                                        Representation.of(field))
                                .withScales(NumericScales.of(field))
                                .withType(
                                        field.declared()
                                                        .filter(DeclaredColumn::isVarchar)
                                                        .isPresent()
                                                ? "varchar"
                                                : ExpressionTypes.ofColumn(
                                                        field.type().sql()))
                                .with(new Value(
                                        field.type().kind() == FieldType.Kind.JSONB ? Kind.JSONB : Kind.OTHER,
                                        List.of())));
            if (WindowCall.isWindow(table))
                columns.addAll(List.of(Column.unknown("", "window_start"), Column.unknown("", "window_end")));
        } else if (table.has("subquery")) columns = query(table.at("/subquery/node"), outer, ctes);
        else if (table.has("values")) columns = values(table.path("values"), outer, ctes);
        else if (Trees.functionName(table.path("function")).equals("unnest")) {
            expression(table.path("function"), outer, ctes);
            Column element = valueOf(table.path("function"), "unnest")
                    .with(new Value(jsonb.of(table.path("function")), List.of()));
            return named(table, alias.isEmpty() ? name : alias, List.of(element));
        } else if (Trees.functionName(table.path("function")).equals(TreeDialect.JSON_EACH)) {
            expression(table.at("/function/children"), outer, ctes);
            if (alias.isEmpty()) ((ObjectNode) table).put("alias", "json_each");
            return named(table, table.path("alias").asText(), jsonEach(table));
        } else if (Trees.functionName(table.path("function")).matches("json_(each|tree)"))
            columns = JSON_EACH_COLUMNS.stream()
                    .map(column -> Column.unknown("", column))
                    .toList();
        else if (table.has("function")) {
            expression(table.at("/function/children"), outer, ctes);
            inferred.follow(table.path("function"));
            return named(
                    table,
                    alias.isEmpty() ? name : alias,
                    List.of(Column.unknown("", name)
                            .withType(ExpressionTypes.element(inferred.of(table.path("function"))))));
        } else if (rules.catalogColumns().containsKey(table))
            for (DuckSession.Column column : rules.catalogColumns().get(table))
                columns.add(Column.unknown("", column.name()).withType(Catalog.typeOf(column)));
        else columns = ctes.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
        columns = named(table, alias.isEmpty() ? name : alias, columns);
        int argument = 0;
        // A window's first argument is its topic.
        for (JsonNode child : table.at("/function/children"))
            if (topic == null || argument++ > 0)
                expression(child, topic == null ? outer : within(columns, outer), ctes);
        // The keys of a session follow its topic, time and gap.
        for (int key = 3; key < argument; key++) jsonb.sortBy(table.at("/function/children/" + key));
        return columns;
    }

    /** Chooses the columns of {@code json_each}, and returns them. */
    private List<Column> jsonEach(JsonNode table) {
        int ordinality = table.path("with_ordinality").asText().equals("WITH_ORDINALITY") ? 1 : 0;
        boolean isWide =
                rules.hasWideJsonEach() || table.path("column_name_alias").size() > 2 + ordinality;
        if (!isWide)
            TreeDialect.call(
                    (ObjectNode) table.path("function"), ordinality == 1 ? "pg_json_numbered_pairs" : "pg_json_pairs");
        // DuckDB does not number the rows of a macro.
        else if (ordinality == 1) TreeDialect.call((ObjectNode) table.path("function"), "json_each");
        List<Column> columns = new ArrayList<>();
        for (String name : isWide ? JSON_EACH_COLUMNS : JSON_EACH_COLUMNS.subList(0, 2))
            columns.add(Column.unknown("", name));
        columns.set(
                1,
                new Column("", "value", "value", false, Representation.TEXT)
                        .with(new Value(jsonb.of(table.at("/function/children/0")), List.of())));
        return columns;
    }

    /** Returns the columns of a table in FROM under their aliases. */
    private List<Column> named(JsonNode table, String name, List<Column> own) {
        if (table.path("with_ordinality").asText().equals("WITH_ORDINALITY"))
            own = Stream.concat(
                            own.stream(),
                            Stream.of(Column.unknown("", "ordinality").withType("int8")))
                    .toList();
        List<Column> columns = withSuffixes(renamed(own, name, table.path("column_name_alias")));
        stars.add(table, name, columns);
        // A live query replaces its topics several times.
        if (topics.containsKey(table) ? !rules.isLive() : table.has("function"))
            columns.replaceAll(column -> {
                JsonNode source = tableColumns.add(table, column.column());
                assign(source, column);
                integerSums.addColumn(table, topics.get(table), source);
                jsonb.set(source, column.jsonb().kind());
                return column.with(jsonb.valueOf(source));
            });
        hidden.addTable(table, own, columns);
        return columns;
    }

    /** Handles USING and NATURAL. */
    private void joinByName(JsonNode join, List<Column> left, List<Column> right) {
        List<String> names = new ArrayList<>();
        Trees.texts(join.path("using_columns"), names);
        boolean isNatural = join.path("ref_type").asText().equals("NATURAL");
        boolean needsCondition = false;
        for (Column column : right) {
            if (!isNatural && names.stream().noneMatch(column.column()::equalsIgnoreCase)) continue;
            for (Column other : left)
                if (other.column().equalsIgnoreCase(column.column())) {
                    // PostgreSQL gives both the same name, and DuckDB does not.
                    if (column.column().isEmpty()) throw JoinStars.unnamedColumns();
                    merged.add(column);
                    hidden.addMerged(join, other, column);
                    needsCondition |= stars.needsCondition(other, column);
                }
        }
        if (needsCondition) stars.addCondition((ObjectNode) join, left, right);
    }

    private void expression(JsonNode node, List<List<Column>> scopes, Map<String, List<Column>> ctes) {
        stars.replaceCommon(node, scopes);
        rows.rewriteField(node, scopes);
        if (Trees.isQuery(node)) {
            List<Column> columns = query(node, scopes, ctes);
            subqueries.put(node, columns);
            if (columns.size() == 1) {
                assign(node, columns.get(0));
                jsonb.set(node, columns.get(0).jsonb().kind());
            }
            if (columns.stream().anyMatch(Column::isJsonNumber)) jsonNumbers.add(node);
            return;
        }
        // ARRAY(SELECT ...) takes its column in this way.
        if ((Trees.is(node, "POSITIONAL_REFERENCE") || node.path("columns").asBoolean()) && !scopes.isEmpty())
            for (Column each : scopes.get(0)) {
                if (hasOneResult(scopes.get(0)))
                    inferred.set(
                            node, ExpressionTypes.resolved(scopes.get(0).get(0).type()));
                if (each.isJsonNumber()) arithmetic.loseTrack();
                padded.leaveUnpadded(each.jsonb().sources());
                if (each.representation().isNumeric())
                    scales.set(node, NumericScales.union(scales.of(node), each.scales()));
            }
        if (Trees.is(node, "LAMBDA")) {
            List<Column> parameters = Trees.all(node.path("lhs"), part -> Trees.is(part, "COLUMN_REF")).stream()
                    .map(parameter -> Column.unknown("", Trees.columnName(parameter)))
                    .toList();
            expression(node.path("expr"), within(parameters, scopes), ctes);
            return;
        }
        for (JsonNode child : node) expression(child, scopes, ctes);
        if (!(node instanceof ObjectNode expression) || !node.has("class")) return;
        outerColumns.qualify(expression, scopes);
        Optional<Column> column = find(node, scopes);
        column.ifPresent(found -> checkCase(node, found, scopes));
        if (column.isPresent() && !column.get().column().equalsIgnoreCase(Trees.columnName(node)))
            expression
                    .withArrayProperty("column_names")
                    .set(Trees.columnPath(node).size() - 1, column.get().column());
        if (column.map(Column::isJsonNumber).orElse(false)
                || operands(node).stream().anyMatch(jsonNumbers::contains)) jsonNumbers.add(node);
        column.ifPresent(found -> assign(node, found));
        column.ifPresent(found -> origins.add(node, found));
        column.ifPresent(found -> scales.set(node, hidden.addReference(node, found)));
        // In a live query, a reference to a topic's column is its own origin.
        if (rules.isLive()
                && column.isPresent()
                && column.get().jsonb().sources().isEmpty()) {
            for (TopicTable topic : topics.values())
                integerSums.addField(topic, column.get().column(), node);
        }
        if (node.path("subquery_type").asText().equals("SCALAR"))
            subqueries.getOrDefault(node.at("/subquery/node"), List.of()).forEach(found -> origins.add(node, found));
        if (column.isEmpty()) followWholeRow(expression, scopes);
        // The quotient of JSON numbers keeps its fraction.
        if (jsonNumbers.contains(node) && Trees.functionName(node).startsWith("/"))
            inferred.set(node, ExpressionTypes.NONE);
        inferred.follow(node);
        conversions.rewrite(expression);
        if (Trees.functionName(node).equals("pg_typeof")
                && node.path("children").size() == 1) types.rewrite(expression, valueOf(node.at("/children/0"), ""));
        rows.rewriteTest(expression);
        arithmetic.findOperandTypes(node, jsonNumbers);
        if (Trees.operands(node).stream().allMatch(operand -> jsonb.of(operand) == Kind.OTHER)) quoted.rewrite(node);
        padded.rewrite(node);
        new Reals(duck, arithmetic, inferred).rewrite(node);
        numbersAsText.rewrite(node);
        integerSums.rewrite(expression);
        arrays.rewrite(node);
        followArrays(node);
        followJsonb(expression, column, scopes);
        scales.follow(expression, arithmetic::rewrite);
        if (jsonNumbers.contains(node) && Set.of("/", "//").contains(Trees.functionName(node))) {
            divisions++;
            if (rules.keepsFractions()) TreeDialect.wrap(duck, (ObjectNode) node.at("/children/0"), "pg_float8");
        }
        if (List.of(TreeDialect.TEXT, TreeDialect.OUTPUT).contains(Trees.functionName(node))
                && jsonNumbers.contains(node.at("/children/0"))
                && arithmetic.of(node.at("/children/0")) != Representation.TEXT)
            expression.put("function_name", "pg_json_number_text");
    }

    /** Whether a subquery has one column, apart from the sort keys that DuckDB's parser adds for {@code ARRAY(SELECT ...)}. */
    static boolean hasOneResult(List<Column> columns) {
        return columns.stream()
                        .filter(column -> !column.name().startsWith("__array_internal"))
                        .count()
                == 1;
    }

    /** Handles the name of a table as a value, which is a row of its columns. */
    private void followWholeRow(ObjectNode node, List<List<Column>> scopes) {
        List<Column> fields = WholeRows.fields(node, scopes);

        if (fields.isEmpty()) return;
        hidden.cover(node, fields);
        if (fields.stream().anyMatch(field -> !field.name().equals(field.column())))
            Trees.addNotice(
                    node,
                    "in a row and its JSON, a field whose name is taken has a suffix, as in id_1; name the columns with AS");
        scales.addRow(node, () -> fields.stream().map(this::referenceTo).toList());
        inferred.set(node, "record");
        fields.forEach(field -> conversions.showName(node, field));
        rows.rewriteRow(node, fields);
        scales.set(
                node,
                NumericScales.ofRow(fields.stream()
                        .filter(field -> field.representation().mayHaveScale())
                        .map(Column::scales)));
        for (Column field : fields) {
            padded.leaveUnpadded(field.jsonb().sources());
            if (field.jsonb().kind() != Kind.OTHER) jsonb.set(node, Kind.NESTED);
        }
    }

    private JsonNode referenceTo(Column column) {
        JsonNode reference = hidden.referenceTo(column);
        assign(reference, column);
        origins.add(reference, column);
        hidden.addReference(reference, column);
        return reference;
    }

    /** Refuses a quoted name that has found a field of another case. */
    private void checkCase(JsonNode reference, Column found, List<List<Column>> scopes) {
        String name =
                Trees.columnPath(reference).get(Trees.columnPath(reference).size() - 1);
        if (rules.exactNames().contains(name)
                && scopes.stream()
                        .flatMap(List::stream)
                        .noneMatch(column ->
                                column.name().equals(name) || column.column().equals(name))
                && topics.values().stream()
                        .flatMap(topic -> topic.fields().stream())
                        .anyMatch(field -> field.name().equals(found.name())))
            throw DuckSession.Failed.missingColumn(name);
    }

    private void followJsonb(ObjectNode node, Optional<Column> column, List<List<Column>> scopes) {
        int position = Trees.is(node, "POSITIONAL_REFERENCE") && !scopes.isEmpty()
                ? node.path("index").asInt()
                : 0;
        if (position > 0 && position <= scopes.get(0).size())
            jsonb.set(node, scopes.get(0).get(position - 1).jsonb().kind());
        column.ifPresent(found -> jsonb.set(node, found.jsonb().kind()));
        if (node.path("subquery_type").asText().equals("ANY"))
            clauses.compareWithSubquery(node, subqueries.getOrDefault(node.at("/subquery/node"), List.of()));
        jsonb.rewrite(node);
        if (node.has("function_name")) clauses.call(node);
    }

    /** The parts from which an expression takes its type. */
    private static List<JsonNode> operands(JsonNode node) {
        List<JsonNode> operands = new ArrayList<>(List.of(node.path("else_expr")));
        node.path("case_checks").forEach(check -> operands.add(check.path("then_expr")));
        if (node.path("subquery_type").asText().equals("SCALAR")) operands.add(node.at("/subquery/node"));
        if (Set.of("mode", "quantile_disc", "percentile_disc").contains(Trees.functionName(node)))
            operands.add(node.at("/order_bys/orders/0/expression"));

        if (ARITHMETIC.contains(
                        Trees.functionName(node).replaceFirst("^" + TreeDialect.REPLACEMENT + "(.*)_\\d$", "$1"))
                || Trees.type(node).equals("OPERATOR_COALESCE"))
            node.path("children").forEach(operands::add);
        return operands;
    }

    /** A field's exact name comes first, and then a column's name in any case. */
    static Optional<Column> find(JsonNode reference, List<List<Column>> scopes) {
        List<String> path = Trees.columnPath(reference);
        if (path.isEmpty() || path.size() > 2) return Optional.empty();
        String name = path.get(path.size() - 1);
        for (List<Column> scope : scopes) {
            List<Column> visible = scope.stream()
                    .filter(column -> path.size() == 1 || column.table().equalsIgnoreCase(path.get(0)))
                    .toList();
            Optional<Column> found = visible.stream()
                    .filter(column -> column.name().equals(name))
                    .findFirst()
                    .or(() -> visible.stream()
                            .filter(column -> column.column().equalsIgnoreCase(name))
                            .findFirst());
            if (found.isPresent()) return found;
            // The name of a table hides that of a result column.
            if (!WholeRows.fields(reference, List.of(scope)).isEmpty()) break;
        }
        return Optional.empty();
    }

    private static List<Column> renamed(List<Column> columns, String table, JsonNode aliases) {
        List<Column> renamed = new ArrayList<>();
        for (Column column : columns) {
            JsonNode alias = aliases.path(renamed.size());
            renamed.add(column.named(table, alias.asText(column.name()), alias.asText(column.column())));
        }
        while (renamed.size() < aliases.size())
            renamed.add(Column.unknown(table, aliases.path(renamed.size()).asText()));
        return renamed;
    }

    /** Gives a column whose name is taken the suffix that DuckDB gives it. */
    private List<Column> withSuffixes(List<Column> columns) {
        Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        columns.replaceAll(column -> {
            String free = column.column();
            for (int n = 1; !free.isEmpty() && !taken.add(free); n++) free = column.column() + "_" + n;
            return column.named(column.table(), column.name(), free);
        });
        return columns;
    }

    private static List<List<Column>> within(List<Column> nearest, List<List<Column>> outer) {
        return Stream.concat(Stream.of(nearest), outer.stream()).toList();
    }
}
