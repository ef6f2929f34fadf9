package akkord.protocol.engine.iceberg.columns;

import akkord.protocol.schemas.Field;
import akkord.protocol.schemas.Shape;
import akkord.protocol.sql.DeclaredColumn;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the columns that a schema or CREATE TABLE declares, and follows a schema's renames. */
public record Declarations(Columns columns) {

    /** @param containing the identities of the types around a value */
    private record Place(Column parent, List<Object> containing, boolean isCurrent) {

        Place inside(Column column, Shape shape) {
            return new Place(
                    column,
                    Stream.concat(containing.stream(), Stream.of(shape.identity()))
                            .toList(),
                    isCurrent);
        }
    }

    /** For the schema against which values are resolved. A field of another type than before gets a further column. */
    public void current(List<Shape> fields) {
        declare(new Place(columns.root, List.of(), true), fields);
    }

    /** For a schema that records were written with. Only adds the fields that have no column. */
    void earlier(List<Shape> fields) {
        declare(new Place(columns.root, List.of(), false), fields);
    }

    /** For the topic's setting {@code akkord.sql.columns}. */
    public void ofSql(String declared) {
        current(DeclaredColumn.parse(declared).stream()
                .map(column -> Shape.scalar(
                        new Field(column.name(), kind(column), ColumnType.DECIMAL_DIGITS, column.scale()), Set.of()))
                .toList());
    }

    private static Field.Kind kind(DeclaredColumn column) {
        return switch (column.type()) {
            case BOOL -> Field.Kind.BOOLEAN;
            case INT2, INT4, INT8 -> Field.Kind.LONG;
            case FLOAT4, FLOAT8 -> Field.Kind.DOUBLE;
            case NUMERIC -> Field.Kind.DECIMAL;
            case JSON, JSONB -> Field.Kind.JSON;
            case BYTEA -> Field.Kind.BYTES;
            case DATE -> Field.Kind.DATE;
            case TIMESTAMP -> Field.Kind.LOCAL_TIMESTAMP;
            case TIMESTAMPTZ -> Field.Kind.TIMESTAMP;
            case UUID, TIME, TEXT, INTERVAL, RECORD -> Field.Kind.STRING;
        };
    }

    private void declare(Place place, List<Shape> shapes) {
        Set<String> names = shapes.stream().map(shape -> shape.field().name()).collect(Collectors.toSet());
        for (Shape shape : shapes)
            declare(place, place.parent().type == ColumnType.STRUCT ? fieldOf(place, shape, names) : "", shape);
    }

    /** Returns the field under which the shape's columns are kept, after renaming them if the shape has a new name. */
    private String fieldOf(Place place, Shape shape, Set<String> siblings) {
        String name = shape.field().name();
        if (place.parent().byField.containsKey(name)) return name;
        for (Column known : place.parent().children) {
            if (siblings.contains(known.field)) continue;
            if (known.aliases.contains(name)) return known.field;
            if (!shape.aliases().contains(known.field) && Collections.disjoint(shape.aliases(), known.aliases))
                continue;
            if (place.isCurrent()) columns.rename(place.parent(), known.field, name);
            else known.aliases.add(name);
            return known.field;
        }
        return name;
    }

    private void declare(Place place, String field, Shape shape) {
        boolean isEndless = place.containing().size() >= Columns.DEPTH_MAX
                || place.containing().contains(shape.identity());
        ColumnType type = isEndless && shape.form() != Shape.Form.SCALAR ? ColumnType.JSON : ColumnType.of(shape);
        int scale = type == ColumnType.DECIMAL ? shape.field().scale() : 0;
        List<Column> known = place.parent().byField.getOrDefault(field, List.of());
        Column column = known.stream()
                .filter(each -> holds(each, type, scale, shape))
                .findFirst()
                .orElse(null);
        if (column == null && (known.isEmpty() || (place.isCurrent() && place.parent().type == ColumnType.STRUCT)))
            column = columns.add(place.parent(), field, type, scale);
        if (column == null) return;
        column.votes = null;
        column.aliases.addAll(shape.aliases());
        if (place.isCurrent() && known.size() > 1) Collections.swap(known, 0, known.indexOf(column));
        if (type.isNested())
            declare(place.inside(column, shape), shape.children().get());
    }

    /** A list or a map has only one type of element, so a change of that needs another column too. */
    private static boolean holds(Column column, ColumnType type, int scale, Shape shape) {
        if (column.type != type || column.scale < scale) return false;
        if (type == ColumnType.STRUCT || column.children.isEmpty() || column.children.get(0).type == ColumnType.JSON)
            return true;
        Shape element = shape.children().get().get(0);
        return holds(
                column.children.get(0), ColumnType.of(element), element.field().scale(), element);
    }
}
