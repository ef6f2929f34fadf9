package akkord.protocol.engine.duckdb;

import com.google.common.base.Splitter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashSet;
import java.util.Set;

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

    private static final int QUOTIENT_DIGITS_MIN = 16;
    /** PostgreSQL stores numbers in groups of so many digits, and chooses a quotient's scale by them. */
    private static final int GROUP_DIGITS = 4;

    private NumericText() {}

    /** Returns the only candidate that fits the number, or {@link #UNKNOWN}. */
    static int scale(String number, String candidates) {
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

    /** Returns the scale of a text that is cast to a bare {@code numeric}, or {@link #UNKNOWN} if that cast rounds or fails. */
    static int writtenScale(String text) {
        try {
            BigDecimal number = Decimals.parse(text.strip());
            return number.stripTrailingZeros().scale() > ResultType.BARE_NUMERIC_SCALE
                    ? UNKNOWN
                    : Math.max(0, number.scale());
        } catch (IllegalArgumentException noNumber) {
            return UNKNOWN;
        }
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

    /** Adds, subtracts or multiplies two results of {@link #text}. @param operation the operator and the right operand */
    static String compute(String leftText, String operation) {
        BigDecimal left = Decimals.parse(leftText);
        BigDecimal right = Decimals.parse(operation.substring(1));
        BigDecimal result =
                switch (operation.charAt(0)) {
                    case '+' -> left.add(right);
                    case '-' -> left.subtract(right);
                    default -> left.multiply(right);
                };
        return result.toPlainString();
    }

    /** Divides two results of {@link #text} to as many digits as PostgreSQL does. */
    static String quotient(String dividendText, String divisorText) {
        BigDecimal dividend = Decimals.parse(dividendText);
        BigDecimal divisor = Decimals.parse(divisorText);
        if (divisor.signum() == 0) throw new IllegalArgumentException("division by zero");
        int weight = weight(dividend) - weight(divisor) - (firstGroup(dividend) <= firstGroup(divisor) ? 1 : 0);
        int scale = Math.max(QUOTIENT_DIGITS_MIN - GROUP_DIGITS * weight, Math.max(dividend.scale(), divisor.scale()));
        return dividend.divide(divisor, scale, RoundingMode.HALF_UP).toPlainString();
    }

    private static int weight(BigDecimal number) {
        return number.signum() == 0 ? 0 : Math.floorDiv(number.precision() - number.scale() - 1, GROUP_DIGITS);
    }

    private static int firstGroup(BigDecimal number) {
        return number.abs().movePointLeft(GROUP_DIGITS * weight(number)).intValue();
    }
}
