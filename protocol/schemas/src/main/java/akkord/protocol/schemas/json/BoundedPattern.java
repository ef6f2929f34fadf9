package akkord.protocol.schemas.json;

import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.limits.Steps;
import com.networknt.schema.SchemaException;
import com.networknt.schema.regex.RegularExpression;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A regular expression of ECMA-262 on the JDK's engine, which takes a step for each character that it reads. RE2/J would need no
 * limit, but lacks the look-ahead that many schemas use.
 */
final class BoundedPattern implements RegularExpression {

    private static final int CHARS_MAX = 10_000;

    /** A pattern has reached a limit. The library logs exceptions of any other class. */
    static final class GaveUp extends SchemaException {
        GaveUp(String message) {
            super(message);
        }
    }

    private final String source;
    private final Pattern pattern;

    BoundedPattern(String source) {
        this.source = source;
        if (source.length() > CHARS_MAX)
            throw new InvalidSchemaException("A pattern has more than " + CHARS_MAX + " characters.");
        try {
            this.pattern = Pattern.compile(EcmaSyntax.toJdk(source));
        } catch (PatternSyntaxException invalid) {
            throw new InvalidSchemaException(
                    "The pattern " + name() + " is invalid: " + invalid.getDescription() + ".");
        }
    }

    @Override
    public boolean matches(String value) {
        return matches(value, Validation.stepsOfThread());
    }

    boolean matches(String value, Steps steps) {
        try {
            steps.take(source.length() / 16);
            return pattern.matcher(new Counted(value, steps))
                    .useTransparentBounds(true)
                    .find();
        } catch (Steps.Exhausted exhausted) {
            throw new GaveUp("matching the pattern " + name() + " " + exhausted.getMessage());
        } catch (StackOverflowError tooDeep) {
            throw new GaveUp("the pattern " + name() + " repeats a group too often in a string of " + value.length()
                    + " characters; repeat a character class instead");
        }
    }

    private String name() {
        return "\"" + (source.length() > 80 ? source.substring(0, 80) + "..." : source) + "\"";
    }

    private record Counted(String text, Steps steps) implements CharSequence {

        @Override
        public int length() {
            steps.take();
            return text.length();
        }

        @Override
        public char charAt(int index) {
            steps.take();
            return text.charAt(index);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
