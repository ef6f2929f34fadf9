package akkord.protocol.engine.regex;

import akkord.protocol.engine.regex.Automaton.Search;
import akkord.protocol.engine.regex.Term.Greed;
import akkord.protocol.engine.regex.Term.Repeat;
import akkord.protocol.engine.regex.Term.Sequence;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides a match among the groups of its term. From left to right, each part takes as much or as little as it prefers, provided that the
 * remaining parts match the rest (PostgreSQL's manual, section 9.7.3.5).
 */
@FunctionalInterface
interface Groups {

    /** Stores the text of each group that takes part in the match, by its number. */
    void capture(String text, int from, int to, @Nullable String[] found);

    static Groups of(Term term) {
        if (!term.hasGroup()) return (text, from, to, found) -> {};
        if (term instanceof Term.Group group) {
            Groups inner = of(group.body());
            return (text, from, to, found) -> {
                found[group.number()] = text.substring(from, to);
                inner.capture(text, from, to, found);
            };
        }
        if (term instanceof Repeat repeat)
            return repeat.min() == 0
                    ? ofOptional(repeat)
                    : ofPair(repeat.lessOne(), of(new Sequence(List.of())), repeat.body());
        return term instanceof Sequence ? ofSequence(term.parts()) : ofAlternatives(term.parts());
    }

    /** Leading parts that have no group and agree in their greed count as one. */
    private static Groups ofSequence(List<Term> parts) {
        int plain = 0;
        while (isPlain(new Sequence(parts.subList(0, plain + 1)))) plain++;
        Term next = parts.get(plain);
        Groups rest = plain + 1 == parts.size()
                ? of(next)
                : ofPair(next, of(next), new Sequence(parts.subList(plain + 1, parts.size())));
        if (plain == 0) return rest;
        Term lead = new Sequence(parts.subList(0, plain));
        return ofPair(lead, of(lead), new Sequence(parts.subList(plain, parts.size())), rest);
    }

    private static boolean isPlain(Term term) {
        return !term.hasGroup()
                && term.all()
                                .map(Term::greed)
                                .filter(greed -> greed != Greed.NONE)
                                .distinct()
                                .count()
                        < 2;
    }

    private static Groups ofPair(Term left, Groups inLeft, Term right) {
        return ofPair(left, inLeft, right, of(right));
    }

    private static Groups ofPair(Term left, Groups inLeft, Term right, Groups inRight) {
        Automaton head = Automaton.forward(left);
        Automaton tail = Automaton.backward(right);
        Greed greed = left.greed();
        return (text, from, to, found) -> {
            int middle = from
                    + choose(
                            head.run(text, from, to, Search.ALL_ENDS),
                            tail.run(text, to, from, Search.ALL_ENDS),
                            to - from,
                            greed);
            inLeft.capture(text, from, middle, found);
            inRight.capture(text, middle, to, found);
        };
    }

    private static Groups ofAlternatives(List<Term> branches) {
        List<Automaton> automata = branches.stream().map(Automaton::forward).toList();
        List<Groups> groups = branches.stream().map(Groups::of).toList();
        return (text, from, to, found) -> {
            int branch = 0;
            while (!automata.get(branch).run(text, from, to, Search.ALL_ENDS).get(to - from)) branch++;
            groups.get(branch).capture(text, from, to, found);
        };
    }

    /** The groups have the text of the last repetition. A repetition is empty only if the whole match is. */
    private static Groups ofOptional(Repeat repeat) {
        Automaton once = Automaton.forward(repeat.body());
        Automaton remaining = Automaton.backward(repeat.lessOne());
        Groups inner = of(repeat.body());
        Greed greed = repeat.body().greed();
        return (text, from, to, found) -> {
            if (from == to
                    && (greed == Greed.LAZY
                            || once.run(text, from, to, Search.ALL_ENDS).isEmpty())) return;
            int last = from;
            BitSet tails = remaining.run(text, to, from, Search.ALL_ENDS);
            Repeat left = repeat;
            for (int at = from; at < to; ) {
                left = left.lessOne();
                if (at > from && left.max() != Repeat.UNBOUNDED)
                    tails = Automaton.backward(left).run(text, to, at, Search.ALL_ENDS);
                BitSet heads = once.run(text, at, to, Search.ALL_ENDS);
                heads.clear(0);
                last = at;
                at += choose(heads, tails, to - at, greed);
            }
            inner.capture(text, last, to, found);
        };
    }

    /** Returns the preferred length of a head that adds up to the total with some tail. */
    private static int choose(BitSet heads, BitSet tails, int total, Greed greed) {
        int head = greed == Greed.LAZY ? heads.nextSetBit(0) : heads.length() - 1;
        while (head >= 0 && !tails.get(total - head))
            head = greed == Greed.LAZY ? heads.nextSetBit(head + 1) : heads.previousSetBit(head - 1);
        if (head < 0) throw new IllegalStateException("a match cannot be divided among the parts of its pattern");
        return head;
    }
}
