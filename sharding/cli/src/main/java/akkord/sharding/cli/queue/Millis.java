package akkord.sharding.cli.queue;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads and writes durations such as {@code 250ms}, {@code 30s} and {@code 7d}. */
public final class Millis implements ITypeConverter<Long> {

    private static final Pattern DURATION = Pattern.compile("(\\d{1,10})(ms|s|m|h|d)");
    private static final List<String> UNITS = List.of("d", "h", "m", "s", "ms");
    private static final long[] UNIT_MILLIS = {86_400_000, 3_600_000, 60_000, 1_000, 1};

    @Override
    public Long convert(String text) {
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches())
            throw new TypeConversionException("'" + text + "' is not a duration, such as 250ms, 30s, 15m, 2h or 7d.");
        return Long.parseLong(parts.group(1)) * UNIT_MILLIS[UNITS.indexOf(parts.group(2))];
    }

    /** In the largest unit that gives a whole number. */
    static String text(long millis) {
        int unit = millis == 0 ? UNITS.size() - 1 : 0;
        while (millis % UNIT_MILLIS[unit] != 0) unit++;
        return millis / UNIT_MILLIS[unit] + UNITS.get(unit);
    }
}
