package akkord.protocol.engine.duckdb;

import com.google.common.base.Splitter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes a {@code numeric} value with the scale that it has in PostgreSQL. The planner names the candidates for that scale, with commas between
 * them: a number of digits, {@link #SHORTEST}, {@link #UNKNOWN}, or {@link #LITERAL} and a constant that the value may be.
 */
public final class NumericText {
    /** The value has no trailing zeros. */
    public static final String SHORTEST = "shortest";

    public static final String LITERAL = "=";
    /** Scales from this one on are unknown, so that sums and maximums of them stay unknown. */
    public static final int UNKNOWN = 1000;

    public static final String REFUSAL =
            "the trailing zeros that PostgreSQL would write for this numeric value are not known;"
                    + " give it a scale, as in round(value, 2) or value::numeric(20, 2), or write value::float8";

    /** Sums add whole numbers, whose last so many digits stand after the point. */
    private static final int SUM_SCALE = 100;

    /** A cast of a double to {@code numeric} keeps these digits. */
    private static final MathContext DOUBLE_DIGITS = new MathContext(15, RoundingMode.HALF_EVEN);

    private static final int QUOTIENT_DIGITS_MIN = 16;
    /** PostgreSQL stores numbers in groups of so many digits, and chooses a quotient's scale by them. */
    private static final int GROUP_DIGITS = 4;

    private NumericText() {}

    /** Returns the only candidate that fits the number, or {@link #UNKNOWN}. */
    private static int scale(String number, String candidates) {
        if (!Decimals.isFinite(number)) return 0;
        BigDecimal value = Decimals.parse(number);
        int shortest = Math.max(0, value.stripTrailingZeros().scale());
        Set<Integer> scales = new HashSet<>();
        for (String candidate : Splitter.on(',').omitEmptyStrings().split(candidates))
            if (candidate.equals(SHORTEST)) scales.add(shortest);
            else if (!candidate.startsWith(LITERAL)
                    || Decimals.parse(candidate.substring(1)).compareTo(value) == 0) scales.add(digits(candidate));
        scales.removeIf(scale -> scale < shortest);
        return scales.size() == 1 ? Math.min(UNKNOWN, scales.iterator().next()) : UNKNOWN;
    }

    /** Returns the scale of all values of a candidate, or {@link #UNKNOWN}. */
    public static int digits(String candidate) {
        if (candidate.equals(SHORTEST)) return UNKNOWN;
        return candidate.startsWith(LITERAL)
                ? Math.max(0, new BigDecimal(candidate.substring(1)).scale())
                : Integer.parseInt(candidate);
    }

    /** Returns the result of a cast to a bare {@code numeric}, or null for a text that is no number. @param type DuckDB's, of the operand */
    static @Nullable String written(String text, String type) {
        try {
            BigDecimal number =
                    Decimals.parse(text.replace("_", "").replace("\"", "").strip());
            return (type.equals("DOUBLE") ? number.round(DOUBLE_DIGITS).stripTrailingZeros() : number).toPlainString();
        } catch (NumberFormatException noNumber) {
            return null;
        }
    }

    /** Returns a text that sorts as the number does, and ends with a colon and the number. */
    static String sortKey(String number) {
        return Jsonb.SORT_KEY.of(number) + ":" + number;
    }

    static String addend(String text) {
        BigDecimal number = Decimals.parse(text);
        if (number.scale() > SUM_SCALE)
            throw new Unsupported("a sum has more than " + SUM_SCALE + " digits after the point; round its addends");
        return number.movePointRight(SUM_SCALE).toPlainString();
    }

    /** Writes a sum of results of {@link #addend}. */
    static String sum(String total, String scale) {
        return new BigDecimal(total)
                .movePointLeft(SUM_SCALE)
                .setScale(Integer.parseInt(scale), RoundingMode.HALF_UP)
                .toPlainString();
    }

    static String text(String number, String candidates) {
        if (!Decimals.isFinite(number)) return ResultType.of("DOUBLE").text(number);
        int scale = scale(number, candidates);
        if (scale == UNKNOWN) throw new Unsupported(REFUSAL);
        return Decimals.parse(number).setScale(scale, RoundingMode.UNNECESSARY).toPlainString();
    }

    /** Writes a JSON number, which has the same value without its zeros if those are not known. */
    static String json(String number, String candidates) {
        String text = text(number, scale(number, candidates) == UNKNOWN ? SHORTEST : candidates);
        return Decimals.isFinite(number) ? text : JsonText.quoted(text);
    }

    /** Computes with two results of {@link #text}. @param operation the operator, a space and the right operand */
    static String compute(String leftText, String operation) {
        String[] parts = operation.split(" ", 2);
        BigDecimal left = Decimals.parse(leftText);
        BigDecimal right = Decimals.parse(parts[1]);
        BigDecimal result =
                switch (parts[0]) {
                    case "+" -> left.add(right);
                    case "-" -> left.subtract(right);
                    case "*" -> left.multiply(right);
                    case "abs" -> right.abs();
                    case "%", "mod" ->
                        left.remainder(nonZero(right))
                                .setScale(Math.max(left.scale(), right.scale()), RoundingMode.UNNECESSARY);
                    default -> quotient(left, nonZero(right));
                };
        return result.toPlainString();
    }

    private static BigDecimal nonZero(BigDecimal divisor) {
        if (divisor.signum() == 0) throw new IllegalArgumentException("division by zero");
        return divisor;
    }

    /** Divides to as many digits as PostgreSQL does. */
    private static BigDecimal quotient(BigDecimal dividend, BigDecimal divisor) {
        int weight = weight(dividend) - weight(divisor) - (firstGroup(dividend) <= firstGroup(divisor) ? 1 : 0);
        int scale = Math.max(QUOTIENT_DIGITS_MIN - GROUP_DIGITS * weight, Math.max(dividend.scale(), divisor.scale()));
        return dividend.divide(divisor, scale, RoundingMode.HALF_UP);
    }

    private static int weight(BigDecimal number) {
        return number.signum() == 0 ? 0 : Math.floorDiv(number.precision() - number.scale() - 1, GROUP_DIGITS);
    }

    private static int firstGroup(BigDecimal number) {
        return number.abs().movePointLeft(GROUP_DIGITS * weight(number)).intValue();
    }
}
