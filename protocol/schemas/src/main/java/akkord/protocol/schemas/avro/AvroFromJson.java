package akkord.protocol.schemas.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.limits.JsonInput;
import akkord.protocol.schemas.limits.JsonScalars;
import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/** Encodes one JSON value. A union's value may be wrapped in its branch's name or not, in either style. */
final class AvroFromJson {

    private final AvroOutput out = new AvroOutput();
    private final SchemaLimits limits;
    private final Steps steps;

    AvroFromJson(SchemaLimits limits, Steps steps) {
        this.limits = limits;
        this.steps = steps;
    }

    byte[] encode(Schema type, JsonNode value, JsonStyle style) {
        write(type, value, style, 0);
        return out.toByteArray();
    }

    /** Whether the field has a default that is a value of its type. */
    static boolean hasValidDefault(Schema.Field field, SchemaLimits limits, Steps steps) {
        if (!field.hasDefaultValue()) return false;
        try {
            new AvroFromJson(limits, steps).write(field.schema(), Accessor.defaultValue(field), JsonStyle.STANDARD, 0);
            return true;
        } catch (InvalidPayloadException invalid) {
            return false;
        }
    }

    private void write(Schema type, JsonNode value, JsonStyle style, int depth) {
        steps.take(value.isTextual() ? 1 + value.textValue().length() / 16 : 1);
        // Defaults can make a payload far larger than its JSON.
        if (out.size() > limits.decodedBytesMax())
            throw new InvalidPayloadException(
                    "it is too large; " + SchemaLimits.limit("max-decoded-size", limits.decodedBytesMax()));
        switch (type.getType()) {
            case NULL -> {
                if (!value.isNull()) throw JsonInput.expected("null", value);
            }
            case BOOLEAN -> out.write(JsonScalars.flag(value) ? 1 : 0);
            case INT -> out.int64(integer(type, value, Integer.SIZE));
            case LONG -> out.int64(integer(type, value, Long.SIZE));
            case FLOAT -> out.littleEndian(Float.floatToIntBits(JsonScalars.float32(value)), Float.BYTES);
            case DOUBLE -> out.littleEndian(Double.doubleToLongBits(JsonScalars.float64(value)), Double.BYTES);
            case STRING -> out.sized(JsonScalars.text(value).getBytes(UTF_8));
            case BYTES -> out.sized(bytes(type, value, style));
            case FIXED -> fixed(type, value, style);
            case ENUM -> symbol(type, value);
            case UNION -> union(type, value, style, depth);
            case RECORD -> record(type, value, style, AvroCheck.deeper(depth, limits.payloadDepthMax()));
            case ARRAY -> array(type, value, style, AvroCheck.deeper(depth, limits.payloadDepthMax()));
            case MAP -> map(type, value, style, AvroCheck.deeper(depth, limits.payloadDepthMax()));
        }
    }

    private static long integer(Schema type, JsonNode value, int bits) {
        AvroTime time = value.isTextual() ? AvroTime.of(type) : null;
        return time == null ? JsonScalars.integer(value, bits, true) : time.parse(value.textValue());
    }

    private static byte[] bytes(Schema type, JsonNode value, JsonStyle style) {
        if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal
                && (value.isNumber() || style == JsonStyle.PLAIN)) return unscaled(decimal, value);
        if (style == JsonStyle.PLAIN) return JsonScalars.base64(value);
        String text = JsonScalars.text(value);
        if (text.chars().anyMatch(unit -> unit > 0xff))
            throw JsonInput.expected("a string with one character from U+0000 to U+00FF for each byte", value);
        return text.getBytes(ISO_8859_1);
    }

    private static byte[] unscaled(LogicalTypes.Decimal type, JsonNode value) {
        if (value.isNumber() && type.getScale() <= JsonInput.EXPONENT_MAX) {
            BigDecimal number = value.decimalValue().stripTrailingZeros();
            if (number.scale() <= type.getScale()) {
                BigDecimal scaled = number.setScale(type.getScale());
                if (scaled.precision() <= type.getPrecision())
                    return scaled.unscaledValue().toByteArray();
            }
        }
        throw JsonInput.expected(
                "a number of at most " + type.getPrecision() + " digits, " + type.getScale()
                        + " of them after the point",
                value);
    }

    private void fixed(Schema type, JsonNode value, JsonStyle style) {
        byte[] bytes = bytes(type, value, style);
        int missing = type.getFixedSize() - bytes.length;
        if (missing < 0 || (missing > 0 && !value.isNumber()))
            throw new InvalidPayloadException("expected " + type.getFixedSize() + " bytes, found " + bytes.length);
        steps.take(missing);
        for (int i = 0; i < missing; i++) out.write(bytes[0] < 0 ? 0xff : 0);
        out.writeBytes(bytes);
    }

    private void symbol(Schema type, JsonNode value) {
        if (!value.isTextual() || !type.hasEnumSymbol(value.textValue())) {
            List<String> symbols = type.getEnumSymbols();
            throw JsonInput.expected(
                    symbols.size() > 20 ? "a symbol of " + type.getName() : "one of " + String.join(", ", symbols),
                    value);
        }
        out.int64(type.getEnumOrdinal(value.textValue()));
    }

    private record Choice(int branch, JsonNode value) {}

    /** Takes the first branch that fits. If none does, reports the fault that lies deepest. */
    private void union(Schema type, JsonNode value, JsonStyle style, int depth) {
        int start = out.size();
        InvalidPayloadException deepest = null;
        List<Choice> choices = choices(type, value, style);
        for (Choice choice : choices) {
            try {
                out.int64(choice.branch());
                write(type.getTypes().get(choice.branch()), choice.value(), style, depth);
                return;
            } catch (InvalidPayloadException wrong) {
                out.truncate(start);
                if (deepest == null || wrong.field().length() > deepest.field().length()) deepest = wrong;
            }
        }
        if (deepest != null && (choices.size() == 1 || !deepest.field().isEmpty())) throw deepest;
        throw JsonInput.expected(AvroCompatibility.describe(type), value);
    }

    private List<Choice> choices(Schema union, JsonNode value, JsonStyle style) {
        List<Schema> branches = union.getTypes();
        steps.take(branches.size());
        List<Choice> choices = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++)
            if (value.isNull() == (branches.get(i).getType() == Schema.Type.NULL)) choices.add(new Choice(i, value));
        choices.sort(Comparator.comparing(choice -> isLastResort(branches.get(choice.branch()))));
        Choice wrapped = wrapped(branches, value);
        if (wrapped != null) choices.add(style == JsonStyle.PLAIN ? choices.size() : 0, wrapped);
        return choices;
    }

    /** A float rounds what another branch may keep exact, and many strings happen to be base64. */
    private static boolean isLastResort(Schema branch) {
        return switch (branch.getType()) {
            case FLOAT, BYTES, FIXED -> true;
            default -> false;
        };
    }

    private static @Nullable Choice wrapped(List<Schema> branches, JsonNode value) {
        if (!value.isObject() || value.size() != 1) return null;
        for (int i = 0; i < branches.size(); i++) {
            JsonNode inner = value.get(branches.get(i).getFullName());
            if (inner != null) return new Choice(i, inner);
        }
        return null;
    }

    private void record(Schema type, JsonNode value, JsonStyle style, int depth) {
        if (!value.isObject()) throw JsonInput.expected("an object", value);
        for (Map.Entry<String, JsonNode> member : value.properties())
            if (type.getField(member.getKey()) == null)
                throw new InvalidPayloadException(type.getName() + " has no such field").inField(member.getKey());
        for (Schema.Field field : type.getFields()) {
            try {
                JsonNode given = value.get(field.name());
                if (given != null) write(field.schema(), given, style, depth);
                else write(field.schema(), fallback(field), JsonStyle.STANDARD, depth);
            } catch (InvalidPayloadException wrong) {
                throw wrong.inField(field.name());
            }
        }
    }

    private static JsonNode fallback(Schema.Field field) {
        if (field.hasDefaultValue()) return Accessor.defaultValue(field);
        if (field.schema().isNullable()) return NullNode.getInstance();
        throw new InvalidPayloadException("it is missing and has no default");
    }

    private void array(Schema type, JsonNode value, JsonStyle style, int depth) {
        if (!value.isArray()) throw JsonInput.expected("an array", value);
        if (!value.isEmpty()) out.int64(value.size());
        for (int i = 0; i < value.size(); i++) {
            try {
                write(type.getElementType(), value.get(i), style, depth);
            } catch (InvalidPayloadException wrong) {
                throw wrong.inElement(i);
            }
        }
        out.int64(0);
    }

    private void map(Schema type, JsonNode value, JsonStyle style, int depth) {
        if (!value.isObject()) throw JsonInput.expected("an object", value);
        if (!value.isEmpty()) out.int64(value.size());
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            try {
                steps.take(entry.getKey().length() / 16);
                out.sized(JsonScalars.wellFormed(entry.getKey()).getBytes(UTF_8));
                write(type.getValueType(), entry.getValue(), style, depth);
            } catch (InvalidPayloadException wrong) {
                throw wrong.inField(entry.getKey());
            }
        }
        out.int64(0);
    }
}
