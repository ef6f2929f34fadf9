package akkord.protocol.engine.regex;

import akkord.protocol.engine.regex.Term.Anchor;
import akkord.protocol.engine.regex.Term.Greed;
import akkord.protocol.engine.regex.Term.Repeat;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the syntax of PostgreSQL's manual, section 9.7.3. Character classes have only ASCII, as in the locale C. */
final class Parser {
    private static final int DEPTH_MAX = 100;
    private static final int BOUND_MAX = 255;
    /** No character from here on has another case. */
    private static final int CASED_BELOW = 0x1F000;

    private static final Pattern OPTIONS = Pattern.compile("\\(\\?([a-z]+)\\)");
    private static final Pattern COMMENT = Pattern.compile("\\(\\?#[^)]*\\)?");
    private static final Pattern SPACE = Pattern.compile("\\s+|#[^\n]*");
    private static final Pattern BOUND = Pattern.compile("\\{(\\d{1,9})(,(\\d{1,9})?)?}");
    private static final Pattern SPACED_BOUND = Pattern.compile("\\{\\s*(\\d{1,9})\\s*(,\\s*(\\d{1,9})?)?\\s*}");
    private static final Pattern QUANTIFIER = Pattern.compile("[*+?]|\\{\\d");
    private static final Pattern LOOKAROUND = Pattern.compile("\\(\\?<?[=!]");
    private static final Pattern WORD_EDGE = Pattern.compile("\\\\[mM]|\\[\\[:[<>]:]]");
    private static final Pattern CLASS = Pattern.compile("\\[:(.*?):]");
    private static final Pattern CLASS_ESCAPE = Pattern.compile("\\\\([dswDSW])");
    private static final Pattern RANGE = Pattern.compile("-(?!])");
    private static final Pattern HEXADECIMAL = Pattern.compile("x0*\\p{XDigit}{1,8}|u\\p{XDigit}{4}|U\\p{XDigit}{8}");
    private static final Pattern OCTAL = Pattern.compile("[0-3][0-7]{2}|[0-7]{2}|0");

    private final String pattern;
    private final Matcher token;
    private int at;
    private int groups;
    private boolean ignoresCase;
    private boolean stopsAtNewline;
    private boolean anchorsLines;
    private boolean isExpanded;
    private boolean isLiteral;

    Parser(String pattern, String flags) {
        this.pattern = pattern;
        token = OPTIONS.matcher(pattern);
        flags.replace("g", "").chars().forEach(this::setOption);
    }

    Term parse() {
        isLiteral = isLiteral || accept("***=");
        if (!isLiteral) {
            accept("***:");
            if (accept(OPTIONS)) token.group(1).chars().forEach(this::setOption);
        }
        if (isLiteral)
            return new Term.Sequence(
                    pattern.substring(at).codePoints().mapToObj(this::literal).toList());
        Term whole = alternatives(0);
        if (at < pattern.length()) throw new Regex.Invalid("a parenthesis is not opened");
        return whole;
    }

    int groups() {
        return groups;
    }

    private void setOption(int letter) {
        switch (letter) {
            case 'c', 'i' -> ignoresCase = letter == 'i';
            case 't', 'x' -> isExpanded = letter == 'x';
            case 'q' -> isLiteral = true;
            case 'm', 'n', 'p', 's', 'w' -> {
                stopsAtNewline = letter != 's' && letter != 'w';
                anchorsLines = letter != 's' && letter != 'p';
            }
            case 'b', 'e' -> throw refusal("the flags b and e", "leave them out, and write the usual syntax");
            default -> throw new Regex.Invalid("there is no flag " + Character.toString(letter));
        }
    }

    private Term alternatives(int depth) {
        if (depth > DEPTH_MAX) throw refusal("more than " + DEPTH_MAX + " nested parentheses", "write fewer");
        List<Term> branches = new ArrayList<>();
        do {
            List<Term> parts = new ArrayList<>();
            for (skipComments(); at < pattern.length() && "|)".indexOf(pattern.charAt(at)) < 0; skipComments()) {
                Term atom = atom(depth);
                parts.add(atom instanceof Anchor ? atom : quantified(atom));
            }
            branches.add(new Term.Sequence(parts));
        } while (accept("|"));
        return branches.size() == 1 ? branches.get(0) : new Term.Alternatives(branches);
    }

    private Term atom(int depth) {
        if (accept("\\b") || accept("\\B"))
            throw refusal(
                    "\\b or \\B, which PostgreSQL reads as a backspace and a backslash",
                    "write \\y for a word boundary and \\Y for its opposite");
        if (accept(WORD_EDGE)) throw refusal(token.group(), "write \\y for a word boundary");
        if (accept(LOOKAROUND)) throw refusal("lookahead or lookbehind", "match the surrounding text with groups");
        if (accept(QUANTIFIER)) throw new Regex.Invalid("a quantifier has nothing to repeat");
        if (accept("^")) return anchorsLines ? Anchor.LINE_START : Anchor.TEXT_START;
        if (accept("$")) return anchorsLines ? Anchor.LINE_END : Anchor.TEXT_END;
        if (accept("\\A")) return Anchor.TEXT_START;
        if (accept("\\Z")) return Anchor.TEXT_END;
        if (accept("\\y")) return Anchor.WORD_BOUNDARY;
        if (accept("\\Y")) return Anchor.NO_WORD_BOUNDARY;
        if (accept(".")) return anyExcept(TreeRangeSet.create());
        if (accept("[")) return accept("^") ? anyExcept(brackets()) : new Term.Characters(brackets());
        if (accept(CLASS_ESCAPE))
            return new Term.Characters(escapedClass(token.group(1).charAt(0)));
        if (!accept("(")) return literal(character());
        int number = accept("?:") ? 0 : ++groups;
        Term body = alternatives(depth + 1);
        if (!accept(")")) throw new Regex.Invalid("a parenthesis is not closed");
        return number == 0 ? body : new Term.Group(number, body);
    }

    private Term quantified(Term atom) {
        skipComments();
        if (accept("*")) return new Repeat(atom, 0, Repeat.UNBOUNDED, greed());
        if (accept("+")) return new Repeat(atom, 1, Repeat.UNBOUNDED, greed());
        if (accept("?")) return new Repeat(atom, 0, 1, greed());
        if (!accept(isExpanded ? SPACED_BOUND : BOUND)) return atom;
        boolean isFixed = token.group(2) == null;
        int min = Integer.parseInt(token.group(1));
        int max = isFixed ? min : token.group(3) == null ? Repeat.UNBOUNDED : Integer.parseInt(token.group(3));
        if (min > max || (max == Repeat.UNBOUNDED ? min : max) > BOUND_MAX)
            throw new Regex.Invalid("the bounds of a repetition must ascend, and be at most " + BOUND_MAX);
        Greed written = greed();
        return max == 0 ? new Term.Sequence(List.of()) : new Repeat(atom, min, max, isFixed ? atom.greed() : written);
    }

    private Greed greed() {
        return accept("?") ? Greed.LAZY : Greed.GREEDY;
    }

    private RangeSet<Integer> brackets() {
        RangeSet<Integer> set = TreeRangeSet.create();
        do {
            if (accept(CLASS)) set.addAll(namedClass(token.group(1)));
            else if (accept(CLASS_ESCAPE))
                set.addAll(escapedClass(token.group(1).charAt(0)));
            else {
                int first = bracketCharacter();
                set.addAll(range(first, accept(RANGE) ? bracketCharacter() : first));
            }
        } while (!accept("]"));
        return set;
    }

    private int bracketCharacter() {
        if (accept("[.") || accept("[="))
            throw refusal("[. or [= in brackets", "write the character itself, and \\[ for a bracket");
        return character();
    }

    private int character() {
        if (!accept("\\")) return next();
        if (accept("c")) return next() & 0x1F;
        if (accept(HEXADECIMAL)) {
            long code = Long.parseLong(token.group().substring(1), 16);
            if (code > Character.MAX_CODE_POINT)
                throw refusal("a code beyond Unicode", "end a hexadecimal escape with brackets, as in [\\x41]");
            return (int) code;
        }
        boolean isOctal = accept(OCTAL);
        if (isOctal && (token.group().startsWith("0") || Integer.parseInt(token.group()) > groups))
            return Integer.parseInt(token.group(), 8);
        int escaped = isOctal ? '1' : next();
        if (escaped >= '1' && escaped <= '9') throw refusal("a back reference", "compare the groups of regexp_match");
        int control = "abBefnrtv".indexOf(escaped);
        if (control >= 0) return "\7\b\\\33\f\n\r\t\13".charAt(control);
        if (escaped < 128 && Character.isLetter(escaped))
            throw new Regex.Invalid("there is no escape \\" + (char) escaped);
        return escaped;
    }

    private RangeSet<Integer> escapedClass(char letter) {
        if (Character.isUpperCase(letter)) return complement(escapedClass(Character.toLowerCase(letter)));
        return namedClass(letter == 'd' ? "digit" : letter == 's' ? "space" : "word");
    }

    private RangeSet<Integer> namedClass(String name) {
        // The first and the last character of each range.
        String ranges =
                switch (name) {
                    case "alnum" -> "09AZaz";
                    case "alpha" -> "AZaz";
                    case "ascii" -> "\0\177";
                    case "blank" -> "\t\t  ";
                    case "cntrl" -> "\0\37\177\237";
                    case "digit" -> "09";
                    case "graph" -> "!~";
                    case "lower" -> "az";
                    case "print" -> " ~";
                    case "punct" -> "!/:@[`{~";
                    case "space" -> "\t\r  ";
                    case "upper" -> "AZ";
                    case "word" -> "09AZ__az";
                    case "xdigit" -> "09AFaf";
                    default -> throw new Regex.Invalid("there is no character class " + name);
                };
        RangeSet<Integer> set = TreeRangeSet.create();
        for (int i = 0; i < ranges.length(); i += 2) set.addAll(range(ranges.charAt(i), ranges.charAt(i + 1)));
        return set;
    }

    private Term literal(int character) {
        return new Term.Characters(range(character, character));
    }

    private RangeSet<Integer> range(int first, int last) {
        if (first > last) throw new Regex.Invalid("a range of characters ends before its start");
        RangeSet<Integer> set = TreeRangeSet.create(List.of(Range.closedOpen(first, last + 1)));
        for (int each = first; ignoresCase && each <= last && each < CASED_BELOW; each++)
            for (int other : new int[] {Character.toLowerCase(each), Character.toUpperCase(each)})
                if (other < first || other > last) set.add(Range.closedOpen(other, other + 1));
        return set;
    }

    private Term anyExcept(RangeSet<Integer> set) {
        if (stopsAtNewline) set.addAll(range('\n', '\n'));
        return new Term.Characters(complement(set));
    }

    private static RangeSet<Integer> complement(RangeSet<Integer> set) {
        return set.complement().subRangeSet(Range.closedOpen(0, Character.MAX_CODE_POINT + 1));
    }

    private void skipComments() {
        while (accept(COMMENT) || (isExpanded && accept(SPACE))) continue;
    }

    private int next() {
        if (at == pattern.length()) throw new Regex.Invalid("it ends inside brackets or an escape");
        int character = pattern.codePointAt(at);
        at += Character.charCount(character);
        return character;
    }

    private boolean accept(String text) {
        boolean isNext = pattern.startsWith(text, at);
        if (isNext) at += text.length();
        return isNext;
    }

    private boolean accept(Pattern wanted) {
        boolean isNext = token.usePattern(wanted).region(at, pattern.length()).lookingAt();
        if (isNext) at = token.end();
        return isNext;
    }

    static SqlFailure refusal(String feature, String advice) {
        return new SqlFailure(
                SqlState.FEATURE_NOT_SUPPORTED, "a regular expression cannot have " + feature + "; " + advice);
    }
}
