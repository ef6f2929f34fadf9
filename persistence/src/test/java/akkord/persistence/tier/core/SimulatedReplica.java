package akkord.persistence.tier.core;

import akkord.protocol.partition.LogReader.EpochEnd;
import akkord.protocol.partition.LogReader.StoredFile;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** A replica's log in the simulator. Each record takes one byte. */
final class SimulatedReplica implements LocalLog {

    /** Replicas share the instance of a record, so identity tells records at one offset apart. */
    static final class Entry {
        final int epoch;
        final long millis;
        /** Whether retention or a request has allowed its deletion. */
        boolean isDeletable;

        Entry(int epoch, long millis) {
            this.epoch = epoch;
            this.millis = millis;
        }
    }

    /** All records from offset 0 on, also those that the log no longer has. Only the checks read those. */
    List<Entry> history = new ArrayList<>();

    final TreeSet<Long> rolls = new TreeSet<>();
    long start;
    long highWatermark;
    long epochStart;

    void restartAt(long offset, List<Entry> before) {
        history = new ArrayList<>(before.subList(0, (int) offset));
        rolls.clear();
        start = offset;
        highWatermark = offset;
    }

    void truncateTo(long offset) {
        history = new ArrayList<>(history.subList(0, (int) Math.min(endOffset(), Math.max(offset, start))));
        rolls.tailSet(endOffset(), false).clear();
        highWatermark = Math.min(highWatermark, endOffset());
    }

    void deleteBelow(long offset) {
        start = Math.max(start, Math.min(offset, endOffset()));
        highWatermark = Math.max(highWatermark, start);
    }

    Entry at(long offset) {
        return history.get((int) offset);
    }

    int lastEpoch() {
        return epochAt(endOffset() - 1);
    }

    EpochEnd epochEnd(int epoch) {
        long end = endOfEpoch(epoch);
        return end == start ? EpochEnd.UNKNOWN : new EpochEnd(epochAt(end - 1), end);
    }

    @Override
    public long startOffset() {
        return start;
    }

    @Override
    public long endOffset() {
        return history.size();
    }

    @Override
    public long lastStableOffset() {
        return highWatermark;
    }

    @Override
    public long epochStartOffset() {
        return epochStart;
    }

    @Override
    public int epochAt(long offset) {
        return offset < start || offset >= endOffset() ? -1 : at(offset).epoch;
    }

    @Override
    public long endOfEpoch(int epoch) {
        long offset = start;
        while (offset < endOffset() && at(offset).epoch <= epoch) offset++;
        return offset;
    }

    @Override
    public long bytesFrom(long offset) {
        return Math.max(0, endOffset() - Math.max(offset, start));
    }

    @Override
    public List<StoredFile> closedSegments(long offset) {
        List<StoredFile> closed = new ArrayList<>();
        long from = Math.max(offset, start);
        for (long end : rolls.tailSet(from, false)) {
            if (end > highWatermark) break;
            closed.add(new StoredFile(end - from, at(end - 1).millis, end));
            from = end;
        }
        return closed;
    }
}
