package akkord.sharding.cli.output;

import java.time.Duration;
import java.util.Locale;

/** Numbers as people read them. */
public final class Quantities {

    private static final double MIB = 1 << 20;

    private Quantities() {}

    /** {@code 1 record}, {@code 2 records}. */
    public static String count(long count, String noun) {
        return count(count, noun, noun + "s");
    }

    public static String count(long count, String noun, String nouns) {
        return grouped(count) + " " + (count == 1 ? noun : nouns);
    }

    public static String grouped(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** {@code 1,000 records, 12.3 MiB, 45.6 MiB/s}. */
    public static String throughput(long records, long bytes, Duration elapsed) {
        double seconds = Math.max(elapsed.toNanos() / 1e9, 1e-3);
        return String.format(
                Locale.ROOT, "%s, %.1f MiB, %.1f MiB/s", count(records, "record"), bytes / MIB, bytes / MIB / seconds);
    }

    /** {@code 512 B}, {@code 1.5 KiB}, {@code 3.0 GiB}. */
    public static String size(long bytes) {
        if (bytes < 1024) return bytes + " B";
        double value = bytes;
        int unit = -1;
        while (value >= 1024 && unit < 4) {
            value /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %siB", value, "KMGTP".charAt(unit));
    }
}
