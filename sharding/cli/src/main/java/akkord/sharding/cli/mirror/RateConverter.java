package akkord.sharding.cli.mirror;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Bytes a second, such as {@code 500KiB} or {@code 20MiB}. */
final class RateConverter implements ITypeConverter<Long> {

    private static final Pattern RATE =
            Pattern.compile("(\\d{1,9})\\s*(?:([KMG])(i)?)?B?(?:/s)?", Pattern.CASE_INSENSITIVE);

    @Override
    public Long convert(String text) {
        Matcher parts = RATE.matcher(text);
        if (!parts.matches())
            throw new TypeConversionException("'" + text + "' is not a rate, such as 500KiB or 20MiB.");
        int power =
                parts.group(2) == null ? 0 : 1 + "KMG".indexOf(parts.group(2).toUpperCase(Locale.ROOT));
        return Long.parseLong(parts.group(1)) * (long) Math.pow(parts.group(3) == null ? 1000 : 1024, power);
    }
}
