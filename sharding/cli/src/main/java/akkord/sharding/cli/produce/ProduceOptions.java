package akkord.sharding.cli.produce;

import akkord.protocol.grpc.v1.Acks;
import akkord.protocol.grpc.v1.Compression;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converters for the option values of {@code akkord produce}. */
final class ProduceOptions {

    private ProduceOptions() {}

    static final class AcksConverter implements ITypeConverter<Acks> {
        @Override
        public Acks convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "all", "-1" -> Acks.ACKS_ALL;
                case "leader", "1" -> Acks.ACKS_LEADER;
                case "none", "0" -> Acks.ACKS_NONE;
                default -> throw new TypeConversionException("'" + text + "' is not one of all, leader, none");
            };
        }
    }

    static final class DurationConverter implements ITypeConverter<Duration> {
        private static final Pattern TEXT = Pattern.compile("(\\d{1,9})([smhd])");

        @Override
        public Duration convert(String text) {
            Matcher given = TEXT.matcher(text);
            if (!given.matches()) throw new TypeConversionException("'" + text + "' is not a time like 90s, 15m, 1h");
            long count = Long.parseLong(given.group(1));
            Duration duration =
                    switch (given.group(2)) {
                        case "s" -> Duration.ofSeconds(count);
                        case "m" -> Duration.ofMinutes(count);
                        case "h" -> Duration.ofHours(count);
                        default -> Duration.ofDays(count);
                    };
            if (duration.isZero() || duration.toMillis() > Integer.MAX_VALUE)
                throw new TypeConversionException("'" + text + "' is not between 1s and 24d");
            return duration;
        }
    }

    static final class CompressionConverter implements ITypeConverter<Compression> {
        @Override
        public Compression convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "none" -> Compression.COMPRESSION_NONE;
                case "gzip" -> Compression.COMPRESSION_GZIP;
                case "snappy" -> Compression.COMPRESSION_SNAPPY;
                case "lz4" -> Compression.COMPRESSION_LZ4;
                case "zstd" -> Compression.COMPRESSION_ZSTD;
                default ->
                    throw new TypeConversionException("'" + text + "' is not one of none, gzip, snappy, lz4, zstd");
            };
        }
    }
}
