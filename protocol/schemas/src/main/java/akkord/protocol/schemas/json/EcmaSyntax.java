package akkord.protocol.schemas.json;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Translates a regular expression of ECMA-262 for the JDK. Every path through a group gets a probe, and only atoms may be repeated,
 * so the engine cannot backtrack without touching its input, where {@link BoundedPattern} counts.
 */
final class EcmaSyntax {

    /** Always matches. With transparent bounds the engine asks the input for its length here. */
    private static final String PROBE = "(?=)";

    private static final Pattern QUANTIFIER = Pattern.compile("([*+?]|\\{\\d+(,\\d*)?})\\??");
    private static final Pattern GROUP = Pattern.compile("\\((\\?([:=!]|<[=!]|<\\w+>|[is-]+:)|(?!\\?))");
    private static final Pattern FLAGS = Pattern.compile("\\(\\?[is]+\\)");
    private static final Pattern ANCHOR = Pattern.compile("[$^]|\\\\[bBAZz]");
    private static final Pattern BACK_REFERENCE = Pattern.compile("\\\\([1-9]\\d?|k<\\w+>)");
    private static final Pattern ESCAPE =
            Pattern.compile("\\\\([pPu]\\{[\\w=]+}|u\\p{XDigit}{4}|x\\p{XDigit}{2}|c[A-Za-z]|[dDsSwWfnrt])");

    private final String ecma;
    private final StringBuilder jdk = new StringBuilder();
    private int at;
    private String token = "";

    private EcmaSyntax(String ecma) {
        this.ecma = ecma;
    }

    /** @throws PatternSyntaxException for some of the faults; the JDK finds the others */
    static String toJdk(String ecma) {
        EcmaSyntax syntax = new EcmaSyntax(ecma);
        boolean followsAtom = false;
        while (syntax.at < ecma.length()) followsAtom = syntax.next(followsAtom);
        return syntax.jdk.toString();
    }

    /** Translates one token, and returns whether it may be repeated. */
    private boolean next(boolean followsAtom) {
        if (take(QUANTIFIER)) {
            if (!followsAtom) throw new PatternSyntaxException("a quantifier has nothing to repeat", ecma, at);
            jdk.append(token);
            return false;
        }
        if (take(FLAGS) || take(GROUP) || take(ANCHOR)) {
            jdk.append(token.equals("$") ? "\\z" : token);
            return false;
        }
        if (take(BACK_REFERENCE)) {
            jdk.append("(?:").append(token).append(PROBE).append(')');
            return true;
        }
        char next = ecma.charAt(at);
        switch (next) {
            case '(' -> throw new PatternSyntaxException("this kind of group is not supported", ecma, at);
            case '|', ')' -> jdk.append(PROBE).append(ecma.charAt(at++));
            case '.' -> jdk.append(ecma.charAt(at++));
            case '[' -> characterClass();
            default -> character();
        }
        return next != '|';
    }

    private void characterClass() {
        boolean isNegated = ecma.startsWith("[^", at);
        at += isNegated ? 2 : 1;
        if (ecma.startsWith("]", at)) jdk.append(isNegated ? "[\\s\\S" : "[^\\s\\S");
        else jdk.append(isNegated ? "[^" : "[");
        while (!ecma.startsWith("]", at)) {
            if (at == ecma.length()) throw new PatternSyntaxException("a character class is not closed", ecma, at);
            if (ecma.charAt(at) == '-') jdk.append(ecma.charAt(at++));
            else character();
        }
        jdk.append(ecma.charAt(at++));
    }

    private void character() {
        if (take(ESCAPE)) {
            jdk.append(token.replace("\\u{", "\\x{").replace("{Letter}", "{L}"));
            return;
        }
        boolean isEscaped = ecma.charAt(at) == '\\';
        if (isEscaped && ++at == ecma.length()) throw new PatternSyntaxException("it ends in a backslash", ecma, at);
        int point = ecma.codePointAt(at);
        at += Character.charCount(point);
        int control = isEscaped ? "0bv".indexOf(point) : -1;
        jdk.append("\\x{")
                .append(Integer.toHexString(control < 0 ? point : "\0\b\013".charAt(control)))
                .append('}');
    }

    private boolean take(Pattern kind) {
        Matcher found = kind.matcher(ecma).region(at, ecma.length());
        if (!found.lookingAt()) return false;
        token = found.group();
        at = found.end();
        return true;
    }
}
