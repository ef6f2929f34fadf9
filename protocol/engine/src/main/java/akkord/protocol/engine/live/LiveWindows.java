package akkord.protocol.engine.live;

import static akkord.protocol.engine.plan.WindowCall.TIME;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.grpc.engine.LateSpan;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The rows that open windows need, or their {@link Partials}, in a temporary table. The view {@link #DUE} shows them with the
 * windows that are closing.
 */
final class LiveWindows {

    static final String DUE = "__due";

    /** Sessions are checked for their end each time the watermark has advanced by so much, in microseconds. */
    static final long SESSION_STEP = 500_000;

    private static final String KEPT = "__kept";

    /** Partial results are merged when so many were added, since a long window may not close for hours. */
    private static final long UNMERGED_MAX = 500_000;

    private final DuckSession duck;
    private final WindowCall window;
    private final String alias;
    private final String batch;
    private final Optional<Partials> partials;
    private long unmerged;
    private long merged;

    /** The oldest time that was added since the last merge. */
    private long unmergedFrom = Long.MAX_VALUE;

    /** @param batch the table of the present batch, with the column {@link WindowCall#TIME} */
    LiveWindows(DuckSession duck, WindowCall window, String alias, String batch, Optional<Partials> partials) {
        this.duck = duck;
        this.window = window;
        this.alias = alias;
        this.batch = batch;
        this.partials = partials;
        duck.execute("CREATE OR REPLACE TEMP TABLE " + KEPT + " AS " + toKeep("false"));
        showDue(0, 0);
    }

    WindowCall window() {
        return window;
    }

    /** The time up to which this watermark closes windows. */
    long closedAt(long watermark) {
        return watermark <= 0 ? 0 : watermark - watermark % (window.isSession() ? SESSION_STEP : window.slide());
    }

    /** The start of the oldest tumbling or hopping window that is still open. */
    long openFrom(long closed) {
        return closed + window.slide() - window.size();
    }

    /**
     * Keeps the batch's rows. A late row still counts in the hopping windows that are open, but in no session.
     *
     * @param dropped for a replay of sessions: where rows were late when they were first read
     */
    void add(long oldest, long closed, long timeMax, Optional<List<LateSpan>> dropped) {
        String wanted = TIME + " >= " + (window.isSession() ? closed : openFrom(closed));
        if (window.isSession() && dropped.isPresent()) wanted = notIn(dropped.get());
        unmerged += duck.execute("INSERT INTO " + KEPT + " " + toKeep(wanted + " AND " + TIME + " <= " + timeMax));
        if (partials.isEmpty()) return;
        unmergedFrom = Math.min(unmergedFrom, oldest - oldest % window.slide());
        if (unmerged > Math.max(UNMERGED_MAX, merged / 4)) keepOpen(closed);
    }

    void showDue(long closedBefore, long closedNow) {
        duck.execute("CREATE OR REPLACE TEMP VIEW " + DUE + " AS "
                + window.windows("FROM " + KEPT, alias, closedBefore, closedNow));
    }

    /** Drops what only closed windows need, by copying the rest. Returns the oldest time that is still needed. */
    long keepOpen(long closed) {
        String open = "SELECT * FROM " + KEPT + " WHERE " + TIME + " >= " + openFrom(closed);
        if (window.isSession())
            open = "SELECT * EXCLUDE (__start, __end) FROM (" + window.sessions("FROM " + KEPT, alias)
                    + ") WHERE __end > " + closed;
        else if (partials.isPresent())
            open = open + " AND " + TIME + " < " + unmergedFrom + " UNION ALL "
                    + partials.get().merge(open + " AND " + TIME + " >= " + unmergedFrom);
        duck.execute("CREATE OR REPLACE TEMP TABLE " + KEPT + " AS " + open);
        merged = Long.parseLong(String.valueOf(duck.value("SELECT count(*) FROM " + KEPT)));
        unmerged = 0;
        unmergedFrom = Long.MAX_VALUE;
        if (!window.isSession()) return openFrom(closed);
        String oldest = duck.value("SELECT min(" + TIME + ") FROM " + KEPT);
        return oldest == null ? Long.MAX_VALUE : Long.parseLong(oldest);
    }

    private String toKeep(String condition) {
        String rows = "SELECT * FROM " + batch + " WHERE " + condition;
        return partials.map(split -> split.of(rows)).orElse(rows);
    }

    private static String notIn(List<LateSpan> spans) {
        if (spans.isEmpty()) return "true";
        StringJoiner values = new StringJoiner(", ");
        for (LateSpan span : spans)
            values.add("(" + span.getPartition() + ", " + span.getFrom() + ", " + span.getBelow() + ", "
                    + span.getClosedMicros() + ")");
        return "NOT EXISTS (FROM (VALUES " + values + ") AS __late(__partition, __from, __below, __closed)"
                + " WHERE __partition = _partition AND _offset >= __from AND _offset < __below AND " + TIME
                + " < __closed)";
    }
}
