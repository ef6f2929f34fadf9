package akkord.protocol.services.mirror;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.function.Predicate;

/** The expressions that choose a mirror's topics and groups. RE2 needs linear time for any of them. */
final class NamePattern {

    static final String ALL = ".*";
    private static final int CHARS_MAX = 8_000;

    private NamePattern() {}

    /** @throws RefusedException if the expression is invalid */
    static Predicate<String> of(String expression) {
        // Nested counts multiply the size of the compiled expression.
        if (expression.length() > CHARS_MAX
                || expression.chars().filter(c -> c == '{').count() > 1)
            throw invalid("has more than " + CHARS_MAX + " characters, or more than one count in braces");
        try {
            return Pattern.compile(expression)::matches;
        } catch (PatternSyntaxException wrong) {
            throw invalid("is no regular expression, such as orders.*: " + wrong.getMessage());
        }
    }

    private static RefusedException invalid(String how) {
        return new RefusedException(ErrorCode.INVALID_REGULAR_EXPRESSION, "the pattern " + how);
    }
}
