package akkord.protocol.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The kinds of JSON values. Each value has exactly one. */
enum ValueKind {
    NULL("null"),
    BOOLEAN("a boolean"),
    INTEGER("an integer"),
    /** An integer since draft 6, but not in draft 4. */
    WHOLE_DECIMAL("a whole number that is written like 1.0"),
    FRACTION("a number with a fraction"),
    STRING("a string"),
    ARRAY("an array"),
    OBJECT("an object");

    private final String phrase;

    ValueKind(String phrase) {
        this.phrase = phrase;
    }

    String phrase() {
        return phrase;
    }

    boolean isWhole() {
        return this == INTEGER || this == WHOLE_DECIMAL;
    }

    static ValueKind of(JsonNode value) {
        return switch (value.getNodeType()) {
            case BOOLEAN -> BOOLEAN;
            case NUMBER ->
                value.isIntegralNumber() ? INTEGER : value.canConvertToExactIntegral() ? WHOLE_DECIMAL : FRACTION;
            case STRING -> STRING;
            case ARRAY -> ARRAY;
            case OBJECT -> OBJECT;
            default -> NULL;
        };
    }

    /** The kinds that the subschema's own {@code type} allows. */
    static Set<ValueKind> allowedBy(Subschema schema) {
        if (schema == Subschema.NOTHING) return EnumSet.noneOf(ValueKind.class);
        JsonNode type = schema.values.get("type");
        if (type == null) return EnumSet.allOf(ValueKind.class);
        Set<ValueKind> kinds = EnumSet.noneOf(ValueKind.class);
        for (JsonNode name : type.isArray() ? type : List.of(type)) {
            if (name.asText().equals("number")) kinds.addAll(List.of(INTEGER, WHOLE_DECIMAL, FRACTION));
            if (name.asText().equals("integer") && !schema.values.containsKey(Subschema.NO_WHOLE_DECIMALS))
                kinds.add(WHOLE_DECIMAL);
            for (ValueKind kind : values()) if (kind.name().equalsIgnoreCase(name.asText())) kinds.add(kind);
        }
        return kinds;
    }
}
