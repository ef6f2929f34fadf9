package akkord.protocol.engine.topic;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.grpc.engine.FieldSummary;
import akkord.protocol.sql.DeclaredColumn;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.duckdb.DuckDBColumnType;

/** A topic's columns: the fields of its values in the order in which they were first seen, then the {@link RecordColumn}s. */
public record TopicTable(String topic, List<Field> fields, boolean decodesKeys, boolean isDeclared) {

    private static final List<RecordColumn> RECORD = List.of(RecordColumn.values());

    /** No name, and the columns that the SQL of windows adds. */
    private static final Set<String> RESERVED =
            Set.of("", "__time", "__start", "__end", "__step", "__begins", "__row", "__key", "__session");

    /** @param column differs from the name if another column has that name in any case, since DuckDB ignores case */
    public record Field(
            String name, String column, FieldType type, boolean isInferred, Optional<DeclaredColumn> declared) {
        /** A number that no schema or declaration types. It means the same whether its column holds integers or fractions. */
        public boolean isJsonNumber() {
            return isInferred
                    && Set.of(FieldType.Kind.INTEGER, FieldType.Kind.DOUBLE, FieldType.Kind.DECIMAL)
                            .contains(type.kind());
        }
    }

    static TopicTable of(String topic, List<FieldSummary> summaries, boolean decodesKeys) {
        Set<String> taken = reserved();
        List<Field> fields = new ArrayList<>();
        for (FieldSummary summary : summaries)
            fields.add(new Field(
                    summary.getName(),
                    column(summary.getName(), taken),
                    FieldType.of(summary),
                    !summary.getHasSchema(),
                    Optional.empty()));
        return new TopicTable(topic, fields, decodesKeys, false);
    }

    static TopicTable declared(String topic, List<DeclaredColumn> columns) {
        Set<String> taken = reserved();
        List<Field> fields = new ArrayList<>();
        for (DeclaredColumn declared : columns)
            fields.add(new Field(
                    declared.name(),
                    column(declared.name(), taken),
                    FieldType.of(declared),
                    false,
                    Optional.of(declared)));
        return new TopicTable(topic, fields, true, true);
    }

    private static Set<String> reserved() {
        Set<String> taken = new HashSet<>(RESERVED);
        for (RecordColumn column : RECORD) taken.add(column.columnName());
        return taken;
    }

    private static String column(String field, Set<String> taken) {
        String base = field.replace('\0', '_');
        String column = base;
        for (int n = 1; !taken.add(column.toLowerCase(Locale.ROOT)); n++) column = base + "_" + n;
        return column;
    }

    /** The columns that users see. */
    public List<DuckSession.Column> columns() {
        List<DuckSession.Column> columns = new ArrayList<>();
        for (Field field : fields)
            columns.add(new DuckSession.Column(
                    field.column(),
                    field.type().sql(),
                    field.type().kind() == FieldType.Kind.JSONB ? SqlType.JSONB.typeName() : ""));
        for (RecordColumn column : RECORD)
            if (!column.isHidden()) columns.add(new DuckSession.Column(column.columnName(), column.sqlType()));
        return columns;
    }

    /** A query for all records. @param scan reads a row source of this table */
    public String select(String scan) {
        return select(scan, TopicTable::isShown);
    }

    /** Whether users see a column that {@link #select(String, Predicate)} offers. */
    public static boolean isShown(String column) {
        return !column.equals(RecordColumn.TOMBSTONE.columnName());
    }

    /** A query for some columns, which may include that of {@link RecordColumn#TOMBSTONE}. */
    public String select(String scan, Predicate<String> wanted) {
        return select(scan, wanted, false);
    }

    String selectWithBadValues(String scan, Predicate<String> wanted) {
        return select(scan, wanted, true);
    }

    private String select(String scan, Predicate<String> wanted, boolean hasBadValues) {
        StringJoiner list = new StringJoiner(", ", "SELECT ", " FROM " + scan);
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            if (wanted.test(field.column()))
                list.add(field.type().expression("c" + (RECORD.size() + i)) + " AS " + Lexer.quoteName(field.column()));
        }
        for (RecordColumn column : RECORD)
            if (column == RecordColumn.BAD_VALUES ? hasBadValues : wanted.test(column.columnName()))
                list.add(column.expression() + " AS " + column.columnName());
        return list.toString();
    }

    /**
     * A query for the latest record of each key, unless that is a tombstone. Offsets decide within a partition, and timestamps
     * between partitions.
     *
     * @param records a query that has the record columns
     */
    public static String latest(String records) {
        return "SELECT * EXCLUDE (__tombstone) FROM (SELECT * FROM (" + lastInEachPartition(records)
                + ") QUALIFY row_number() OVER (PARTITION BY _key ORDER BY _timestamp DESC NULLS LAST, _partition DESC) = 1)"
                + " WHERE NOT __tombstone";
    }

    public static String lastInEachPartition(String records) {
        return "SELECT * FROM (" + records + ") WHERE _key IS NOT NULL"
                + " QUALIFY row_number() OVER (PARTITION BY _partition, _key ORDER BY _offset DESC) = 1";
    }

    List<DuckDBColumnType> vectorTypes() {
        List<DuckDBColumnType> types = new ArrayList<>();
        for (RecordColumn column : RECORD) types.add(column.vector());
        for (Field field : fields) types.add(field.type().kind().vector);
        return types;
    }
}
