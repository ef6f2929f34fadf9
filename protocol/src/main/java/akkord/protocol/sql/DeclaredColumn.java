package akkord.protocol.sql;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.StringJoiner;

/** A column of CREATE TABLE. Its name is that of a field of the records; {@code scale} counts only for {@code numeric}, and
 * {@code precision} is the first number after the type. */
public record DeclaredColumn(String name, SqlType type, int scale, boolean isVarchar, OptionalInt precision) {
    /** The scale of a {@code numeric} that names none. */
    public static final int USUAL_SCALE = 12;

    private static final int SCALE_MAX = 37;
    private static final Map<String, SqlType> SYNONYMS = Map.of(
            "int",
            SqlType.INT4,
            "varchar",
            SqlType.TEXT,
            "character varying",
            SqlType.TEXT,
            "decimal",
            SqlType.NUMERIC,
            "float",
            SqlType.FLOAT8,
            "double",
            SqlType.FLOAT8);

    /** Parses a list such as {@code id bigint, "unitPrice" numeric(12,2)}; none for a blank text. */
    public static List<DeclaredColumn> parse(String list) {
        Tokens in = new Tokens(list);
        Map<String, DeclaredColumn> columns = new LinkedHashMap<>();
        while (!in.atEnd()) {
            if (!columns.isEmpty()) in.expect(",");
            // Fields are matched by their spelling, so an unquoted name keeps its case.
            String name = in.peek(0).text();
            in.name();
            boolean isVarchar = in.peek(0).isAny("varchar", "character");
            SqlType type = type(in);
            OptionalInt precision = in.peek(0).is("(") && in.peek(1).text().matches("\\d{1,9}")
                    ? OptionalInt.of(Integer.parseInt(in.peek(1).text()))
                    : OptionalInt.empty();
            if (columns.put(name, new DeclaredColumn(name, type, scale(in), isVarchar, precision)) != null)
                throw new SqlFailure(SqlState.AMBIGUOUS_COLUMN, "column \"" + name + "\" is declared twice");
        }
        return List.copyOf(columns.values());
    }

    private static SqlType type(Tokens in) {
        StringJoiner words = new StringJoiner(" ", "", "").add(in.name());
        while (in.peek(0).isName()) words.add(in.name());
        String name = words.toString();
        for (SqlType type : SqlType.values())
            if (type != SqlType.INTERVAL
                    && type != SqlType.RECORD
                    && (type.typeName().equals(name) || type.longName().equals(name) || type == SYNONYMS.get(name)))
                return type;
        throw new SqlFailure(SqlState.UNDEFINED_OBJECT, "a column cannot have the type \"" + name + "\"")
                .withHint(
                        "There are boolean, bigint, numeric, double precision, text, json, bytea, uuid, date, time, timestamp and timestamptz, without constraints.");
    }

    private static int scale(Tokens in) {
        if (!in.accept("(")) return USUAL_SCALE;
        in.next();
        Token scale = in.accept(",") ? in.next() : null;
        in.expect(")");
        if (scale == null) return 0;
        if (!scale.text().matches("\\d\\d?") || Integer.parseInt(scale.text()) > SCALE_MAX)
            throw new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "the scale of a numeric is from 0 to " + SCALE_MAX);
        return Integer.parseInt(scale.text());
    }
}
