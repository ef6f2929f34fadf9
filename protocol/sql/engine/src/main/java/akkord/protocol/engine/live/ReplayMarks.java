package akkord.protocol.engine.live;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Remembers from which offset each partition must be read again to rebuild the open windows. */
final class ReplayMarks {

    private record Mark(long offset, long newestTime, long records) {}

    private final long granule;
    private final Map<Integer, Deque<Mark>> marks = new HashMap<>();

    /** @param granule batches whose newest times are in one such span share a mark */
    ReplayMarks(long granule) {
        this.granule = granule;
    }

    void add(int partition, long firstOffset, long newestTime, long records) {
        Deque<Mark> own = marks.computeIfAbsent(partition, added -> new ArrayDeque<>());
        Mark last = own.peekLast();
        if (last != null && last.newestTime() / granule >= newestTime / granule) {
            own.removeLast();
            own.add(new Mark(last.offset(), Math.max(last.newestTime(), newestTime), last.records() + records));
        } else own.add(new Mark(firstOffset, newestTime, records));
    }

    /** No record before this time is needed any more. */
    void forgetBefore(long time) {
        for (Deque<Mark> own : marks.values())
            while (!own.isEmpty() && own.getFirst().newestTime() < time) own.removeFirst();
    }

    /** How many records a replay must find. */
    long records() {
        return marks.values().stream()
                .flatMap(Deque::stream)
                .mapToLong(Mark::records)
                .sum();
    }

    boolean isEmpty() {
        return marks.values().stream().allMatch(Deque::isEmpty);
    }

    long replayFrom(int partition, long position) {
        Deque<Mark> own = marks.get(partition);
        return own == null || own.isEmpty() ? position : own.getFirst().offset();
    }
}
