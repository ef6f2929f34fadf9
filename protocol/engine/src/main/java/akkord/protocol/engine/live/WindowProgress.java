package akkord.protocol.engine.live;

import static akkord.protocol.engine.plan.WindowCall.TIME;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.grpc.engine.LateSpan;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveOptions;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Follows a windowed query's event time: takes batches into the open windows, counts late rows, and closes windows. */
final class WindowProgress {

    /** A row from further ahead would be kept, and read again at each restart, until its time has come. */
    private static final long AHEAD_MAX = TimeUnit.HOURS.toMicros(1);

    /** Bounds the size of a checkpoint. */
    private static final int LATE_SPANS_MAX = 20_000;

    private final DuckSession duck;
    private final LiveWindows windows;
    private final String batch;
    private final Watermark watermark;
    private final ReplayMarks marks;
    private final List<LateSpan> lateSpans;
    private long closed;
    private long late;
    private boolean keepsClosedWindows;

    WindowProgress(DuckSession duck, LiveWindows windows, String batch, LiveOptions options, LiveCheckpoint from) {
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

    /** Takes the rows of the batch's table. @param problems counts those without a usable time; empty for a replay */
    void add(Optional<Problems> problems) {
        long now = now();
        long timeMax = now + AHEAD_MAX;
        long[] oldest = {timeMax};
        duck.query(
                "SELECT _partition, min(_offset), max(_offset), min(t), coalesce(max(t), -1), count(*) - count(t), count(*) FILTER (WHERE t < "
                        + closed + "), count(t) FROM (SELECT _partition, _offset, CASE WHEN " + TIME + " <= " + timeMax
                        + " THEN "
                        + TIME + " END AS t FROM " + batch + ") GROUP BY 1",
                row -> {
                    int partition = row.getInt(1);
                    long newest = row.getLong(5);
                    watermark.observe(partition, newest < 0 ? Watermark.NONE : newest, now);
                    if (newest >= 0) marks.add(partition, row.getLong(2), newest, row.getLong(8));
                    if (newest >= 0) oldest[0] = Math.min(oldest[0], row.getLong(4));
                    if (problems.isEmpty()) return;
                    problems.get()
                            .add(
                                    "no valid time for the window, or one that is more than an hour ahead, and so no window",
                                    row.getLong(6));
                    if (row.getLong(7) > 0) countLate(partition, row.getLong(2), row.getLong(3) + 1, row.getLong(7));
                });
        windows.add(oldest[0], closed, timeMax, problems.isEmpty() ? Optional.of(lateSpans) : Optional.empty());
    }

    /** Runs {@code emit} if windows with rows have closed. */
    void close(Feed feed, Runnable emit) {
        Supplier<Boolean> isRefreshed = Suppliers.memoize(feed::refresh);
        int partitions = feed.positions().size();
        long closedNow = windows.closedAt(
                watermark.at(now(), partitions, partition -> isRefreshed.get() && feed.isDrained(partition)));
        if (closedNow <= closed) return;
        // A partition that was just added may have records of the closing windows.
        if (isRefreshed.get() && feed.positions().size() > partitions) return;
        if (!marks.isEmpty()) {
            windows.showDue(closed, closedNow);
            emit.run();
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
        lateSpans.removeIf(span -> span.getBelow() <= checkpoint.getReplayFrom(span.getPartition()));
        checkpoint.clearLateSpans().addAllLateSpans(lateSpans);
    }

    /** A late row that a replay took into a session could join that to one which is already written. */
    private void countLate(int partition, long from, long below, long rows) {
        late += rows;
        if (!windows.window().isSession()) return;
        if (lateSpans.size() >= LATE_SPANS_MAX)
            throw new SqlFailure(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "too many batches had late records while one session stayed open")
                    .withHint("Create the live query with a longer lateness.");
        lateSpans.add(LateSpan.newBuilder()
                .setPartition(partition)
                .setFrom(from)
                .setBelow(below)
                .setClosedMicros(closed)
                .build());
    }
}
