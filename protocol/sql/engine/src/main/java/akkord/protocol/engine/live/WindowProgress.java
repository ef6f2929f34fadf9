package akkord.protocol.engine.live;

import static akkord.protocol.engine.plan.WindowCall.TIME;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.grpc.engine.LateSpan;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveOptions;
import akkord.protocol.grpc.engine.RunStatement;
import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Follows a windowed query's event time: takes batches into the open windows, counts late rows, and closes windows. */
final class WindowProgress {

    /** A row from further ahead would be kept, and read again at each restart, until its time has come. */
    private static final long AHEAD_MAX = TimeUnit.HOURS.toMicros(1);

    /** After so many new spans of late rows, a checkpoint gets one span for each key instead, if those are fewer. */
    private static final int NEW_SPANS_MAX = 200;

    private final DuckSession duck;
    private final LiveWindows windows;
    private final String batch;
    private final Watermark watermark;
    private final ReplayMarks marks;
    private final List<LateSpan> lateSpans;
    private final Set<Integer> withoutTime = new HashSet<>();
    private long lastWatermark = Watermark.NONE;
    private int spansAfterMerge;
    private long closed;
    private long late;
    private boolean keepsClosedWindows;

    WindowProgress(DuckSession duck, LiveWindows windows, String batch, RunStatement statement, LiveCheckpoint from) {
        LiveOptions options = statement.getLive();
        this.duck = duck;
        this.windows = windows;
        this.batch = batch;
        WindowCall window = windows.window();
        watermark = new Watermark(1000 * options.getLatenessMs(), 1000 * options.getIdleMs(), window.size(), now());
        marks = new ReplayMarks(window.isSession() ? window.size() : window.slide());
        lateSpans = new ArrayList<>(from.getLateSpansList());
        closed = from.getClosedMicros();
        late = from.getLate();
    }

    static long now() {
        return 1000 * System.currentTimeMillis();
    }

    long newest(int partition) {
        return watermark.newest(partition);
    }

    /** The counts and times of a partition's rows in a batch. */
    private record Part(
            int partition,
            long firstOffset,
            long oldest,
            long newest,
            long untimed,
            long timed,
            long inSeconds,
            long lastOffset) {
        boolean overlaps(LateSpan span) {
            return span.getPartition() == partition && span.getBelow() > firstOffset && span.getFrom() <= lastOffset;
        }
    }

    /** A row whose time is before the closed time. */
    private record Behind(int partition, long offset, boolean isLate) {}

    /** Hears of the rows of a batch that are in no window. */
    interface Reports {
        void untimed(long rows);

        void inSeconds(long rows);

        void invalid(int partition, long offset);

        void late(int partition, long offset, long closed);
    }

    /** Notes that the partition has new records. Unless one becomes a row with a time, they hold no window open. */
    void expect(int partition) {
        withoutTime.add(partition);
    }

    /** Takes the rows of the batch's table. If that fails, nothing has changed. @param reports empty for a replay */
    void add(Optional<Reports> reports) {
        long now = now();
        long timeMax = now + AHEAD_MAX;
        List<Part> parts = new ArrayList<>();
        duck.query(
                "SELECT _partition, min(_offset), coalesce(min(t), " + timeMax
                        + "), coalesce(max(t), -1), count(*) - count(t), count(t), count(*) FILTER (WHERE "
                        + WindowCall.IN_SECONDS + "), max(_offset) FROM (SELECT _partition, _offset, " + TIME
                        + ", CASE WHEN " + TIME
                        + " <= " + timeMax + " THEN " + TIME + " END AS t FROM " + batch + ") GROUP BY 1",
                row -> parts.add(new Part(
                        row.getInt(1),
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getLong(6),
                        row.getLong(7),
                        row.getLong(8))));
        long oldest = parts.stream().mapToLong(Part::oldest).min().orElse(timeMax);
        List<Behind> behind = new ArrayList<>();
        if (reports.isPresent() && oldest < closed)
            duck.query(
                    "SELECT _partition, _offset, " + windows.late(closed) + " FROM " + batch + " WHERE " + TIME + " < "
                            + closed + " ORDER BY 1, 2",
                    row -> behind.add(new Behind(row.getInt(1), row.getLong(2), row.getBoolean(3))));
        List<LateSpan> spans = windows.window().isSession() ? lateSpans(behind) : List.of();
        windows.add(oldest, closed, timeMax, reports.isEmpty() ? spansIn(parts) : spans);
        lateSpans.addAll(spans);
        for (Part part : parts) {
            watermark.observe(part.partition(), part.newest() < 0 ? Watermark.NONE : part.newest(), now);
            if (part.newest() < 0) withoutTime.add(part.partition());
            else {
                withoutTime.remove(part.partition());
                marks.add(part.partition(), part.firstOffset(), part.newest(), part.timed());
            }
        }
        reports.ifPresent(to -> report(to, parts, behind, timeMax));
    }

    private List<LateSpan> spansIn(List<Part> parts) {
        return lateSpans.stream()
                .filter(span -> parts.stream().anyMatch(part -> part.overlaps(span)))
                .toList();
    }

    void endReplay() {
        windows.lateRows().ifPresent(rows -> rows.endReplay(lateSpans));
    }

    private void report(Reports to, List<Part> parts, List<Behind> behind, long timeMax) {
        long untimed = parts.stream().mapToLong(Part::untimed).sum();
        to.untimed(untimed);

        to.inSeconds(parts.stream().mapToLong(Part::inSeconds).sum());
        if (untimed > 0)
            duck.query(
                    "SELECT _partition, _offset FROM " + batch + " WHERE NOT coalesce(" + TIME + " <= " + timeMax
                            + ", false)",
                    row -> to.invalid(row.getInt(1), row.getLong(2)));
        for (Behind row : behind) {
            if (row.isLate()) late++;
            if (row.isLate()) to.late(row.partition(), row.offset(), closed);
        }
    }

    /** For how long no window can close unless records arrive, in microseconds. */
    long quietTime() {
        if (marks.isEmpty()) return Long.MAX_VALUE;
        long untilEnd =
                lastWatermark == Watermark.NONE ? Long.MAX_VALUE : windows.nextEnd(closed) - Math.max(0, lastWatermark);
        return Math.min(untilEnd, watermark.untilIdle(now()));
    }

    /** Runs {@code emit} if windows with rows have closed. */
    void close(Feed feed, Runnable emit) {
        Supplier<Boolean> isRefreshed = Suppliers.memoize(feed::refresh);
        int partitions = feed.positions().size();
        lastWatermark = watermark.at(
                now(),
                partitions,
                partition -> isRefreshed.get()
                        && (feed.isDrained(partition)
                                || (withoutTime.contains(partition) && feed.hasKeptUp(partition))));
        long closedNow = windows.closedAt(lastWatermark);
        if (closedNow <= closed) return;
        // A partition that was just added may have records of the closing windows.
        if (isRefreshed.get() && feed.positions().size() > partitions) return;
        if (!marks.isEmpty() && closedNow >= windows.nextEnd(closed)) {
            windows.showDue(closed, closedNow);
            emit.run();
            windows.showDue(0, 0);
            keepsClosedWindows = true;
        }
        closed = closedNow;
    }

    /** Takes as long as a result does, so call it after the result's checkpoint has left. */
    void dropClosed() {
        if (keepsClosedWindows) marks.forgetBefore(windows.keepOpen(closed));
        keepsClosedWindows = false;
    }

    long replayRecords() {
        return marks.records();
    }

    void addTo(LiveCheckpoint.Builder checkpoint) {
        checkpoint.clearReplayFrom().setClosedMicros(closed).setLate(late).setReplayRecords(marks.records());
        for (int partition = 0; partition < checkpoint.getReadBelowCount(); partition++)
            checkpoint.addReplayFrom(marks.replayFrom(partition, checkpoint.getReadBelow(partition)));
        windows.lateRows().ifPresent(this::mergeSpans);
        lateSpans.removeIf(span -> span.getBelow() <= checkpoint.getReplayFrom(span.getPartition()));
        checkpoint.clearLateSpans().addAllLateSpans(lateSpans);
    }

    private void mergeSpans(LateRows rows) {
        rows.mergeIfLarge(closed);
        spansAfterMerge = Math.min(spansAfterMerge, lateSpans.size());
        if (lateSpans.size() - spansAfterMerge <= Math.max(NEW_SPANS_MAX, spansAfterMerge / 8)) return;
        List<LateSpan> byKey = rows.spansByKey(closed);
        if (byKey.size() < lateSpans.size()) {
            lateSpans.clear();
            lateSpans.addAll(byKey);
        }
        spansAfterMerge = lateSpans.size();
    }

    /** A late row that a replay took into a session could join that to one which is already written. */
    private List<LateSpan> lateSpans(List<Behind> behind) {
        List<LateSpan> spans = new ArrayList<>();
        Behind previous = new Behind(-1, 0, false);
        for (Behind row : behind) {
            if (row.isLate()) {
                long from = previous.partition() == row.partition() && previous.isLate()
                        ? spans.remove(spans.size() - 1).getFrom()
                        : row.offset();
                spans.add(LateSpan.newBuilder()
                        .setPartition(row.partition())
                        .setFrom(from)
                        .setBelow(row.offset() + 1)
                        .setClosedMicros(closed)
                        .build());
            }
            previous = row;
        }
        return spans;
    }
}
