package akkord.protocol.engine.regex;

import akkord.protocol.engine.regex.Automaton.Search;
import com.google.common.base.Suppliers;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A regular expression of PostgreSQL with its flags. Threads may share it. */
public final class Regex {
    /** Bounds the automata of {@link Groups}, of which each group and quantifier may need some. */
    private static final int DIVIDED_TERMS_MAX = 2000;

    /** PostgreSQL refuses the pattern too. */
    public static final class Invalid extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        Invalid(String reason) {
            super("invalid regular expression: " + reason);
        }
    }

    public record Match(int start, int end) {}

    private final Term term;
    private final int groupCount;
    private final boolean isGlobal;
    private final Search search;
    private final Supplier<Automaton> forward;
    private final Supplier<Automaton> backward;
    private final Supplier<Groups> groups;
    private final Supplier<String> re2;

    /**
     * @throws Invalid if the pattern or a flag has no meaning in PostgreSQL
     * @throws akkord.protocol.sql.SqlFailure if it has one that is not supported
     */
    public Regex(String pattern, String flags) {
        Parser parser = new Parser(pattern, flags);
        term = parser.parse();
        groupCount = parser.groups();
        isGlobal = flags.contains("g");
        search = term.greed() == Term.Greed.LAZY ? Search.FIRST_END : Search.ALL_ENDS;
        forward = Suppliers.memoize(() -> Automaton.forward(term));
        backward = Suppliers.memoize(() -> Automaton.backward(term));
        groups = Suppliers.memoize(() -> {
            if (groupCount > 0 && term.all().count() > DIVIDED_TERMS_MAX)
                throw Parser.refusal("groups and more than " + DIVIDED_TERMS_MAX + " parts", "shorten it");
            return Groups.of(term);
        });
        // RE2 would find \B also between the bytes of one character.
        re2 = Suppliers.memoize(
                () -> (term.all().anyMatch(Term.Anchor.NO_WORD_BOUNDARY::equals) ? "\\A(?s:.)*" : "") + term.re2());
    }

    /** Returns an empty result where the constructor throws {@link Invalid}. */
    public static Optional<Regex> ifValid(String pattern, String flags) {
        try {
            return Optional.of(new Regex(pattern, flags));
        } catch (Invalid invalid) {
            return Optional.empty();
        }
    }

    /** Returns a pattern of RE2 that finds a match in the same texts, though perhaps not the same match. */
    public String re2() {
        return re2.get();
    }

    /** Whether {@link #re2} surely finds the same matches: it has only characters, at most one of them with a greedy {@code +} or bound. */
    public boolean isSimple() {
        List<Term> others = term.all()
                .skip(1)
                .filter(part -> !(part instanceof Term.Characters))
                .toList();
        return !term.parts().isEmpty()
                && search == Search.ALL_ENDS
                && others.size() < 2
                && others.stream().allMatch(part -> part instanceof Term.Repeat repeat && repeat.min() > 0);
    }

    /** Passes on the first match, or with the flag g all matches. */
    public void forEachMatch(String text, Consumer<Match> action) {
        int length = text.length();
        BitSet startsFromEnd = backward.get().run(text, length, 0, Search.ENDS_OF_ANY_START);
        for (int from = 0; ; ) {
            int start = length - startsFromEnd.previousSetBit(length - from);
            if (start > length) return;
            int end = start + forward.get().run(text, start, length, search).length() - 1;
            action.accept(new Match(start, end));
            if (!isGlobal) return;
            from = Math.max(end, start + 1);
        }
    }

    /** Returns the whole match and then the text of each group, which is null if the group takes no part. */
    public List<@Nullable String> groups(String text, Match match) {
        @Nullable String[] found = new String[groupCount + 1];
        found[0] = text.substring(match.start(), match.end());
        groups.get().capture(text, match.start(), match.end(), found);
        return Arrays.<@Nullable String>asList(found);
    }

    /** Returns the regular expression for a pattern of SIMILAR TO. */
    public static String ofSimilar(String pattern) {
        String regex = java.util.regex.Pattern.compile("(?s)\\\\.|\\[\\^?]?(?:\\[:\\w+:]|\\\\.|[^]])*]|[%_.^$]")
                .matcher(pattern)
                .replaceAll(part -> java.util.regex.Matcher.quoteReplacement(
                        switch (part.group()) {
                            case "%" -> ".*";
                            case "_" -> ".";
                            case "\\\"" -> ")(?:";
                            case ".", "^", "$" -> "\\" + part.group();
                            default -> part.group();
                        }));
        return "^(?:" + regex + ")$";
    }
}
