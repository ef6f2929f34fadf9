package akkord.protocol.engine.regex;

import akkord.protocol.engine.regex.Term.Repeat;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A term as a nondeterministic automaton (Thompson's construction). A run reads each character once. */
final class Automaton {
    private static final int STATES_MAX = 100_000;
    private static final int ACCEPT = 0;

    /** @param test characters or an anchor; null for a fork to both following states */
    private record State(@Nullable Term test, int next, int other) {}

    enum Search {
        ALL_ENDS,
        FIRST_END,
        /** A match may also begin at any later position. */
        ENDS_OF_ANY_START
    }

    private final List<State> states = new ArrayList<>(List.of(new State(null, ACCEPT, ACCEPT)));
    private final boolean isBackward;
    private final int start;

    private Automaton(Term term, boolean isBackward) {
        this.isBackward = isBackward;
        start = compile(term, ACCEPT);
    }

    static Automaton forward(Term term) {
        return new Automaton(term, false);
    }

    /** Returns an automaton that reads from a match's end to its start. */
    static Automaton backward(Term term) {
        return new Automaton(term, true);
    }

    /** Returns the term's first state. */
    private int compile(Term term, int next) {
        if (term instanceof Term.Characters || term instanceof Term.Anchor) return add(term, next, next);
        if (term instanceof Repeat repeat) return compileRepeat(repeat, next);
        if (term instanceof Term.Alternatives)
            return term.parts().stream()
                    .mapToInt(branch -> compile(branch, next))
                    .reduce((a, b) -> add(null, a, b))
                    .orElseThrow();
        // An empty term gets a state too, so that the limit holds for its repetitions.
        int first = term.parts().isEmpty() ? add(null, next, next) : next;
        for (Term part : isBackward ? term.parts() : Lists.reverse(term.parts())) first = compile(part, first);
        return first;
    }

    private int compileRepeat(Repeat repeat, int next) {
        int first = add(null, next, next);
        if (repeat.max() == Repeat.UNBOUNDED) states.set(first, new State(null, compile(repeat.body(), first), next));
        else for (int i = repeat.min(); i < repeat.max(); i++) first = add(null, compile(repeat.body(), first), next);
        for (int i = 0; i < repeat.min(); i++) first = compile(repeat.body(), first);
        return first;
    }

    private int add(@Nullable Term test, int next, int other) {
        if (states.size() == STATES_MAX)
            throw Parser.refusal(
                    "more than " + STATES_MAX + " states", "shorten it, or lower the bounds of its repetitions");
        states.add(new State(test, next, other));
        return states.size() - 1;
    }

    /** Reads from one position up to another. Returns the distances from the first at which the term has matched. */
    BitSet run(String text, int from, int limit, Search search) {
        BitSet ends = new BitSet();
        BitSet seen = new BitSet(states.size());
        // Each state is pushed at most once for a character, and pushes at most two others.
        int[] pending = new int[3 * states.size()];
        int count = 0;
        for (int at = from; ; ) {
            if (at == from || search == Search.ENDS_OF_ANY_START) pending[count++] = start;
            if (count == 0) return ends;
            follow(pending, count, seen, text, at);
            if (seen.get(ACCEPT)) ends.set(Math.abs(at - from));
            if (at == limit || (search == Search.FIRST_END && !ends.isEmpty())) return ends;
            int character = isBackward ? text.codePointBefore(at) : text.codePointAt(at);
            at += (isBackward ? -1 : 1) * Character.charCount(character);
            count = 0;
            for (int i = seen.nextSetBit(0); i >= 0; i = seen.nextSetBit(i + 1))
                if (states.get(i).test() instanceof Term.Characters set && set.contains(character))
                    pending[count++] = states.get(i).next();
        }
    }

    /** Sets {@code seen} to the states that the pending ones reach without a character. */
    private void follow(int[] pending, int count, BitSet seen, String text, int at) {
        seen.clear();
        while (count > 0) {
            int index = pending[--count];
            if (seen.get(index)) continue;
            seen.set(index);
            State state = states.get(index);
            if (state.test() == null || (state.test() instanceof Term.Anchor anchor && anchor.holds(text, at))) {
                pending[count++] = state.next();
                pending[count++] = state.other();
            }
        }
    }
}
