package akkord.protocol.engine.duckdb;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.core.io.NumberOutput;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Decimal arithmetic on the texts of numbers. Unlike DuckDB's decimals, it has the whole range of a double. */
final class Decimals {
    /** No double has a digit further from the point. */
    private static final int SCALE_MAX = 400;

    private static final MathContext QUOTIENT_DIGITS = new MathContext(50);

    /** A double holds every integer with so many digits. */
    private static final int EXACT_DIGITS = 15;

    private Decimals() {}

    /**
     * Returns the double that is nearest to the exact result, or null for a remainder that is not defined. {@code div} is exact.
     *
     * @param operation such as {@code 0.1 + 0.2} or {@code 1.005 round 2}
     * @param onRounded called if that double has other digits than the exact result
     */
    static @Nullable String compute(String operation, Runnable onRounded) {
        String[] parts = operation.split(" ", 3);
        if (parts[1].equals("total")) return total(parts[0], parts[2], onRounded);
        if (!isFinite(parts[0]) || !isFinite(parts[2]))
            return computeNotFinite(toDouble(parts[0]), parts[1], toDouble(parts[2]));
        BigDecimal left = parse(parts[0]);
        BigDecimal right = parse(parts[2]);
        if (parts[1].equals("%") && right.signum() == 0) return null;
        if (parts[1].equals("mean")) return right.signum() == 0 ? null : mean(left, right, onRounded);
        if (right.signum() == 0 && parts[1].matches("/|div")) throw new IllegalArgumentException("division by zero");
        if (parts[1].equals("div"))
            return left.divide(right, 0, RoundingMode.DOWN).toPlainString();
        if (parts[1].equals("/")) return quotient(left, right, onRounded);
        BigDecimal exact =
                switch (parts[1]) {
                    case "+" -> left.add(right);
                    case "-" -> left.subtract(right);
                    case "*" -> left.multiply(right);
                    case "%" -> left.remainder(right);
                    case "power" -> power(left, right, onRounded);
                    case "round" -> left.setScale(scale(right), RoundingMode.HALF_UP);
                    case "trunc" -> left.setScale(scale(right), RoundingMode.DOWN);
                    default -> throw new IllegalArgumentException("unknown operator " + parts[1]);
                };
        String nearest = NumberOutput.toString(exact.doubleValue(), true);
        if (!isFinite(nearest) || new BigDecimal(nearest).compareTo(exact) != 0) onRounded.run();
        return nearest;
    }

    /** The binary quotient of two exact integers is the nearest double too, and much faster. */
    private static String quotient(BigDecimal left, BigDecimal right, Runnable onRounded) {
        int scale = Math.max(
                left.stripTrailingZeros().scale(), right.stripTrailingZeros().scale());
        BigDecimal dividend = left.movePointRight(scale).setScale(0, RoundingMode.UNNECESSARY);
        BigDecimal divisor = right.movePointRight(scale).setScale(0, RoundingMode.UNNECESSARY);
        boolean isShort = left.signum() != 0 && Math.max(dividend.precision(), divisor.precision()) <= EXACT_DIGITS;
        String nearest = NumberOutput.toString(
                isShort
                        ? (double) dividend.longValue() / divisor.longValue()
                        : left.divide(right, QUOTIENT_DIGITS).doubleValue(),
                true);
        if (!isFinite(nearest) || new BigDecimal(nearest).multiply(right).compareTo(left) != 0) onRounded.run();
        return nearest;
    }

    private static BigDecimal power(BigDecimal base, BigDecimal exponent, Runnable onRounded) {
        double binary = Math.pow(base.doubleValue(), exponent.doubleValue());
        if (!Double.isFinite(binary))
            throw new SqlFailure(SqlState.DATA_EXCEPTION, "the power is undefined or out of range");
        if (exponent.stripTrailingZeros().scale() <= 0 && Math.abs(exponent.doubleValue()) <= SCALE_MAX)
            return base.pow(exponent.intValue(), QUOTIENT_DIGITS);
        onRounded.run();
        return new BigDecimal(NumberOutput.toString(binary, true));
    }

    /** Adds a decimal sum and a binary one. Each is empty if it had no addends. */
    private static @Nullable String total(String decimal, String binary, Runnable onRounded) {
        if (binary.isEmpty()) return decimal.isEmpty() ? null : compute(decimal + " + 0", onRounded);
        onRounded.run();
        return decimal.isEmpty() ? binary : compute(decimal + " + " + binary, onRounded);
    }

    /** A mean may have endless digits, so it counts as rounded only if it lacks some of the places that its sum has. */
    private static String mean(BigDecimal sum, BigDecimal count, Runnable onRounded) {
        BigDecimal exact = sum.divide(count, QUOTIENT_DIGITS);
        String nearest = NumberOutput.toString(exact.doubleValue(), true);
        BigDecimal halfOfLastPlace =
                BigDecimal.valueOf(5, sum.stripTrailingZeros().scale() + 1);
        if (new BigDecimal(nearest).subtract(exact).abs().compareTo(halfOfLastPlace) >= 0) onRounded.run();
        return nearest;
    }

    /** Returns the number without an exponent. */
    static String plain(String number) {
        return isFinite(number) ? parse(number).toPlainString() : number;
    }

    private static @Nullable String computeNotFinite(double left, String operator, double right) {
        return switch (operator) {
            case "+" -> Double.toString(left + right);
            case "-" -> Double.toString(left - right);
            case "*" -> Double.toString(left * right);
            case "/", "div" -> Double.toString(left / right);
            case "%" -> null;
            case "power" -> Double.toString(Math.pow(left, right));
            default -> Double.toString(left);
        };
    }

    static BigDecimal parse(String text) {
        if (text.length() <= SCALE_MAX) {
            BigDecimal number = new BigDecimal(text);
            if (Math.abs((long) number.scale()) <= SCALE_MAX) return number;
        }
        throw new IllegalArgumentException("a number has more than " + SCALE_MAX + " digits");
    }

    private static int scale(BigDecimal digits) {
        return (int) Math.max(-SCALE_MAX, Math.min(SCALE_MAX, digits.doubleValue()));
    }

    static boolean isFinite(String number) {
        return Character.isDigit(number.charAt(number.length() - 1));
    }

    private static double toDouble(String number) {
        return Double.parseDouble(number.replace("inf", "Infinity").replace("nan", "NaN"));
    }
}
