package akkord.protocol.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;

/** Compares the keywords that bound a number, a length or a count, and the patterns of strings. */
final class Bounds {

    private final Subschema reader;
    private final Values writer;
    private final List<String> reasons = new ArrayList<>();

    private Bounds(Subschema reader, Values writer) {
        this.reader = reader;
        this.writer = writer;
    }

    /** A reason for each bound of the reader that the writer's values of this kind may break. */
    static List<String> broken(Subschema reader, Values writer, ValueKind kind) {
        Bounds bounds = new Bounds(reader, writer);
        switch (kind) {
            case INTEGER, WHOLE_DECIMAL, FRACTION -> {
                bounds.number("minimum", "exclusiveMinimum", BigDecimal.ONE, kind);
                bounds.number("maximum", "exclusiveMaximum", BigDecimal.ONE.negate(), kind);
                bounds.multiple(kind);
            }
            case STRING -> {
                bounds.count("Length", 0);
                bounds.same("pattern");
            }
            case ARRAY -> {
                bounds.count("Items", 0);
                if (bounds.isSet("uniqueItems")) bounds.same("uniqueItems");
            }
            case OBJECT -> bounds.count("Properties", writer.required().size());
            case NULL, BOOLEAN -> {}
        }
        return bounds.reasons;
    }

    /** @param sign turns an upper bound into a lower one */
    private void number(String inclusive, String exclusive, BigDecimal sign, ValueKind kind) {
        for (String keyword : List.of(inclusive, exclusive)) {
            JsonNode bound = reader.values.get(keyword);
            if (bound == null) continue;
            BigDecimal needed = bound.decimalValue().multiply(sign);
            boolean isKept = false;
            for (String given : List.of(inclusive, exclusive))
                for (JsonNode value : writer.valuesOf(given))
                    isKept |= implies(
                            value.decimalValue().multiply(sign),
                            given.equals(exclusive),
                            needed,
                            keyword.equals(exclusive),
                            kind);
            if (!isKept) report(keyword);
        }
    }

    private static boolean implies(
            BigDecimal given, boolean isGivenExclusive, BigDecimal needed, boolean isNeededExclusive, ValueKind kind) {
        if (kind.isWhole())
            return leastInteger(given, isGivenExclusive).compareTo(leastInteger(needed, isNeededExclusive)) >= 0;
        int order = given.compareTo(needed);
        return order > 0 || (order == 0 && (isGivenExclusive || !isNeededExclusive));
    }

    private static BigDecimal leastInteger(BigDecimal bound, boolean isExclusive) {
        return isExclusive
                ? bound.setScale(0, RoundingMode.FLOOR).add(BigDecimal.ONE)
                : bound.setScale(0, RoundingMode.CEILING);
    }

    private void multiple(ValueKind kind) {
        JsonNode needed = reader.values.get("multipleOf");
        if (needed == null || needed.decimalValue().signum() <= 0) return;
        List<BigDecimal> given = new ArrayList<>();
        if (kind.isWhole()) given.add(BigDecimal.ONE);
        writer.valuesOf("multipleOf").forEach(value -> given.add(value.decimalValue()));
        if (given.stream()
                .noneMatch(step -> step.remainder(needed.decimalValue()).signum() == 0)) report("multipleOf");
    }

    /** @param leastKnown a lower bound that follows from other keywords */
    private void count(String of, int leastKnown) {
        JsonNode least = reader.values.get("min" + of);
        if (least != null
                && least.doubleValue() > leastKnown
                && writer.valuesOf("min" + of).stream().noneMatch(given -> given.doubleValue() >= least.doubleValue()))
            report("min" + of);
        JsonNode most = reader.values.get("max" + of);
        if (most != null
                && writer.valuesOf("max" + of).stream().noneMatch(given -> given.doubleValue() <= most.doubleValue()))
            report("max" + of);
    }

    private boolean isSet(String flag) {
        JsonNode value = reader.values.get(flag);
        return value != null && value.booleanValue();
    }

    private void same(String keyword) {
        JsonNode needed = reader.values.get(keyword);
        if (needed != null && !writer.valuesOf(keyword).contains(needed)) report(keyword);
    }

    private void report(String keyword) {
        List<JsonNode> given = writer.valuesOf(keyword);
        reasons.add("the reader's " + keyword + " is " + reader.values.get(keyword) + ", and the writer"
                + (given.isEmpty() ? " has none" : "'s is " + given.get(0)));
    }
}
