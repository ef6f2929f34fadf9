package akkord.protocol.engine.plan;

import akkord.protocol.engine.catalog.Catalog;
import akkord.protocol.engine.dialect.ErrorDialect;
import akkord.protocol.engine.dialect.RareForms;
import akkord.protocol.engine.dialect.Shorthands;
import akkord.protocol.engine.dialect.TokenDialect;
import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.NumericText;
import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.RowSource;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.iceberg.TableAndTail;
import akkord.protocol.engine.topic.BadValue;
import akkord.protocol.engine.topic.FieldType;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.engine.topic.Topics;
import akkord.protocol.engine.topic.ValueChecks;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import akkord.protocol.sql.Token;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Plans one statement. */
public final class Planner {

    private final DuckSession duck;
    private final Topics topics;
    private final SqlRequest request;
    private final Catalog catalog;
    private final TreeDialect dialect;
    private final ErrorDialect errors;
    private final Views views;
    private final ValueChecks checks;
    private final String definedView;

    private final boolean isLive;
    /** The names that the statement and its views have in quotes, and those without. */
    private final Set<String> quotedNames = new HashSet<>();

    private final Set<String> bareNames = new HashSet<>();
    private final Map<JsonNode, List<DuckSession.Column>> catalogColumns = new IdentityHashMap<>();
    /** About the query that was last resolved. */
    private Optional<ColumnNames.Findings> resolved = Optional.empty();

    private boolean needsWideJsonEach;
    private boolean mayMisreadLiterals;
    private boolean mayRoundText;
    private boolean needsIntegers;
    private boolean checksLiterals;
    private int divisions;
    private boolean hasDecimals;
    private boolean mayBeBinary;
    private boolean roundsDecimals;
    private List<String> expressionNotices = List.of();
    private boolean mayRefuseText;
    private boolean mayDivideDecimals;
    private boolean needsTypes;
    private boolean hasPathAsKey;
    private OperandTypes operandTypes;

    public Planner(DuckSession duck, Topics topics, RunStatement statement, EngineSetup setup) {
        this.duck = duck;
        this.topics = topics;
        operandTypes = new OperandTypes(duck);
        request = statement.getRequest();
        catalog = new Catalog(duck, topics, statement.getUser(), this::viewColumns);
        views = new Views(duck, this::topic, this::parseView, statement.getCheckpoint());
        definedView = statement.getDefinesView();
        isLive = statement.hasLive();
        dialect = new TreeDialect(duck, statement.getUser(), setup.getVersion(), topics.isLenient());
        checks = new ValueChecks(duck);
        errors = new ErrorDialect(request.getStatement());
    }

    /** For the topics as they are now. */
    public Plan plan() {
        if (!definedView.isEmpty()) return checkView();
        Optional<Explain> explain = Explain.parse(request.getStatement());
        if (explain.isEmpty()) return plan(parse());
        return explain.get().of(duck, plan(parse(explain.get().query())), !request.getDescribeOnly());
    }

    private Plan checkView() {
        Plan plan = plan(views.expand(parseView(request.getStatement()), definedView));
        Set<String> names = new HashSet<>();
        for (DuckSession.Column column : plan.columns())
            if (!names.add(column.name()))
                throw new SqlFailure(SqlState.AMBIGUOUS_COLUMN, "the view has two columns \"" + column.name() + "\"")
                        .withHint("Name them with AS.");
        return plan;
    }

    private List<DuckSession.Column> viewColumns(TopicSnapshot view) {
        try {
            ObjectNode query = views.expand(parseView(view.view()), view.name());
            return withRetries(() -> bind(query.deepCopy(), true)).columns();
        } catch (DuckSession.Failed failed) {
            throw explain(failed);
        }
    }

    private Plan plan(ObjectNode query) {
        dialect.fixClock(query, System.currentTimeMillis());
        return withRetries(() -> bind(query.deepCopy(), !definedView.isEmpty()));
    }

    /** The statement's tree in DuckDB's dialect, with its tables not yet replaced. */
    public ObjectNode parse() {
        return parse(
                Shorthands.expand(request.getStatement(), name -> topic(name).name()));
    }

    /** Returns the queries of the views that the statement reads, by their names. */
    public Map<String, String> views() {
        return views.texts();
    }

    private ObjectNode parse(String statement) {
        ObjectNode query = views.expand(
                translate(request.toBuilder().setStatement(statement).build()), "");
        topics.tolerate(HarmlessValues.in(query));
        return query;
    }

    private ObjectNode parseView(String text) {
        return translate(SqlRequest.newBuilder().setStatement(text).build());
    }

    private ObjectNode translate(SqlRequest select) {
        Admission.checkStart(select.getStatement());
        ObjectNode query = duck.parse(TokenDialect.translate(select, catalog::oid));
        dialect.selectFromScalars(query);
        Admission.check(query);
        RareForms.check(select.getStatement());
        for (Token token : Lexer.tokens(select.getStatement()))
            if (token.isName()) (token.kind() == Token.Kind.QUOTED_NAME ? quotedNames : bareNames).add(token.name());
        Sets.union(bareNames, quotedNames).forEach(catalog::prepare);
        dialect.translate(query);
        return query;
    }

    /**
     * Binds a query. Tries again if a missing column is in records that were not surveyed or under a schema's former name, and with integer
     * division if a quotient stands where only an integer can, and with DuckDB's columns of {@code json_each} if one of them is missing.
     */
    public <T> T withRetries(Supplier<T> bind) {
        needsIntegers = false;
        boolean hasTriedWide = false;
        while (true) {
            needsWideJsonEach = hasTriedWide;
            try {
                return withOperandTypes(bind);
            } catch (DuckSession.Failed failed) {
                Optional<String> missing = ErrorDialect.missingColumn(failed);
                if (missing.isEmpty() && divisions > 0 && !needsIntegers) needsIntegers = true;
                else if (missing.isEmpty() || !(topics.findRareColumns() || topics.findFormerName(missing.get()))) {
                    if (hasTriedWide
                            || missing.filter(ColumnNames.JSON_EACH_COLUMNS::contains)
                                    .isEmpty()) throw failed;
                    hasTriedWide = true;
                }
            }
        }
    }

    /** Binds a query, and once more if DuckDB has named the types of operands. The catalogue binds its views meanwhile. */
    private <T> T withOperandTypes(Supplier<T> bind) {
        OperandTypes outer = operandTypes;
        operandTypes = new OperandTypes(duck);
        try {
            return bind.get();
        } catch (OperandTypes.Found found) {
            return bind.get();
        } finally {
            operandTypes = outer;
        }
    }

    /** Binds a query, and fails if a quoted constant does not fit its column's type. DuckDB alone would fail only at each row. */
    public <T> T withValidLiterals(Supplier<T> bind) {
        checksLiterals = true;
        try {
            return bind.get();
        } finally {
            checksLiterals = false;
        }
    }

    /** Makes the query's column references name their topics' fields. */
    public void resolveColumns(ObjectNode query, Map<JsonNode, TopicTable> tables) {
        resolve(query, tables).tableColumns().apply();
    }

    private ColumnNames.Findings resolve(ObjectNode query, Map<JsonNode, TopicTable> tables) {
        hasPathAsKey = Trees.any(query, node -> node.has(TreeDialect.PATH_NOTE));
        ColumnNames.Findings found = ColumnNames.resolve(
                duck,
                query,
                tables,
                new ColumnNames.Rules(
                        !needsIntegers,
                        needsWideJsonEach,
                        isLive,
                        Sets.difference(quotedNames, bareNames),
                        catalogColumns,
                        operandTypes));
        NestedMacros.limit(query);
        mayMisreadLiterals = Trees.any(query, QuotedLiterals::needsCheck);
        resolved = Optional.of(found);
        mayRoundText = found.mayRoundText();
        divisions = found.divisions();
        mayBeBinary = found.mayBeBinary();
        expressionNotices = Trees.notices(query);
        mayRefuseText = Trees.any(query, node -> node.has(NumericFormulas.UNCERTAIN_NOTE));
        needsTypes = found.needsTypes();
        hasDecimals = Trees.any(query, ImplicitRounding::isDecimal)
                || tables.values().stream()
                        .flatMap(table -> table.fields().stream())
                        .anyMatch(field -> field.type().kind() == FieldType.Kind.DECIMAL);
        // A sum of bigints is a decimal.
        mayDivideDecimals = found.hasUntypedQuotient()
                && (needsTypes
                        || Trees.any(query, node -> Trees.functionName(node).matches("sum|avg")));
        return found;
    }

    /** Casts the quoted values in the set operations of the query that was last resolved. Its topics must have been replaced. */
    public void typeLiterals(ObjectNode query) {
        resolved.orElseThrow().setLiterals().apply(query, this::parseView);
    }

    /** Returns the columns of the query that was last resolved, and checks its casts for {@link #notices}. */
    public List<DuckSession.Column> describe(String sql) {
        List<DuckSession.Column> columns = resolved.orElseThrow().resultTypes().apply(bindColumns(sql));
        if (checksLiterals) QuotedConstants.check(duck, sql);
        JsonNode plan = hasDecimals || mayDivideDecimals || mayMisreadLiterals || mayRoundText
                ? ImplicitRounding.plan(duck, sql)
                : Trees.object();
        boolean roundsText = mayRoundText && QuotedLiterals.roundsText(plan);
        if ((needsTypes || mayDivideDecimals || roundsText)
                && !operandTypes.find()
                && (roundsText || (mayDivideDecimals && ImplicitRounding.dividesAsDoubles(plan))))
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "the type of an operand of a division, an average or a comparison is not known; cast the operands to numeric or float8");
        // A live query would otherwise skip its rows one by one.
        if (isLive && mayRefuseText) throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, NumericText.REFUSAL);
        if (mayMisreadLiterals) QuotedLiterals.check(plan);
        roundsDecimals = hasDecimals && ImplicitRounding.isIn(plan);
        if (roundsDecimals && !topics.isLenient())
            throw new SqlFailure(
                    SqlState.DATATYPE_MISMATCH,
                    "the statement combines numeric values of different scales, and would round them to the smaller scale; cast them to one type, such as numeric(38, 12)");
        if (needsIntegers && divisions > 1 && !topics.isLenient())
            throw new SqlFailure(
                    SqlState.DATATYPE_MISMATCH,
                    "the statement needs an integer quotient, and its other divisions would drop their fractions too; write div(a, b) where an integer is meant");
        return columns;
    }

    /** Reports an unknown column in a sum as such. DuckDB would only say that it cannot choose among the variants of the sum's macro. */
    private List<DuckSession.Column> bindColumns(String sql) {
        try {
            return duck.describe(sql);
        } catch (DuckSession.Failed failed) {
            if (failed.detail("exception_message").contains("pg_addend"))
                duck.describe(sql.replace("pg_addend(", "pg_integer_addend("));
            throw failed;
        }
    }

    /** Returns the warnings about how the statement has read its topics so far. */
    public List<SqlNotice> notices() {
        List<SqlNotice> notices = new ArrayList<>(topics.notices());
        if (hasLookalikes(request.getStatement()))
            notices.add(SqlNotice.newBuilder()
                    .setMessage(
                            "a text in the statement has a no-break space or an accent as a separate character, and equals only a text that has too")
                    .build());
        if (needsIntegers)
            notices.add(SqlNotice.newBuilder()
                    .setMessage(
                            "the statement needs an integer quotient, so all its divisions of whole numbers drop the fraction; write div(a, b) where that is meant")
                    .build());
        if (mayBeBinary)
            notices.add(SqlNotice.newBuilder()
                    .setMessage(
                            "the statement may compute with JSON numbers in their column's type, and lose digits; cast the fields to numeric to keep them, or to float8 to accept the rounding")
                    .build());
        if (roundsDecimals)
            notices.add(SqlNotice.newBuilder()
                    .setMessage(
                            "the statement combines numeric values of different scales, and rounds them to a smaller scale; cast them to one type, such as numeric(38, 12), to keep their digits")
                    .build());
        for (String message : expressionNotices)
            notices.add(SqlNotice.newBuilder().setMessage(message).build());
        if (hasPathAsKey)
            notices.add(SqlNotice.newBuilder()
                    .setMessage(
                            "after a json value, an arrow reads a text such as '$.a' as a key; to follow a path, write json_extract(value, '$.a') or json_extract_string")
                    .build());
        if (resolved.filter(ColumnNames.Findings::approximates).isPresent())
            notices.add(SqlNotice.newBuilder()
                    .setMessage(
                            "a root, a logarithm, exp or a statistic of exact numbers is computed in double precision, and may be rounded; cast its argument to float8 to accept the rounding")
                    .build());
        return notices;
    }

    /** Whether the statement has a no-break space, or an accent as a separate character. */
    static boolean hasLookalikes(String statement) {
        return Lexer.tokens(statement).stream()
                .anyMatch(token ->
                        token.text().contains("\u00a0") || !Normalizer.isNormalized(token.text(), Normalizer.Form.NFC));
    }

    public TopicSnapshot topic(String name) {
        try {
            return topics.get(name);
        } catch (SqlFailure refused) {
            int whole = errors.positionOf(name);
            throw refused.at(whole > 0 ? whole : errors.positionOf(name.replaceFirst("\\..*", "")));
        }
    }

    /** A query for the latest records of a topic, once no transaction is open in it. */
    public String settledLatest(String name) {
        TopicSnapshot topic = topics.settled(name);
        TopicTable table = topic.withoutFields();
        return TopicTable.latest(table.select(duck.register(topic.latestRows(table, ReadRange.ALL)), column -> true));
    }

    public SqlFailure explain(DuckSession.Failed failed) {
        if (failed.detail("exception_message").contains("Only SELECT statements")) return Admission.readOnly();
        return errors.explain(failed, topics.columnNames());
    }

    private Plan bind(ObjectNode query, boolean needsOnlyColumns) {
        List<String> reads = new ArrayList<>();
        boolean hasParameters = Trees.any(query, node -> Trees.is(node, "PARAMETER"));
        List<TableReference> tables = TableReference.in(query);
        CatalogFilter filter = new CatalogFilter(tables);
        // The values of a topic are not even surveyed for a statement such as SELECT count(*).
        boolean needsFields = Trees.any(query, Planner::mayNeedFields);
        Map<JsonNode, TopicTable> columns = new IdentityHashMap<>();
        List<Supplier<String>> selects = new ArrayList<>();
        for (TableReference named : tables) {
            if (named.isCatalog()) {
                String select = catalog.select(named.schema(), named.name(), filter);
                catalogColumns.put(named.node(), duck.describe(select));
                selects.add(() -> select);
                continue;
            }
            TopicSnapshot topic = topic(named.name());
            TableReference reference = topic.keyColumn().isEmpty() || named.isWindow() ? named : named.asLatest();
            // A statement that is only described does not tell which records it will read.
            ReadRange range = hasParameters || needsOnlyColumns
                    ? ReadRange.ALL.withRecordsMax(0)
                    : new Pushdown(duck).range(reference, keyField(topic)).forLatest(reference.isLatest());
            TopicTable table = needsFields ? topic.table(range) : topic.withoutFields();
            columns.put(reference.node(), table);
            reads.add(topic.explain(range) + (reference.isLatest() ? ", for the latest record of each key" : ""));
            boolean mayUseIceberg = topic.hasIcebergTable() && !reference.isLatest() && !request.getDescribeOnly();
            Optional<String> stored = mayUseIceberg
                    ? ColumnUse.of(query, reference).flatMap(use -> new TableAndTail(duck, topics, topic, table, range)
                            .select(use.names(), use.seesOrder(), reads::add))
                    : Optional.empty();
            selects.add(
                    () -> windowed(reference, topic, stored.orElseGet(() -> select(reference, topic, table, range))));
        }
        ColumnNames.Findings found = resolve(query, columns);
        for (int i = 0; i < tables.size(); i++)
            tables.get(i).replace(duck, selects.get(i).get());
        found.tableColumns().apply();
        typeLiterals(query);
        List<String> parameterTypes = hasParameters ? typeParameters(query) : List.of();
        // The type of a branch may depend on a parameter.
        if (hasParameters) typeLiterals(query);
        String sql = duck.print(query);
        return found.padding().apply(new Plan(sql, describe(sql), parameterTypes, reads));
    }

    private static boolean mayNeedFields(JsonNode node) {
        if (Trees.is(node, "COLUMN_REF"))
            return !Set.of("_partition", "_offset", "_timestamp").contains(Trees.columnName(node));
        return Trees.is(node, "STAR")
                || Trees.is(node, "POSITIONAL_REFERENCE")
                || node.path("ref_type").asText().equals("NATURAL")
                || !node.path("using_columns").isEmpty()
                || !node.path("column_name_alias").isEmpty();
    }

    private static Optional<TopicTable.Field> keyField(TopicSnapshot topic) {
        if (topic.keyColumn().isEmpty()) return Optional.empty();
        return topic.knownTable().fields().stream()
                .filter(field -> field.name().equals(topic.keyColumn())
                        && Set.of(FieldType.Kind.TEXT, FieldType.Kind.INTEGER)
                                .contains(field.type().kind()))
                .findAny();
    }

    private String select(TableReference reference, TopicSnapshot topic, TopicTable table, ReadRange range) {
        RowSource rows = reference.isLatest()
                ? topic.latestRows(table, range)
                : topic.rows(table, range, !reference.testsForTombstones());
        return reference.isLatest() && !topic.isLookup(range)
                ? checks.select(table, rows, column -> true, TopicTable::latest)
                : checks.select(table, rows, TopicTable::isShown, all -> all);
    }

    /** Adds the column {@link WindowCall#TIME} to the rows. @param mayFail whether an invalid time fails a statement that is not lenient */
    public String timed(WindowCall window, TableReference reference, String rows, boolean mayFail) {
        boolean isStrict = !topics.isLenient();
        return window.timed(
                duck,
                rows,
                reference.alias(),
                isStrict,
                isStrict && mayFail
                        ? checks.failure(BadValue.Kind.TIME, reference.name(), WindowCall.INVALID_TIME)
                        : "NULL");
    }

    private String windowed(TableReference reference, TopicSnapshot topic, String rows) {
        if (!reference.isWindow()) return rows;
        WindowCall window = WindowCall.of(duck, reference);
        Problems problems = topic.newProblems();
        String counted = duck.counting(() -> problems.add(WindowCall.WITHOUT_TIME, 1), WindowCall.TIME);
        String timed = "SELECT * FROM (" + timed(window, reference, rows, true) + ") WHERE CASE WHEN "
                + WindowCall.TIME + " IS NULL THEN " + counted + " WHEN " + WindowCall.IN_SECONDS + " THEN NOT "
                + duck.counting(() -> problems.add(WindowCall.SECONDS, 1), WindowCall.TIME) + " ELSE true END";
        return window.windows(timed, reference.alias());
    }

    /** Replaces each parameter by a NULL of its type. A type that neither the client nor DuckDB names is text. */
    private List<String> typeParameters(ObjectNode query) {
        List<ObjectNode> parameters = Trees.all(query, node -> Trees.is(node, "PARAMETER"));
        int count = parameters.stream().mapToInt(Planner::number).max().orElse(0);
        List<String> inferred = ArrayParameters.inferTypes(duck, query);
        List<String> types = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String declared =
                    i < request.getParametersCount() ? request.getParameters(i).getType() : "";
            if (!declared.isEmpty()) types.add(declared);
            else
                types.add(
                        inferred.size() == count
                                ? ResultType.of(inferred.get(i)).name()
                                : SqlType.TEXT.typeName());
        }
        for (ObjectNode parameter : parameters) {
            String type = types.get(number(parameter) - 1).replace("jsonb", "json");
            boolean isUnknown = type.equals(SqlType.TEXT.typeName())
                    && !(inferred.size() == count
                            && inferred.get(number(parameter) - 1).equals("VARCHAR"));
            Trees.replace(
                    parameter,
                    duck.parseExpression(isUnknown ? "NULL" : "CAST(NULL AS " + TokenDialect.duckType(type) + ")"));
        }
        return types;
    }

    private static int number(ObjectNode parameter) {
        int number = parameter.path("identifier").asInt();
        if (number < 1)
            throw new SqlFailure(akkord.protocol.sql.SqlState.SYNTAX_ERROR, "parameters are written $1, $2 and so on");
        return number;
    }
}
