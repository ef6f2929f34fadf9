package akkord.actors.group.core.consumer;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import org.jspecify.annotations.Nullable;

/**
 * A client's regular expression for topic names or other names, in RE2 syntax. It must match the whole name. Matching
 * takes linear time in the name for any expression.
 */
public final class TopicRegex {

    private static final int CHARS_MAX = 1_000;

    /** The maximum product of the repetition counts, because RE2 expands nested repetitions. */
    private static final long REPEATED_MAX = 10_000;

    private static final java.util.regex.Pattern COUNT =
            java.util.regex.Pattern.compile("\\{(\\d{1,9})(?:,(\\d{0,9}))?\\}");

    private final Pattern pattern;

    /** @param expression must have passed {@link #problem} */
    TopicRegex(String expression) {
        pattern = Pattern.compile(expression);
    }

    /** The names that match. Throws {@link RefusedException} INVALID_REGULAR_EXPRESSION. */
    public static Predicate<String> names(String expression) {
        String problem = problem(expression);
        if (problem != null) throw new RefusedException(ErrorCode.INVALID_REGULAR_EXPRESSION, problem);
        return new TopicRegex(expression)::matches;
    }

    boolean matches(String topic) {
        return pattern.matches(topic);
    }

    /** Why the expression is invalid; null if it is valid. */
    static @Nullable String problem(String expression) {
        if (expression.length() > CHARS_MAX)
            return "it has " + expression.length() + " characters, more than " + CHARS_MAX;
        long repeated = COUNT.matcher(expression)
                .results()
                .mapToLong(TopicRegex::times)
                .reduce(1, (product, times) -> Math.min(product * times, Integer.MAX_VALUE));
        if (repeated > REPEATED_MAX) return "its repetitions come to more than " + REPEATED_MAX;
        try {
            Pattern.compile(expression);
            return null;
        } catch (PatternSyntaxException e) {
            return e.getMessage();
        }
    }

    private static long times(MatchResult count) {
        String most = count.group(2) == null || count.group(2).isEmpty() ? count.group(1) : count.group(2);
        return Math.max(1, Long.parseLong(most));
    }
}
