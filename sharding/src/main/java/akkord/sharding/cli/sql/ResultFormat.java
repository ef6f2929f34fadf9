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
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the rows of a result are printed. */
enum ResultFormat {
    TABLE,
    CSV,
    JSON;

    interface Printer {

        /** @param values in PostgreSQL's text form */
        void row(List<@Nullable String> values);

        /** Prints the rows that it has held back. */
        default void flush() {}
    }

    Printer printer(List<SqlColumn> columns, PrintWriter out) {
        return switch (this) {
            case TABLE -> new ResultTable(columns, out);
            case CSV -> {
                out.print(CsvLine.of(columns.stream().map(SqlColumn::getName).toList(), ",", ""));
                yield values -> out.print(CsvLine.of(values, ",", ""));
            }
            case JSON -> {
                JsonFactory factory = JsonFactory.builder()
                        .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
                        .build();
                yield values -> printObject(factory, columns, values, out);
            }
        };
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
