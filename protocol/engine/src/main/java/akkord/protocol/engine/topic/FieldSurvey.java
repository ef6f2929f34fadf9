package akkord.protocol.engine.topic;

import akkord.protocol.grpc.engine.FieldSummary;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.schemas.Field;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the names of the top-level fields in records, and the kinds of their values. */
public final class FieldSurvey {

    private static final long EXACT_IN_DOUBLE = 1L << 53;
    private static final int LONG_DIGITS = 19;

    /** Longer names get no column. Bounds what the node remembers of a topic. */
    private static final int NAME_CHARS_MAX = 255;

    private final Map<String, FieldSummary.Builder> fields = new LinkedHashMap<>();
    private final RecordDecoder decoder;
    private final int fieldsMax;
    private boolean hasEncodedKeys;

    /** The fields of the present record, which count only if all of it is valid. */
    private final List<Seen> seen = new ArrayList<>();

    private record Seen(
            String name,
            JsonToken token,
            int wholeDigits,
            int fractionDigits,
            boolean beyondDouble,
            boolean beyondLong) {}

    FieldSurvey(TopicColumns known, RecordDecoder decoder, int fieldsMax) {
        this.decoder = decoder;
        this.fieldsMax = fieldsMax;
        hasEncodedKeys = known.getHasEncodedKeys();
        for (FieldSummary field : known.getFieldsList()) fields.put(field.getName(), field.toBuilder());
    }

    /** The fields that the value's schema declares count as declared, whatever their values are. */
    void add(FetchedRecord record) {
        add(record, value -> true);
    }

    /**
     * Adds new fields and widens types, but ignores values of another kind than their column. A live query surveys only the batches
     * that have such values, so counting them would let a few outvote the others.
     */
    public void widen(FetchedRecord record) {
        add(record, this::hasKindOfColumn);
    }

    private boolean hasKindOfColumn(Seen value) {
        FieldSummary.Builder field = fields.get(value.name());
        if (field == null || field.getBooleans() + field.getNumbers() + field.getStrings() + field.getNested() == 0)
            return true;
        return switch (FieldType.of(field).kind()) {
            case BOOLEAN -> value.token().isBoolean();
            case INTEGER, DOUBLE, DECIMAL -> value.token().isNumeric();
            case TEXT, FORMATTED -> value.token() == JsonToken.VALUE_STRING;
            case JSON -> value.token().isStructStart();
        };
    }

    private void add(FetchedRecord record, Predicate<Seen> counts) {
        hasEncodedKeys = hasEncodedKeys || decoder.key(record) != null;
        RecordDecoder.Decoded decoded = decoder.value(record);
        byte[] json = decoded == null ? record.getValue().toByteArray() : decoded.json();
        seen.clear();
        if (json == null || !JsonObjects.read(json, this::see)) return;
        if (decoded != null) {
            declare(decoded.fields(), counts);
            Set<String> declared = decoded.fields().stream().map(Field::name).collect(Collectors.toSet());
            seen.removeIf(value -> declared.contains(value.name()));
        }
        for (Seen value : seen) if (counts.test(value)) count(value, "");
    }

    void declare(List<Field> declared) {
        declare(declared, value -> true);
    }

    private void declare(List<Field> declared, Predicate<Seen> counts) {
        for (Field field : declared)
            if (counts.test(sample(field)))
                count(
                        sample(field),
                        FieldType.STRINGS.containsKey(field.kind().name())
                                ? field.kind().name()
                                : "");
    }

    boolean hasEncodedKeys() {
        return hasEncodedKeys;
    }

    List<FieldSummary> summaries() {
        return fields.values().stream().map(FieldSummary.Builder::build).toList();
    }

    /** The widest value of a declared field. */
    private static Seen sample(Field field) {
        String name = field.name();
        return switch (field.kind()) {
            case BOOLEAN -> new Seen(name, JsonToken.VALUE_TRUE, 0, 0, false, false);
            case INT, LONG -> new Seen(name, JsonToken.VALUE_NUMBER_INT, LONG_DIGITS, 0, false, false);
            case FLOAT, DOUBLE ->
                new Seen(name, JsonToken.VALUE_NUMBER_FLOAT, 0, FieldType.DECIMAL_DIGITS_MAX + 1, false, false);
            case DECIMAL ->
                new Seen(
                        name,
                        JsonToken.VALUE_NUMBER_FLOAT,
                        field.precision() - field.scale(),
                        field.scale(),
                        true,
                        true);
            case JSON -> new Seen(name, JsonToken.START_OBJECT, 0, 0, false, false);
            default -> new Seen(name, JsonToken.VALUE_STRING, 0, 0, false, false);
        };
    }

    private void see(String name, JsonParser value) throws IOException {
        JsonToken token = value.currentToken();
        if (!token.isNumeric()) {
            seen.add(new Seen(name, token, 0, 0, false, false));
            return;
        }
        char[] text = value.getTextCharacters();
        int start = value.getTextOffset();
        int length = value.getTextLength();
        int sign = text[start] == '-' ? 1 : 0;
        if (token == JsonToken.VALUE_NUMBER_INT) {
            boolean beyondLong = value.getNumberType() == JsonParser.NumberType.BIG_INTEGER;
            boolean beyondDouble =
                    beyondLong || value.getLongValue() > EXACT_IN_DOUBLE || value.getLongValue() < -EXACT_IN_DOUBLE;
            seen.add(new Seen(name, token, length - sign, 0, beyondDouble, beyondLong));
            return;
        }
        int point = 0;
        boolean hasExponent = false;
        for (int at = 0; at < length; at++) {
            if (text[start + at] == '.') point = at;
            hasExponent |= text[start + at] == 'e' || text[start + at] == 'E';
        }
        int fraction = hasExponent ? FieldType.DECIMAL_DIGITS_MAX + 1 : length - point - 1;
        seen.add(new Seen(name, token, point - sign, fraction, false, false));
    }

    private void count(Seen value, String stringKind) {
        FieldSummary.Builder field = field(value.name());
        if (field == null) return;
        JsonToken token = value.token();
        if (token.isBoolean()) field.setBooleans(field.getBooleans() + 1);
        else if (token == JsonToken.VALUE_STRING)
            field.setStringKind(field.getStrings() == 0 || field.getStringKind().equals(stringKind) ? stringKind : "")
                    .setStrings(field.getStrings() + 1);
        else if (token.isStructStart()) field.setNested(field.getNested() + 1);
        else if (token.isNumeric())
            field.setNumbers(field.getNumbers() + 1)
                    .setWholeDigits(Math.max(field.getWholeDigits(), value.wholeDigits()))
                    .setFractionDigits(Math.max(field.getFractionDigits(), value.fractionDigits()))
                    .setBeyondDouble(field.getBeyondDouble() || value.beyondDouble())
                    .setBeyondLong(field.getBeyondLong() || value.beyondLong());
    }

    private FieldSummary.@Nullable Builder field(String name) {
        FieldSummary.Builder known = fields.get(name);
        if (known != null || fields.size() >= fieldsMax || name.length() > NAME_CHARS_MAX) return known;
        // A name with half a surrogate pair would change on its way to the node.
        if (!java.nio.charset.StandardCharsets.UTF_8.newEncoder().canEncode(name)) return null;
        return fields.computeIfAbsent(name, added -> FieldSummary.newBuilder().setName(added));
    }
}
