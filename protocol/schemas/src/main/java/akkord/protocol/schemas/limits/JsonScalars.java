package akkord.protocol.schemas.limits;

import akkord.protocol.schemas.InvalidPayloadException;
import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Set;

/** Reads the scalars that Avro and Protobuf share from JSON. Each method throws {@link InvalidPayloadException}. */
public final class JsonScalars {

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private JsonScalars() {}

    public static boolean flag(JsonNode value) {
        if (!value.isBoolean()) throw JsonInput.expected("true or false", value);
        return value.booleanValue();
    }

    /** An unsigned number of 64 bits may come back negative. */
    public static long integer(JsonNode value, int bits, boolean isSigned) {
        if (value.isNumber() && value.canConvertToExactIntegral()) {
            BigInteger number = value.bigIntegerValue();
            if (isSigned ? number.bitLength() < bits : number.signum() >= 0 && number.bitLength() <= bits)
                return number.longValue();
        }
        throw JsonInput.expected((isSigned ? "an" : "an unsigned") + " integer of " + bits + " bits", value);
    }

    public static double float64(JsonNode value) {
        if (value.isTextual() && NOT_FINITE.contains(value.textValue())) return Double.parseDouble(value.textValue());
        if (!value.isNumber() || Double.isInfinite(value.doubleValue())) throw JsonInput.expected("a number", value);
        return value.doubleValue();
    }

    public static float float32(JsonNode value) {
        if (!value.isNumber()) return (float) float64(value);
        if (Float.isInfinite(value.floatValue())) throw JsonInput.expected("a number that fits 32 bits", value);
        return value.floatValue();
    }

    public static String text(JsonNode value) {
        if (!value.isTextual()) throw JsonInput.expected("a string", value);
        return wellFormed(value.textValue());
    }

    /** JSON's escapes can write half of a surrogate pair, which UTF-8 cannot. */
    public static String wellFormed(String text) {
        if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE))
            throw new InvalidPayloadException("the string has an unpaired surrogate");
        return text;
    }

    /** In either alphabet of base64. */
    public static byte[] base64(JsonNode value) {
        try {
            return Base64.getDecoder().decode(text(value).replace('-', '+').replace('_', '/'));
        } catch (IllegalArgumentException | InvalidPayloadException wrong) {
            throw JsonInput.expected("a string in base64", value);
        }
    }
}
