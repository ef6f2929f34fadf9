package akkord.protocol.door.postgres.session;

import akkord.protocol.sql.CsvLine;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The text or CSV format of {@code COPY ... TO STDOUT}. */
record CopyFormat(boolean isCsv, boolean hasHeader, String delimiter, String nullText) {

    /** Reads the options, in parentheses or in the older syntax without them. */
    static CopyFormat parse(Tokens in) {
        boolean isCsv = false;
        boolean hasHeader = false;
        String delimiter = null;
        String nullText = null;
        while (!in.atEnd()) {
            Token option = in.next();
            if (option.isAny("with", "(", ",", ")", "format") || option.name().equals("text")) continue;
            if (option.name().equals("csv")) isCsv = true;
            else if (option.is("header"))
                hasHeader = !in.peek(0).isAny("true", "on", "false", "off")
                        || in.next().isAny("true", "on");
            else if (option.is("delimiter")) delimiter = string(in);
            else if (option.is("null")) nullText = string(in);
            else
                throw new SqlFailure(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "COPY takes the options FORMAT (text or csv), HEADER, DELIMITER and NULL")
                        .at(in.position(option));
        }
        if (delimiter != null && !delimiter.matches("[^\\r\\n\"\\\\a-z0-9]"))
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE, "the COPY delimiter must be one punctuation mark, space or tab");
        return new CopyFormat(
                isCsv,
                hasHeader,
                delimiter != null ? delimiter : isCsv ? "," : "\t",
                nullText != null ? nullText : isCsv ? "" : "\\N");
    }

    private static String string(Tokens in) {
        in.accept("as");
        if (in.peek(0).kind() != Token.Kind.STRING) throw in.syntaxError(in.peek(0));
        return in.next().text();
    }

    String line(List<@Nullable String> values) {
        if (isCsv) return CsvLine.of(values, delimiter, nullText);
        StringJoiner line = new StringJoiner(delimiter, "", "\n");
        for (String value : values) line.add(value == null ? nullText : escaped(value));
        return line.toString();
    }

    private String escaped(String value) {
        return value.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t")
                .replace(delimiter, "\\" + delimiter);
    }
}
