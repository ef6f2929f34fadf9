package akkord.sharding.cli.sql;

import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.sql.CsvLine;
import akkord.protocol.sql.JsonValues;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How the rows of a result are printed. */
enum ResultFormat {
    TABLE,
    CSV,
    /** The same as {@link #CSV}. */
    RAW_CSV,
    /** CSV with an apostrophe before each text that a spreadsheet would run as a formula. */
    SPREADSHEET,
    JSON;

    /** The start of a text that a spreadsheet evaluates. A number with a sign is harmless. */
    private static final Pattern FORMULA = Pattern.compile("[\\t\\r]|\\s*(?:[=@]|[-+](?![\\d.]*\\z))");

    interface Printer {

        /** @param values in PostgreSQL's text form */
        void row(List<@Nullable String> values);

        /** Prints the rows that it has held back. */
        default void flush() {}
    }

    Printer printer(List<SqlColumn> columns, PrintWriter out) {
        return switch (this) {
            case TABLE -> new ResultTable(columns, out);
            case CSV, RAW_CSV, SPREADSHEET -> {
                out.print(csv(columns.stream().map(SqlColumn::getName).toList(), column -> true));
                yield values -> out.print(csv(values, column -> List.of("text", "json")
                        .contains(columns.get(column).getType())));
            }
            case JSON -> {
                JsonFactory factory = JsonFactory.builder()
                        .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                        .build();
                yield values -> printObject(factory, columns, values, out);
            }
        };
    }

    private String csv(List<@Nullable String> values, IntPredicate isText) {
        List<@Nullable String> cells = new ArrayList<>(values);
        for (int i = 0; this == SPREADSHEET && i < cells.size(); i++) {
            String value = cells.get(i);
            if (value != null && isText.test(i) && FORMULA.matcher(value).lookingAt()) cells.set(i, "'" + value);
        }
        return CsvLine.of(cells, ",", "");
    }

    private static void printObject(
            JsonFactory factory, List<SqlColumn> columns, List<@Nullable String> values, PrintWriter out) {
        try (JsonGenerator json = factory.createGenerator(out)) {
            json.writeStartObject();
            for (int i = 0; i < columns.size(); i++) {
                json.writeFieldName(columns.get(i).getName());
                JsonValues.write(json, columns.get(i).getType(), values.get(i));
            }
            json.writeEndObject();
            json.writeRaw('\n');
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }
}
