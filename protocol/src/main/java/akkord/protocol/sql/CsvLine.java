package akkord.protocol.sql;

import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A row as PostgreSQL's COPY writes it in CSV. */
public final class CsvLine {

    private CsvLine() {}

    /** Ends with a line feed. A value that equals {@code nullText} is quoted, which tells it from NULL. */
    public static String of(List<@Nullable String> values, String delimiter, String nullText) {
        StringJoiner line = new StringJoiner(delimiter, "", "\n");
        for (String value : values) {
            if (value == null) line.add(nullText);
            else if (value.equals(nullText)
                    || List.of(delimiter, "\"", "\n", "\r").stream().anyMatch(value::contains))
                line.add('"' + value.replace("\"", "\"\"") + '"');
            else line.add(value);
        }
        return line.toString();
    }
}
