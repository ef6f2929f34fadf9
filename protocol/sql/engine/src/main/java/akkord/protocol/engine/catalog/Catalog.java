package akkord.protocol.engine.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.TextRows;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.Topics;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import akkord.protocol.sql.Token;
import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Creates the tables of catalog.sql that one statement names, as temporary tables of its connection. A topic is a table in the schema
 * {@code public} with an even oid, and a view in {@code latest} with the next oid.
 */
public final class Catalog {

    /** Rules out topics whose columns cannot be in the result. */
    public interface Filter {
        boolean needsColumnsOf(String topic, long oid);
    }

    private static final long FIRST_OID = 16_384;
    private static final int OIDS = 1_000_000_000;
    private static final String INFORMATION_SCHEMA = "information_schema";

    private static final Pattern CHAR_COLUMNS = Pattern.compile(
            "rel(persistence|kind|replident)|att(storage|compression|identity|generated)|typ(type|category|delim)|datlocprovider"
                    + "|(am|con|confupd|confdel|dep)type|polcmd|prokind");

    /** The statement that creates each table, by its name. Those of the information schema have it as a prefix. */
    private static final Map<String, String> DEFINITIONS = definitions();

    private final DuckSession duck;
    private final Topics topics;
    private final String user;
    private final Function<TopicSnapshot, List<DuckSession.Column>> viewColumns;
    private final Set<String> created = new HashSet<>();
    private int copies;

    public Catalog(
            DuckSession duck,
            Topics topics,
            String user,
            Function<TopicSnapshot, List<DuckSession.Column>> viewColumns) {
        this.viewColumns = viewColumns;
        this.duck = duck;
        this.topics = topics;
        this.user = user;
    }

    /** @param schema empty for {@code pg_catalog}, which comes first in the search path */
    public static boolean has(String schema, String name) {
        return (schema.equals(INFORMATION_SCHEMA) || (schema.isEmpty() && name.startsWith("pg_")))
                && DEFINITIONS.containsKey(key(schema, name));
    }

    /** A query for a table that this {@link #has}. */
    public String select(String schema, String name, Filter filter) {
        create(key(schema, name), filter);
        return "SELECT * FROM temp.main." + key(schema, name);
    }

    /** @param relation as in a cast to {@code regclass}: perhaps quoted, perhaps with its schema */
    public long oid(String relation) {
        List<String> path = Lexer.tokens(relation).stream()
                .filter(Token::isName)
                .map(Token::name)
                .toList();
        String schema = path.size() > 1 ? path.get(0) : "";
        boolean hasSchema = Set.of("public", "latest", "pg_catalog").contains(schema);
        String name = String.join(".", path.subList(hasSchema ? 1 : 0, path.size()));
        if (name.startsWith("pg_") && DEFINITIONS.containsKey(name))
            return ObjectNames.ofSystemTables().oid(name);
        return oids().getOrDefault(topics.get(name).name(), 0L) + (schema.equals("latest") ? 1 : 0);
    }

    /** Returns PostgreSQL's type of a column of the catalogue. */
    public static String typeOf(DuckSession.Column column) {
        String name = column.name();
        if (CHAR_COLUMNS.matcher(name).matches()) return "char";
        String type = ResultType.of(column.type()).name();
        if (type.equals("text") && name.matches(".+(name|owner|_schema|_catalog)")) return "name";
        return type.equals("int8") && !name.matches("n_live_tup|seq(?!.*id).*") ? "oid" : type;
    }

    /** Defines the conversions between names and numbers that a word of a statement needs, such as {@code regclass}. */
    public void prepare(String word) {
        switch (word) {
            case "regtype", "to_regtype", "pg_typeof" -> define("regtype", ObjectNames::ofTypes);
            case "regclass" -> define(word, this::relations);
            case "regrole" -> define(word, () -> new ObjectNames().add(10, quoted(user), user));
            case "regnamespace" ->
                define(word, () -> new ObjectNames()
                        .add(11, "pg_catalog")
                        .add(2200, "public")
                        .add(2201, "latest")
                        .add(2202, INFORMATION_SCHEMA));
            default -> {}
        }
    }

    private void define(String type, Supplier<ObjectNames> names) {
        if (created.add(type)) names.get().macros(type).forEach(duck::execute);
    }

    private ObjectNames relations() {
        ObjectNames names = ObjectNames.ofSystemTables();
        oids().forEach((topic, oid) -> names.add(oid, quoted(topic), topic, "public." + topic)
                .add(oid + 1, "latest." + quoted(topic), "latest." + topic));
        return names;
    }

    private static String quoted(String name) {
        return name.matches("[a-z_][a-z0-9_]*") ? name : Lexer.quoteName(name);
    }

    private static String key(String schema, String name) {
        return schema.isEmpty() ? name : schema + "_" + name;
    }

    private void create(String table, Filter filter) {
        if (!created.add(table)) return;
        String definition = Objects.requireNonNull(DEFINITIONS.get(table));
        for (Token token : Lexer.tokens(definition))
            if (token.isName() && DEFINITIONS.containsKey(token.name())) create(token.name(), filter);
        duck.execute(
                switch (table) {
                    case "akkord_user" -> withRows(definition, 1, List.of(List.of(user)));
                    case "akkord_types" -> withRows(definition, 5, types());
                    case "akkord_topics" -> withRows(definition, 3, topicRows());
                    case "akkord_columns" -> withRows(definition, 6, columns(filter));
                    default -> definition;
                });
    }

    private String withRows(String definition, int width, List<List<?>> rows) {
        // DuckDB cannot serialize the plan of a view that reads a Java function, and the check for rounding needs that
        // plan.
        String table = "__catalog_rows_" + copies++;
        duck.execute("CREATE TEMP TABLE " + table + " AS FROM " + duck.register(new TextRows(width, rows)));
        return definition.replace("rows_from_java", "temp.main." + table);
    }

    private static List<List<?>> types() {
        List<List<?>> rows = new ArrayList<>();
        for (SqlType type : SqlType.values())
            rows.add(List.of(type.oid(), type.typeName(), type.longName(), type.arrayOid(), type.bytes()));
        return rows;
    }

    private List<List<?>> topicRows() {
        List<List<?>> rows = new ArrayList<>();
        Set<String> views = topics.views();
        oids().forEach((topic, oid) -> rows.add(
                List.of(oid, topic, views.contains(topic) ? topics.get(topic).view() : "")));
        return rows;
    }

    private List<List<?>> columns(Filter filter) {
        Map<String, Long> wanted = oids();
        wanted.entrySet()
                .removeIf(topic -> !filter.needsColumnsOf(topic.getKey(), topic.getValue())
                        && !filter.needsColumnsOf(topic.getKey(), topic.getValue() + 1));
        List<List<?>> rows = new ArrayList<>();
        wanted.forEach((name, oid) -> {
            int number = 0;
            for (DuckSession.Column column : columnsOf(name, wanted.size() == 1)) {
                String typeName = column.postgresType().isEmpty()
                        ? ResultType.of(column.type()).name()
                        : column.postgresType();
                SqlType type = SqlType.innermostOf(typeName);
                rows.add(List.of(
                        oid,
                        ++number,
                        column.name(),
                        SqlType.isArray(typeName) ? type.arrayOid() : type.oid(),
                        type.bytes(),
                        modifier(column.type())));
            }
        });
        return rows;
    }

    private List<DuckSession.Column> columnsOf(String name, boolean isTheOnlyOne) {
        try {
            TopicSnapshot topic = topics.get(name);
            if (!topic.view().isEmpty()) return viewColumns.apply(topic);
            return (isTheOnlyOne ? topic.table(ReadRange.ALL.withRecordsMax(0)) : topic.sampledTable()).columns();
        } catch (SqlFailure failure) {
            // The topic was deleted after it was listed.
            if (failure.state() == SqlState.UNDEFINED_TABLE) return List.of();
            if (!failure.state().code().matches("(0A|2.|42|54).*")) throw failure;
            // The user may not read the topic's schema, or its declaration or view is no longer valid.
            TopicSnapshot topic = topics.get(name);
            return topic.view().isEmpty() ? topic.withoutFields().columns() : List.of();
        }
    }

    /** PostgreSQL's {@code atttypmod}: the precision and scale of a decimal. */
    private static int modifier(String type) {
        if (!type.startsWith("DECIMAL(") || !type.endsWith(")")) return -1;
        int comma = type.indexOf(',');
        int precision = Integer.parseInt(type.substring("DECIMAL(".length(), comma));
        return (precision << 16
                        | Integer.parseInt(
                                type.substring(comma + 1, type.length() - 1).strip()))
                + 4;
    }

    /** From a hash of the name, so that a client can use an oid in its next statement. */
    private Map<String, Long> oids() {
        Map<String, Long> oids = new LinkedHashMap<>();
        Set<Long> taken = new HashSet<>();
        for (String topic : topics.names()) {
            long oid = FIRST_OID
                    + 2L
                            * Math.floorMod(
                                    Hashing.murmur3_32_fixed()
                                            .hashString(topic, UTF_8)
                                            .asInt(),
                                    OIDS);
            while (!taken.add(oid)) oid += 2;
            oids.put(topic, oid);
        }
        return oids;
    }

    private static Map<String, String> definitions() {
        try {
            Map<String, String> definitions = new HashMap<>();
            String script =
                    Resources.toString(Resources.getResource(Catalog.class, "/akkord/engine/catalog.sql"), UTF_8);
            // CREATE TEMP VIEW name, or CREATE TEMP TABLE name
            for (Lexer.Statement statement : Lexer.statements(script))
                definitions.put(statement.text().split("[\\s(]+", 5)[3], statement.text());
            return definitions;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
