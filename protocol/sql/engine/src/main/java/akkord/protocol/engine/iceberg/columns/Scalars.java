package akkord.protocol.engine.iceberg.columns;

import akkord.protocol.engine.duckdb.TimeText;
import java.math.BigDecimal;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the values that DuckDB would read more leniently or not at all. Each method returns null for a value that does not fit. */
final class Scalars {

    private static final String DATE = "(?!0000)\\d{4}-\\d\\d-\\d\\d";
    private static final String TIME = DATE + "[T ]\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?";
    private static final Pattern DATES = Pattern.compile(DATE);
    private static final Pattern LOCAL_TIMES = Pattern.compile(TIME + "(Z|\\+00:00)?");
    private static final Pattern INSTANTS = Pattern.compile(TIME + "(Z|[-+]\\d\\d:\\d\\d)");

    private Scalars() {}

    static @Nullable String time(ColumnType type, String text) {
        Pattern form = type == ColumnType.DATE ? DATES : type == ColumnType.TIMESTAMP ? LOCAL_TIMES : INSTANTS;
        if (!form.matcher(text).matches()) return null;
        try {
            (type == ColumnType.DATE ? DateTimeFormatter.ISO_LOCAL_DATE : DateTimeFormatter.ISO_DATE_TIME)
                    .parse(text.replace(' ', 'T'));
            return TimeText.roundedField(text);
        } catch (DateTimeParseException noSuchTime) {
            return null;
        }
    }

    static @Nullable String decimal(String text, int scale) {
        try {
            BigDecimal number = new BigDecimal(text).stripTrailingZeros();
            boolean fits = number.scale() <= scale
                    && (long) number.precision() - number.scale() <= ColumnType.DECIMAL_DIGITS - scale;
            return fits || number.signum() == 0 ? number.toPlainString() : null;
        } catch (NumberFormatException | ArithmeticException hugeExponent) {
            return null;
        }
    }

    static byte @Nullable [] binary(String base64) {
        try {
            return base64.length() % 4 == 0 ? Base64.getDecoder().decode(base64) : null;
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }
}
