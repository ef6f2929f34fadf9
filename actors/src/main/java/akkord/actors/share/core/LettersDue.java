package akkord.actors.share.core;

import akkord.protocol.share.DeadLetter;
import akkord.protocol.share.DeadLetters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters whose copy is not confirmed yet, oldest first. Each keeps one number, by which its topic recognizes a repetition. The
 * offset cannot serve for that: after a reset, a group can give up the same offset again. Persistent.
 */
final class LettersDue {

    /** @param number of the first offset's letter */
    private record Run(DeadLetter letter, long number) {
        long endNumber() {
            return number + letter.count();
        }
    }

    private final Deque<Run> due = new ArrayDeque<>();
    private long nextNumber;

    /** The numbers are neither stored nor used while this is null. */
    private @Nullable Long series;

    /** Appends the letters and merges adjacent ranges. */
    void add(List<DeadLetter> letters) {
        for (DeadLetter letter : letters) {
            Run last = due.peekLast();
            if (last == null || !last.letter.isContinuedBy(letter) || (isNumbered() && last.endNumber() != nextNumber))
                due.addLast(new Run(letter, nextNumber));
            else {
                due.removeLast();
                due.addLast(new Run(last.letter.upTo(letter.last()), last.number));
            }
            nextNumber += letter.count();
        }
    }

    /** Removes the first {@code count} offsets. */
    void done(long count) {
        long left = count;
        while (left > 0 && !due.isEmpty()) {
            Run first = due.removeFirst();
            if (first.letter.count() > left)
                due.addFirst(new Run(first.letter.from(first.letter.first() + left), first.number + left));
            left -= Math.min(left, first.letter.count());
        }
    }

    /** The oldest letters, with at most {@code countMax} offsets and with consecutive numbers. */
    List<DeadLetter> first(long countMax) {
        List<DeadLetter> some = new ArrayList<>();
        long taken = 0;
        for (Run each : due) {
            long left = countMax - taken;
            if (left <= 0 || (isNumbered() && each.number != due.element().number + taken)) break;
            some.add(each.letter.count() <= left ? each.letter : each.letter.upTo(each.letter.first() + left - 1));
            taken += each.letter.count();
        }
        return some;
    }

    /** The numbers of {@link #first}. A letter must be due. */
    DeadLetters.Numbers firstNumbers() {
        return new DeadLetters.Numbers(Objects.requireNonNull(series), due.element().number);
    }

    boolean isNumbered() {
        return series != null;
    }

    void beginSeries(long newSeries) {
        load(all(), null);
        series = newSeries;
    }

    ShareSnapshot.@Nullable LetterNumbers storedNumbers() {
        return series == null
                ? null
                : new ShareSnapshot.LetterNumbers(
                        series, due.stream().map(Run::number).toList(), nextNumber);
    }

    void load(List<DeadLetter> letters, ShareSnapshot.@Nullable LetterNumbers numbers) {
        clear();
        if (numbers == null) add(letters);
        else {
            for (int index = 0; index < letters.size(); index++)
                due.add(new Run(letters.get(index), numbers.firsts().get(index)));
            series = numbers.series();
            nextNumber = numbers.next();
        }
    }

    /** The number of offset ranges. */
    int size() {
        return due.size();
    }

    boolean isEmpty() {
        return due.isEmpty();
    }

    List<DeadLetter> all() {
        return due.stream().map(Run::letter).toList();
    }

    void clear() {
        due.clear();
        series = null;
        nextNumber = 0;
    }

    /** Drops the letters from this offset on. Their numbers are not used again. */
    void endAt(long offset) {
        List<Run> before = List.copyOf(due);
        due.clear();
        for (Run each : before)
            if (each.letter.first() < offset)
                due.add(new Run(each.letter.upTo(Math.min(each.letter.last(), offset - 1)), each.number));
    }
}
