package akkord.protocol.engine.duckdb;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Corrects DuckDB's text of historical dates and times, and the texts that it reads otherwise than PostgreSQL. */
public final class TimeText {
    /** The digits after the point that a time holds. */
    public static final int PRECISION = 6;

    private static final String ERA = " (BC)";
    private static final Pattern ZONED = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)( \\(BC\\))? ([\\d:.]+)([-+][\\d:]+)");

    private static final Pattern YEAR_NOT_FIRST = Pattern.compile("\\s*\\d\\d?[-/ ]");
    private static final Pattern ROUNDS_UP = Pattern.compile("\\.\\d{6}[5-9]\\d*");
    private static final Pattern CLOCK_AT_END =
            Pattern.compile("(?:(\\d{4}-\\d\\d-\\d\\d)[ T])?(\\d{1,9}):(\\d\\d?):(\\d\\d?)$");
    private static final Pattern NUMBER_AT_END = Pattern.compile("\\d{1,18}$");
    private static final int MICROS = 1_000_000;

    private TimeText() {}

    /** Returns the text that DuckDB must cast. For a date that it would misread, that is the reason, whose cast fails. */
    static String forCast(String text) {
        return YEAR_NOT_FIRST.matcher(text).lookingAt()
                ? "a date without a four-digit year at its start"
                : rounded(text);
    }

    /** Rounds the seconds of a time or an interval to microseconds, if cutting them, as DuckDB does, would give another value. */
    public static String rounded(String text) {
        Matcher fraction = ROUNDS_UP.matcher(text);
        if (!fraction.find()) return text;
        String before = text.substring(0, fraction.start());
        String after = text.substring(fraction.end());
        Matcher clock = CLOCK_AT_END.matcher(before);
        boolean isClock = clock.find();
        if (!isClock && !after.matches("(?is)\\s*s.*")) return text;
        // PostgreSQL also rounds a double, which decides the halves.
        int micros = (int) Math.rint(Double.parseDouble(fraction.group()) * MICROS);
        if (micros < MICROS)
            return before + "." + Integer.toString(MICROS + micros).substring(1) + after;
        if (!isClock)
            return NUMBER_AT_END
                            .matcher(before)
                            .replaceFirst(seconds -> Long.toString(Long.parseLong(seconds.group()) + 1))
                    + after;
        try {
            return before.substring(0, clock.start()) + nextSecond(clock) + after;
        } catch (DateTimeException invalid) {
            return text;
        }
    }

    private static String nextSecond(Matcher clock) {
        long seconds = 3600 * Long.parseLong(clock.group(2))
                + LocalTime.of(0, Integer.parseInt(clock.group(3)), Integer.parseInt(clock.group(4)))
                        .toSecondOfDay()
                + 1;
        String date = clock.group(1);
        if (date != null && seconds == 24 * 3600)
            return LocalDate.parse(date).plusDays(1).toString().replace("+", "") + " 00:00:00";
        return String.format(
                Locale.ROOT,
                "%s%02d:%02d:%02d",
                date == null ? "" : date + " ",
                seconds / 3600,
                seconds / 60 % 60,
                seconds % 60);
    }

    /** Rounds the time of a record's field. It stays in the year 9999, beyond which many readers of an Iceberg table fail. */
    public static String roundedField(String text) {
        String rounded = rounded(text);
        return rounded.startsWith("10000-") ? text : rounded;
    }

    /** Returns the expression that rounds a value to so many digits after the point. @param type as PostgreSQL's catalogue names it */
    public static String withPrecision(String value, String type, int digits) {
        return digits >= PRECISION
                ? value
                : "CAST(pg_rounded_" + type + "(" + value + ", " + (digits - PRECISION) + ") AS " + type + ")";
    }

    static String withEraLast(String time) {
        return time.contains(ERA) ? time.replace(ERA, "") + " BC" : time;
    }

    /** Adds the seconds that DuckDB drops from the offset of a local mean time. Without them the text names another instant. */
    static String withExactOffset(String time, String zone) {
        Matcher parts = ZONED.matcher(time);
        if (zone.equals("UTC") || !parts.matches()) return time;
        LocalDateTime local = parts.group(2) == null
                ? LocalDateTime.parse(parts.group(1) + "T" + parts.group(3))
                : LocalDateTime.of(1, 1, 1, 0, 0);
        int minutes = Math.abs(ZoneOffset.of(parts.group(4)).getTotalSeconds()) / 60;
        for (ZoneOffset offset :
                java.util.TimeZone.getTimeZone(zone).toZoneId().getRules().getValidOffsets(local))
            if (offset.getTotalSeconds() % 3600 != 0 && Math.abs(offset.getTotalSeconds()) / 60 == minutes)
                return time.substring(0, parts.start(4)) + offset.getId();
        return time;
    }
}
