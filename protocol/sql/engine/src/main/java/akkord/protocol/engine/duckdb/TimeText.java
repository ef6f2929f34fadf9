package akkord.protocol.engine.duckdb;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Corrects DuckDB's text of historical dates and times, and finds texts that it reads otherwise than PostgreSQL. */
final class TimeText {
    private static final String ERA = " (BC)";
    private static final Pattern ZONED = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)( \\(BC\\))? ([\\d:.]+)([-+][\\d:]+)");

    private static final Pattern YEAR_NOT_FIRST = Pattern.compile("\\s*\\d\\d?[-/ ]");
    private static final Pattern ROUNDS_UP = Pattern.compile("\\.\\d{6}[5-9]");

    private TimeText() {}

    /** Returns why the text is refused as a timestamp, or null. @param onCut runs if DuckDB cuts digits that PostgreSQL rounds up */
    static @Nullable String fault(String text, Runnable onCut) {
        if (YEAR_NOT_FIRST.matcher(text).lookingAt()) return "a date without a four-digit year at its start";
        if (ROUNDS_UP.matcher(text).find()) onCut.run();
        return null;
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
