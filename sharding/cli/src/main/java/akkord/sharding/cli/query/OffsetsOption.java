package akkord.sharding.cli.query;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** An inclusive offset range: {@code 5..9}, {@code 5..}, {@code ..9} or {@code 5}. */
record OffsetsOption(long from, long to) {

    private static final Pattern RANGE = Pattern.compile("(\\d{0,18})\\.\\.(\\d{0,18})");

    static final class Converter implements ITypeConverter<OffsetsOption> {
        @Override
        public OffsetsOption convert(String text) {
            Matcher range = RANGE.matcher(text);
            boolean isOne = text.matches("\\d{1,18}");
            if (!isOne && !range.matches())
                throw new TypeConversionException("'" + text + "' is not like 5..9, 5.., ..9 or 5");
            if (isOne) return new OffsetsOption(Long.parseLong(text), Long.parseLong(text));
            OffsetsOption offsets =
                    new OffsetsOption(number(range.group(1), 0), number(range.group(2), Long.MAX_VALUE - 1));
            if (offsets.from() > offsets.to())
                throw new TypeConversionException("'" + text + "' ends before it begins");
            return offsets;
        }

        private static long number(String digits, long absent) {
            return digits.isEmpty() ? absent : Long.parseLong(digits);
        }
    }
}
