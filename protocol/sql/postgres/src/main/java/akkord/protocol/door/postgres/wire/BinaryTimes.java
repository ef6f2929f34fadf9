package akkord.protocol.door.postgres.wire;

import io.netty.buffer.ByteBuf;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The binary forms of dates and times count days or microseconds from 2000-01-01. The extreme values mean infinity. */
final class BinaryTimes {

    private static final LocalDateTime EPOCH = LocalDateTime.of(2000, 1, 1, 0, 0);
    private static final long SECOND_MICROS = 1_000_000;
    private static final long DAY_MICROS = 86_400 * SECOND_MICROS;

    private static final Pattern TIMESTAMP = Pattern.compile("([\\d-]+) ([\\d:.]+)([+-][\\d:]+)?");
    private static final Pattern CLOCK = Pattern.compile("(-?)(\\d+):(\\d+):([\\d.]+)");
    private static final Pattern INTERVAL_PART = Pattern.compile("(-?\\d+) (year|mon|day)");

    private BinaryTimes() {}

    static String dateText(int days) {
        if (days == Integer.MAX_VALUE || days == Integer.MIN_VALUE) return infinity(days);
        return EPOCH.toLocalDate().plusDays(days).toString();
    }

    static String timeText(long micros) {
        return micros == DAY_MICROS
                ? "24:00:00"
                : DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(Math.multiplyExact(micros, 1000)));
    }

    static String timestampText(long micros, String offset) {
        if (micros == Long.MAX_VALUE || micros == Long.MIN_VALUE) return infinity(micros);
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME
                        .format(EPOCH.plus(micros, ChronoUnit.MICROS))
                        .replace('T', ' ')
                + offset;
    }

    static int days(String date) {
        if (date.endsWith("infinity")) return date.startsWith("-") ? Integer.MIN_VALUE : Integer.MAX_VALUE;
        return Math.toIntExact(ChronoUnit.DAYS.between(EPOCH.toLocalDate(), LocalDate.parse(date)));
    }

    /** Of a time of day, or of the hours, minutes and seconds in an interval. 0 if the text has none. */
    static long clockMicros(String text) {
        Matcher clock = CLOCK.matcher(text);
        if (!clock.find()) return 0;
        long minutes = 60 * Long.parseLong(clock.group(2)) + Long.parseLong(clock.group(3));
        long micros = 60 * SECOND_MICROS * minutes
                + new BigDecimal(clock.group(4)).movePointRight(6).longValue();
        return clock.group(1).isEmpty() ? micros : -micros;
    }

    static long timestampMicros(String text) {
        if (text.endsWith("infinity")) return text.startsWith("-") ? Long.MIN_VALUE : Long.MAX_VALUE;
        Matcher parts = TIMESTAMP.matcher(text);
        if (!parts.matches()) throw new IllegalArgumentException(text);
        long offsetSeconds =
                parts.group(3) == null ? 0 : ZoneOffset.of(parts.group(3)).getTotalSeconds();
        return days(parts.group(1)) * DAY_MICROS + clockMicros(parts.group(2)) - offsetSeconds * SECOND_MICROS;
    }

    static ByteBuf writeInterval(String text, ByteBuf out) {
        int months = 0;
        int days = 0;
        for (Matcher part = INTERVAL_PART.matcher(text); part.find(); ) {
            int count = Integer.parseInt(part.group(1));
            if (part.group(2).equals("day")) days = count;
            else months += part.group(2).equals("year") ? 12 * count : count;
        }
        return out.writeLong(clockMicros(text)).writeInt(days).writeInt(months);
    }

    private static String infinity(long sign) {
        return sign > 0 ? "infinity" : "-infinity";
    }
}
