package akkord.protocol.engine.iceberg;

import akkord.protocol.engine.duckdb.TimeText;
import akkord.protocol.engine.iceberg.columns.Column;
import akkord.protocol.engine.topic.FieldType;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.sql.Lexer;
import java.util.List;
import java.util.Optional;

/** Decides which of SQL's columns an Iceberg table can give with exactly the values that SQL would read from the records. */
final class SameValues {

    private SameValues() {}

    /**
     * Returns the expression for a field, in the rows without an error; empty if there is none. Nested fields have none, because SQL
     * shows their JSON as it was written.
     */
    static Optional<String> expression(TopicTable.Field field, List<Column> columns) {
        // Only the log's scan reports the scalars in a column that other records have made json.
        if (field.isInferred() && field.type().kind() == FieldType.Kind.JSON) return Optional.empty();
        if (!columns.stream().allMatch(column -> gives(column, field.type()))) return Optional.empty();
        // A row has a value in at most one of a field's columns.
        List<String> sources = columns.isEmpty()
                ? List.of("NULL")
                : columns.stream()
                        .map(column -> Lexer.quoteName(column.storedName()))
                        .toList();
        List<String> values = sources.stream()
                .map(source -> "CAST(" + source + " AS " + field.type().sql() + ")")
                .toList();
        return Optional.of(values.size() == 1 ? values.get(0) : "coalesce(" + String.join(", ", values) + ")");
    }

    private static boolean gives(Column column, FieldType wanted) {
        if (wanted.sql().startsWith("TIMESTAMP") && wanted.scale() != TimeText.PRECISION) return false;
        return switch (column.type()) {
            case BOOLEAN, DOUBLE, DATE, TIMESTAMP, JSON ->
                wanted.sql().equals(column.type().name()) && wanted.kind() != FieldType.Kind.JSONB;
            case LONG -> wanted.kind() == FieldType.Kind.INTEGER || wanted.kind() == FieldType.Kind.DOUBLE;
            case DECIMAL -> wanted.kind() == FieldType.Kind.DECIMAL && wanted.scale() == column.scale();
            case STRING -> wanted.kind() == FieldType.Kind.TEXT;
            case BINARY -> wanted.sql().equals("BLOB");
            case TIMESTAMPTZ -> wanted.sql().equals("TIMESTAMP WITH TIME ZONE");
            case STRUCT, LIST, MAP -> false;
        };
    }
}
