package akkord.protocol.engine.regex;

import com.google.common.collect.RangeSet;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A part of a parsed regular expression. */
sealed interface Term {

    enum Greed {
        NONE,
        GREEDY,
        LAZY
    }

    /** Returns a pattern of RE2 that matches the same texts. It has no groups. */
    String re2();

    default List<Term> parts() {
        return List.of();
    }

    /** A term is as greedy as its first part that has a preference. */
    default Greed greed() {
        return parts().stream()
                .map(Term::greed)
                .filter(greed -> greed != Greed.NONE)
                .findFirst()
                .orElse(Greed.NONE);
    }

    /** Returns this term and its parts at any depth. */
    default Stream<Term> all() {
        return Stream.concat(Stream.of(this), parts().stream().flatMap(Term::all));
    }

    default boolean hasGroup() {
        return all().anyMatch(Group.class::isInstance);
    }

    /** One character of a set. */
    final class Characters implements Term {
        /** The start of each range of code points, followed by its exclusive end. */
        private final int[] bounds;

        Characters(RangeSet<Integer> set) {
            bounds = set.asRanges().stream()
                    .flatMapToInt(range -> IntStream.of(range.lowerEndpoint(), range.upperEndpoint()))
                    .toArray();
        }

        boolean contains(int character) {
            int index = Arrays.binarySearch(bounds, character);
            return index % 2 == 0;
        }

        @Override
        public String re2() {
            if (bounds.length == 0) return "[^\\s\\S]";
            StringBuilder set = new StringBuilder("[");
            for (int i = 0; i < bounds.length; i += 2)
                set.append("\\x{" + Integer.toHexString(bounds[i]) + "}-\\x{" + Integer.toHexString(bounds[i + 1] - 1)
                        + "}");
            return set.append(']').toString();
        }
    }

    enum Anchor implements Term {
        TEXT_START("\\A"),
        TEXT_END("\\z"),
        LINE_START("(?m:^)"),
        LINE_END("(?m:$)"),
        WORD_BOUNDARY("\\b"),
        NO_WORD_BOUNDARY("\\B");

        private final String re2;

        Anchor(String re2) {
            this.re2 = re2;
        }

        boolean holds(String text, int at) {
            return switch (this) {
                case TEXT_START -> at == 0;
                case TEXT_END -> at == text.length();
                case LINE_START -> at == 0 || text.charAt(at - 1) == '\n';
                case LINE_END -> at == text.length() || text.charAt(at) == '\n';
                case WORD_BOUNDARY -> isWord(text, at - 1) != isWord(text, at);
                case NO_WORD_BOUNDARY -> isWord(text, at - 1) == isWord(text, at);
            };
        }

        private static boolean isWord(String text, int at) {
            char character = at < 0 || at == text.length() ? ' ' : text.charAt(at);
            return character == '_' || (character < 128 && Character.isLetterOrDigit(character));
        }

        @Override
        public String re2() {
            return re2;
        }
    }

    record Sequence(List<Term> parts) implements Term {
        @Override
        public String re2() {
            return parts.stream().map(Term::re2).collect(Collectors.joining());
        }
    }

    record Alternatives(List<Term> parts) implements Term {
        @Override
        public Greed greed() {
            return Greed.GREEDY;
        }

        @Override
        public String re2() {
            return parts.stream().map(Term::re2).collect(Collectors.joining("|", "(?:", ")"));
        }
    }

    /** Capturing parentheses. */
    record Group(int number, Term body) implements Term {
        @Override
        public List<Term> parts() {
            return List.of(body);
        }

        @Override
        public String re2() {
            return body.re2();
        }
    }

    record Repeat(Term body, int min, int max, Greed greed) implements Term {
        static final int UNBOUNDED = Integer.MAX_VALUE;

        /** Returns the repetitions that remain after one. */
        Repeat lessOne() {
            return new Repeat(body, Math.max(0, min - 1), max == UNBOUNDED ? max : max - 1, greed);
        }

        @Override
        public List<Term> parts() {
            return List.of(body);
        }

        @Override
        public String re2() {
            return "(?:" + body.re2() + "){" + min + "," + (max == UNBOUNDED ? "" : max) + "}";
        }
    }
}
