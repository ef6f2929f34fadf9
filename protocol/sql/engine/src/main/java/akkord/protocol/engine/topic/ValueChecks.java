package akkord.protocol.engine.topic;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.RowSource;
import akkord.protocol.sql.Lexer;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Makes a statement fail where it uses a bad value, and not already where it reads one. A record that a condition leaves out, or that
 * a later one of its key has replaced, then does no harm. The scan describes a record's bad values in {@link RecordColumn#BAD_VALUES},
 * as {@code ,3,7, FIELD message}, with the numbers of their fields.
 */
public final class ValueChecks {

    private final DuckSession duck;
    private final String handle;

    public ValueChecks(DuckSession duck) {
        this.duck = duck;
        handle = duck.failureHandle(description -> {
            String[] parts = description.split(" ", 3);
            return BadValue.Kind.valueOf(parts[1]).failure(parts[2]);
        });
    }

    static String describe(List<Integer> fields, BadValue first, String topic) {
        StringJoiner numbers = new StringJoiner(",", ",", ",");
        fields.forEach(field -> numbers.add(field.toString()));
        return numbers + " " + first.kind() + " " + first.message(topic);
    }

    /**
     * Returns a query for the wanted columns of a row source.
     *
     * @param choose picks rows from a query for all of them, before their values are checked
     */
    public String select(TopicTable table, RowSource rows, Predicate<String> wanted, UnaryOperator<String> choose) {
        String scan = duck.register(rows);
        String bad = RecordColumn.BAD_VALUES.columnName();
        StringJoiner checked = new StringJoiner(", ");
        for (int i = 0; i < table.fields().size(); i++) {
            String column = table.fields().get(i).column();
            if (wanted.test(column))
                checked.add("pg_checked(" + Lexer.quoteName(column) + ", " + bad + ", '," + i + ",', " + handle
                        + ") AS " + Lexer.quoteName(column));
        }
        if (checked.length() == 0) return choose.apply(table.select(scan, wanted));
        return "SELECT * EXCLUDE (" + bad + ") REPLACE (" + checked + ") FROM ("
                + choose.apply(table.selectWithBadValues(scan, wanted)) + ")";
    }

    /** Returns an expression that fails for the row of the topic at which it is evaluated. */
    public String failure(BadValue.Kind kind, String topic, String fault) {
        return "akkord_fail(concat(" + Lexer.quoteString(", " + kind + " the record of \"" + topic + "\" in partition ")
                + ", _partition, ' at offset ', _offset, " + Lexer.quoteString(" has " + fault) + "), " + handle + ")";
    }
}
