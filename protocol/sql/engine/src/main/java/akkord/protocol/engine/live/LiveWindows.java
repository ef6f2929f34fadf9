package akkord.protocol.engine.live;

import static akkord.protocol.engine.plan.WindowCall.TIME;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.grpc.engine.LateSpan;
import akkord.protocol.sql.Lexer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rows that open windows need, or their {@link Partials}, in a temporary table. The view {@link #due} shows them with the
 * windows that are closing.
 */
final class LiveWindows {

    /** Sessions are checked for their end each time the watermark has advanced by so much, in microseconds. */
    static final long SESSION_STEP = 500_000;

    private final String kept;

    /** Partial results are merged when so many were added, since a long window may not close for hours. */
    private static final long UNMERGED_MAX = 500_000;

    private final DuckSession duck;
    private final WindowCall window;
    private final String alias;
    private final String batch;
    private final Optional<Partials> partials;
    private final Optional<LateRows> lateRows;
    private long unmerged;
    private long merged;
    private long nextSessionEnd = Long.MAX_VALUE;

    /** The oldest time that was added since the last merge. */
    private long unmergedFrom = Long.MAX_VALUE;

    /** @param batch the table of the present batch, with the column {@link WindowCall#TIME} */
    LiveWindows(DuckSession duck, WindowCall window, String alias, String batch, Optional<Partials> partials) {
        this.duck = duck;
        this.window = window;
        this.alias = alias;
        this.batch = batch;
        kept = batch + "_kept";
        this.partials = partials;
        duck.execute("CREATE OR REPLACE TEMP TABLE " + kept + " AS " + toKeep("false"));
        lateRows = window.isSession() ? Optional.of(new LateRows(duck, window, alias, batch, kept)) : Optional.empty();
        showDue(0, 0);
    }

    /** Present for sessions. */
    Optional<LateRows> lateRows() {
        return lateRows;
    }

    String due() {
        return batch + "_due";
    }

    /** No window ends, and no row can be dropped, before this time. */
    long nextEnd(long closed) {
        return window.isSession() ? nextSessionEnd : closed + window.slide();
    }

    /**
     * A condition for the batch's rows that are late. A row is not late for sessions if it lies inside an open one, or if it begins or
     * extends one that is still open and lies after all of its key's written ones.
     */
    String late(long closed) {
        if (!window.isSession()) return TIME + " < " + closed;
        String key = LateRows.key(window);
        String as = " AS " + Lexer.quoteName(alias);
        String sessions = window.sessions(
                "FROM " + kept + " UNION ALL FROM " + batch + " WHERE " + TIME + " >= " + closed, alias);
        String same = "FROM __sessions s WHERE s.__key IS NOT DISTINCT FROM b.__key AND ";
        return "(_partition, _offset) IN (WITH __sessions AS MATERIALIZED (SELECT DISTINCT " + key
                + ", __start, __end FROM (" + sessions + ")" + as
                + ") SELECT (_partition, _offset) FROM (SELECT _partition, _offset, " + TIME + " AS t, " + key
                + " FROM " + batch + as + " WHERE " + TIME + " < " + closed
                + ") b WHERE NOT EXISTS (" + same + "__end > " + closed + " AND __start <= t) AND (t + " + window.size()
                + " <= " + closed + " OR EXISTS (" + same + "__end <= " + closed + " AND __end > t)))";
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
     * @param dropped for sessions: where rows were late when they were first read
     */
    void add(long oldest, long closed, long timeMax, List<LateSpan> dropped) {
        String wanted = lateRows.map(late -> late.take(dropped)).orElse(TIME + " >= " + openFrom(closed));
        nextSessionEnd = Math.min(nextSessionEnd, oldest + window.size());
        unmerged += duck.execute("INSERT INTO " + kept + " " + toKeep(wanted + " AND " + TIME + " <= " + timeMax));
        if (partials.isEmpty()) return;
        unmergedFrom = Math.min(unmergedFrom, oldest - oldest % window.slide());
        if (unmerged > Math.max(UNMERGED_MAX, merged / 4)) keepOpen(closed);
    }

    /** Narrows {@link #due} to one end of windows after the other. */
    void forEachDue(Runnable work) {
        List<Long> ends = new ArrayList<>();
        duck.query(
                "SELECT DISTINCT epoch_us(window_end) FROM " + due() + " ORDER BY 1", row -> ends.add(row.getLong(1)));
        for (long end : ends) {
            showDue(end - 1, end);
            work.run();
        }
    }

    void showDue(long closedBefore, long closedNow) {
        duck.execute("CREATE OR REPLACE TEMP VIEW " + due() + " AS "
                + window.windows("FROM " + kept, alias, closedBefore, closedNow));
    }

    /** Forgets all rows. */
    void clear() {
        keep(toKeep("false"));
        showDue(0, 0);
        unmerged = 0;
    }

    /** Drops what only closed windows need, by copying the rest. Returns the oldest time that is still needed. */
    long keepOpen(long closed) {
        String open = "SELECT * FROM " + kept + " WHERE " + TIME + " >= " + openFrom(closed);
        if (window.isSession()) {
            // A written session stays for one more gap, in which a row that belongs to it could otherwise begin
            // another.
            duck.execute("CREATE OR REPLACE TEMP TABLE __sessions_left AS FROM ("
                    + window.sessions("FROM " + kept, alias) + ") WHERE __end > " + (closed - window.size()));
            String next = duck.value(
                    "SELECT min(__end + if(__end > " + closed + ", 0, " + window.size() + ")) FROM __sessions_left");
            nextSessionEnd = next == null ? Long.MAX_VALUE : Long.parseLong(next);
            open = "SELECT * EXCLUDE (__start, __end) FROM __sessions_left";
        }
        if (partials.isEmpty() || !keepMerged(open, partials.get())) keep(open);
        merged = Long.parseLong(String.valueOf(duck.value("SELECT count(*) FROM " + kept)));
        unmerged = 0;
        unmergedFrom = Long.MAX_VALUE;
        if (!window.isSession()) return openFrom(closed);
        duck.execute("DROP TABLE __sessions_left");
        String oldest = duck.value("SELECT min(" + TIME + ") FROM " + kept);
        return oldest == null ? Long.MAX_VALUE : Long.parseLong(oldest);
    }

    /** Returns false if a sum overflows. Its group is then left out when its window closes. */
    private boolean keepMerged(String open, Partials split) {
        try {
            keep(open + " AND " + TIME + " < " + unmergedFrom + " UNION ALL "
                    + split.merge(open + " AND " + TIME + " >= " + unmergedFrom));
            return true;
        } catch (DuckSession.Failed overflow) {
            return false;
        }
    }

    private void keep(String rows) {
        duck.execute("CREATE OR REPLACE TEMP TABLE " + kept + " AS " + rows);
    }

    private String toKeep(String condition) {
        String rows = "SELECT * FROM " + batch + " WHERE " + condition;
        return partials.map(split -> split.of(rows)).orElse(rows);
    }
}
