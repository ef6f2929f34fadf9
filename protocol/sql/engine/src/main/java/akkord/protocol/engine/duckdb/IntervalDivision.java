package akkord.protocol.engine.duckdb;

/** Divides an interval. As in PostgreSQL, the fraction of a month becomes days, 30 to a month, and that of a day becomes seconds. */
final class IntervalDivision {
    private static final int DAY_SECONDS = 86_400;
    private static final double MILLION = 1e6;

    private IntervalDivision() {}

    /** Returns a text that DuckDB casts to the quotient. @param interval months, days and microseconds, with spaces between them */
    static String divide(String interval, String divisorText) {
        double divisor = Double.parseDouble(divisorText.replace("inf", "Infinity"));
        if (divisor == 0) throw new IllegalArgumentException("division by zero");
        String[] parts = interval.split(" ", -1);
        double months = Double.parseDouble(parts[0]) / divisor;
        double days = Double.parseDouble(parts[1]) / divisor;
        double carriedDays = toSixDigits(months % 1 * 30);
        double carriedSeconds = toSixDigits((days % 1 + carriedDays % 1) * DAY_SECONDS);
        double micros = Math.rint(Double.parseDouble(parts[2]) / divisor + carriedSeconds % DAY_SECONDS * MILLION);
        if (Math.abs(micros) >= 0x1p63 || Math.max(Math.abs(months), Math.abs(days)) > Integer.MAX_VALUE)
            throw new IllegalArgumentException("interval out of range");
        long wholeDays = (long) days + (long) carriedDays + (long) (carriedSeconds / DAY_SECONDS);
        return (long) months + " months " + wholeDays + " days " + (long) micros + " microseconds";
    }

    private static double toSixDigits(double value) {
        return Math.rint(value * MILLION) / MILLION;
    }
}
