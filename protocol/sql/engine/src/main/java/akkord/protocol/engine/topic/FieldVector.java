package akkord.protocol.engine.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.engine.duckdb.ResultType;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.duckdb.DuckDBWritableVector;

/** The values of one field for a chunk of rows. A row is NULL until it gets a value. */
final class FieldVector {

    private static final JsonFactory JSON = new JsonFactory();
    private static final Set<FieldType.Kind> UNQUOTED_KINDS =
            EnumSet.of(FieldType.Kind.BOOLEAN, FieldType.Kind.INTEGER, FieldType.Kind.DOUBLE, FieldType.Kind.DECIMAL);
    private static final Pattern NUMBER_OR_BOOLEAN =
            Pattern.compile("true|false|-?(0|[1-9]\\d{0,99})(\\.\\d{1,100})?([eE][-+]?\\d{1,3})?");

    private final FieldType type;
    private final boolean isInferred;
    private final boolean isDeclared;
    private final TopicTable.Field field;
    private boolean isRounded;
    private final boolean[] present;

    /** Booleans, integers, or the bits of doubles. */
    private final long[] numbers;

    private final byte[][] texts;

    /** The field's position in its table. */
    final int number;

    FieldVector(TopicTable.Field field, int number, int rows) {
        this.field = field;
        this.number = number;
        type = field.type();
        isInferred = field.isInferred();
        isDeclared = field.declared().isPresent();
        present = new boolean[rows];
        numbers = new long[rows];
        texts = new byte[rows][];
    }

    String column() {
        return field.column();
    }

    /** Describes the value for which {@link #read} has just returned false. */
    BadValue misfit(int partition, long offset) {
        String fault = "a field \"" + field.name() + "\" ";
        String whenLenient;
        if (isRounded) {
            fault += "with more digits than double precision holds";
            whenLenient = ", which is rounded";
        } else {
            fault += "that is not "
                    + switch (type.kind()) {
                        case TEXT -> "a string";
                        case JSON -> "an object or an array";
                        default ->
                            "of the type " + ResultType.of(type.sql()).element().longName();
                    };
            whenLenient = ", and is read as "
                    + switch (type.kind()) {
                        case TEXT -> "its JSON text";
                        case JSON -> "json";
                        default -> "NULL";
                    }
                    + (isInferred
                            ? "; other records gave the column its type, and CREATE TABLE can declare another"
                            : "");
        }
        return new BadValue(BadValue.Kind.FIELD, partition, offset, fault, whenLenient, List.of(field.column()));
    }

    void clear(int row) {
        present[row] = false;
    }

    /** False if the value does not have the column's type. @param json what the parser reads */
    boolean read(int row, JsonParser value, byte[] json, boolean isDecoded) throws IOException {
        JsonToken token = value.currentToken();
        clear(row);
        isRounded = false;
        if (token == JsonToken.VALUE_NULL) return true;
        if (token == JsonToken.VALUE_STRING && isDeclared && UNQUOTED_KINDS.contains(type.kind()))
            return readUnquoted(row, value.getText());
        return switch (type.kind()) {
            case BOOLEAN -> token.isBoolean() && set(row, value.getBooleanValue() ? 1 : 0);
            case INTEGER ->
                token == JsonToken.VALUE_NUMBER_INT
                        ? value.getNumberType() != JsonParser.NumberType.BIG_INTEGER && set(row, value.getLongValue())
                        : token.isNumeric() && !isInferred && setWhole(row, value);
            case DOUBLE -> token.isNumeric() ? setDouble(row, value) : isDecoded && setNotFinite(row, value.getText());
            case FORMATTED ->
                token == JsonToken.VALUE_STRING
                        && type.isWellFormed(value.getText())
                        && set(row, type.rounded(value.getText()).getBytes(UTF_8));
            case DECIMAL -> token.isNumeric() && setDecimal(row, value);
            case TEXT -> {
                set(
                        row,
                        token.isStructStart()
                                ? raw(value, json)
                                : value.getText().getBytes(UTF_8));
                yield token == JsonToken.VALUE_STRING || isDeclared;
            }
            case JSON, JSONB -> set(row, raw(value, json)) && (token.isStructStart() || !isInferred);
        };
    }

    /** A declared column also takes its values in quotes, such as "100". */
    private boolean readUnquoted(int row, String text) throws IOException {
        String unquoted = text.strip();
        if (!NUMBER_OR_BOOLEAN.matcher(unquoted).matches()) return false;
        byte[] json = unquoted.getBytes(UTF_8);
        try (JsonParser value = JSON.createParser(json)) {
            value.nextToken();
            return read(row, value, json, false);
        }
    }

    void flush(DuckDBWritableVector vector, int rows) {
        switch (type.kind()) {
            case BOOLEAN, INTEGER, DOUBLE -> {
                for (int row = 0; row < rows; row++) flushNumber(vector, row);
            }
            default -> {
                byte[][] values = new byte[rows][];
                for (int row = 0; row < rows; row++) if (present[row]) values[row] = texts[row];
                vector.setStringUtf8Batch(0, values);
                Arrays.fill(texts, 0, rows, null);
            }
        }
    }

    private void flushNumber(DuckDBWritableVector vector, int row) {
        if (!present[row]) vector.setNull(row);
        else if (type.kind() == FieldType.Kind.INTEGER) vector.setLong(row, numbers[row]);
        else if (type.kind() == FieldType.Kind.DOUBLE) vector.setDouble(row, Double.longBitsToDouble(numbers[row]));
        else vector.setBoolean(row, numbers[row] != 0);
    }

    /** Takes 5.0 and 1e3, which are integers in JSON Schema. An inferred column widens instead. */
    private boolean setWhole(int row, JsonParser number) throws IOException {
        try {
            return Math.abs(number.getDoubleValue()) <= 0x1p63
                    && set(row, new BigDecimal(number.getText()).longValueExact());
        } catch (NumberFormatException | ArithmeticException noLong) {
            return false;
        }
    }

    private boolean setDouble(int row, JsonParser number) throws IOException {
        isRounded = !NumberSize.fitsDouble(number) && (!isDeclared || !Double.isFinite(number.getDoubleValue()));
        return setDouble(row, number.getDoubleValue()) && !isRounded;
    }

    private boolean setDouble(int row, double number) {
        return set(row, Double.doubleToRawLongBits(number));
    }

    /** JSON has no such numbers, so decoding writes them as strings. */
    private boolean setNotFinite(int row, String text) {
        return text.matches("NaN|-?Infinity") && setDouble(row, Double.parseDouble(text));
    }

    private boolean setDecimal(int row, JsonParser value) throws IOException {
        BigDecimal number;
        try {
            number = new BigDecimal(value.getText()).stripTrailingZeros();
        } catch (NumberFormatException hugeExponent) {
            return false;
        }
        return number.scale() <= type.scale()
                && (long) number.precision() - number.scale() <= FieldType.DECIMAL_DIGITS_MAX - type.scale()
                && set(row, number.toPlainString().getBytes(UTF_8));
    }

    private boolean set(int row, long number) {
        numbers[row] = number;
        return present[row] = true;
    }

    private boolean set(int row, byte[] text) {
        texts[row] = text;
        return present[row] = true;
    }

    /** The value as it is written. */
    private static byte[] raw(JsonParser value, byte[] json) throws IOException {
        if (!value.currentToken().isStructStart() && !value.hasToken(JsonToken.VALUE_STRING))
            return value.getText().getBytes(UTF_8);
        int start = (int) value.currentTokenLocation().getByteOffset();
        value.skipChildren().finishToken();
        return Arrays.copyOfRange(json, start, (int) value.currentLocation().getByteOffset());
    }
}
