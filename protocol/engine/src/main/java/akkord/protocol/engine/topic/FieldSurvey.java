package akkord.protocol.engine.topic;

import akkord.protocol.grpc.engine.FieldSummary;
import akkord.protocol.grpc.v1.FetchedRecord;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the names of the top-level fields in records, and the kinds of their values. */
public final class FieldSurvey {

    private static final long EXACT_IN_DOUBLE = 1L << 53;

    /** Longer names get no column. Bounds what the node remembers of a topic. */
    private static final int NAME_CHARS_MAX = 255;

    private final Map<String, FieldSummary.Builder> fields = new LinkedHashMap<>();
    private final int fieldsMax;

    /** The fields of the present record, which count only if all of it is valid. */
    private final List<Seen> seen = new ArrayList<>();

    private record Seen(
            String name,
            JsonToken token,
            int wholeDigits,
            int fractionDigits,
            boolean beyondDouble,
            boolean beyondLong) {}

    FieldSurvey(List<FieldSummary> known, int fieldsMax) {
        this.fieldsMax = fieldsMax;
        for (FieldSummary field : known) fields.put(field.getName(), field.toBuilder());
    }

    public void add(FetchedRecord record) {
        seen.clear();
        if (record.hasValue() && JsonObjects.read(record.getValue().toByteArray(), this::see))
            seen.forEach(this::count);
    }

    List<FieldSummary> summaries() {
        return fields.values().stream().map(FieldSummary.Builder::build).toList();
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

    private void count(Seen value) {
        FieldSummary.Builder field = field(value.name());
        if (field == null) return;
        JsonToken token = value.token();
        if (token.isBoolean()) field.setBooleans(field.getBooleans() + 1);
        else if (token == JsonToken.VALUE_STRING) field.setStrings(field.getStrings() + 1);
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
