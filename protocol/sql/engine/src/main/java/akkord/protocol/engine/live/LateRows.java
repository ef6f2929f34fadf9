package akkord.protocol.engine.live;

import static akkord.protocol.engine.plan.WindowCall.TIME;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.grpc.engine.LateSpan;
import akkord.protocol.sql.Lexer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Remembers the newest late row of each session key and partition, so that one span for each can replace any number of spans of offsets. That
 * is enough for a replay, because a late row is older than all rows of its key's open and future sessions.
 */
final class LateRows {
    private static final long UNMERGED_MAX = 100_000;

    private final DuckSession duck;
    private final WindowCall window;
    private final String alias;
    private final String batch;
    private final String kept;
    private final String table;
    private long unmerged;

    /** @param kept the table with the rows of the sessions */
    LateRows(DuckSession duck, WindowCall window, String alias, String batch, String kept) {
        this.duck = duck;
        this.window = window;
        this.alias = alias;
        this.batch = batch;
        this.kept = kept;
        table = batch + "_late";
        duck.execute("CREATE OR REPLACE TEMP TABLE " + table + " AS " + keyed(batch) + " WHERE false");
    }

    /** Takes the batch's rows that the spans drop. Returns a condition for the other rows. */
    String take(List<LateSpan> spans) {
        if (spans.isEmpty()) return "true";
        String isLate = "EXISTS (FROM " + values(spans)
                + " WHERE __partition = _partition AND _offset >= __from AND _offset < __below AND (" + TIME
                + " < __closed OR __spared IS NOT NULL))";
        unmerged += duck.execute("INSERT INTO " + table + " " + keyed(batch) + " WHERE " + isLate);
        return "NOT " + isLate;
    }

    /** Applies the spans that stand for a key, whose record the replay has read by now. */
    void endReplay(List<LateSpan> spans) {
        List<LateSpan> ofKeys = spans.stream().filter(LateSpan::hasSparedMicros).toList();
        if (ofKeys.isEmpty()) return;
        String bounds =
                "FROM " + table + " JOIN " + values(ofKeys) + " ON __partition = _partition AND __from = _offset";
        duck.execute("DELETE FROM " + kept + " WHERE (_partition, _offset) IN (SELECT (k._partition, k._offset) FROM ("
                + keyed(kept)
                + ") k JOIN (" + bounds + ") l ON k.__key IS NOT DISTINCT FROM l.__key AND k._partition = l._partition"
                + " WHERE k._offset < __below AND k.t < __closed AND k.t <> __spared)");
        duck.execute("INSERT INTO " + table + " SELECT __key, _partition, _offset, __closed - 1 " + bounds);
    }

    /** Keeps the table small. A replay must have ended. */
    void mergeIfLarge(long closed) {
        if (unmerged > UNMERGED_MAX) merge(closed);
    }

    /** Forgets the rows that are a whole gap before all kept and future sessions of their key: a replay cannot join them to one. */
    private void merge(long closed) {
        duck.execute("CREATE OR REPLACE TEMP TABLE " + table
                + " AS SELECT l.* FROM (SELECT __key, _partition, max(_offset) AS _offset, max(t) AS t FROM " + table
                + " GROUP BY 1, 2) l LEFT JOIN (SELECT __key, min(t) AS oldest FROM (" + keyed(kept)
                + ") GROUP BY 1) k ON k.__key IS NOT DISTINCT FROM l.__key WHERE l.t + " + window.size()
                + " > least(oldest, "
                + (closed - window.size()) + ")");
        unmerged = 0;
    }

    /** Returns spans that replace all earlier ones. */
    List<LateSpan> spansByKey(long closed) {
        merge(closed);
        // 0.3.0 also dropped rows inside an open session, so the bound stops at the start of that.
        String sessions =
                "SELECT " + key(window) + ", min(__start) FILTER (WHERE __end > " + closed + ") AS __open, max(" + TIME
                        + ") FILTER (WHERE __end <= " + closed + ") AS __written FROM ("
                        + window.sessions("FROM " + kept, alias) + ") AS "
                        + Lexer.quoteName(alias) + " GROUP BY 1";
        List<LateSpan> spans = new ArrayList<>();
        duck.query(
                "SELECT _partition, _offset, least(t + 1, __open), coalesce(__written, -1) FROM " + table
                        + " l LEFT JOIN (" + sessions + ") s ON s.__key IS NOT DISTINCT FROM l.__key",
                row -> spans.add(LateSpan.newBuilder()
                        .setPartition(row.getInt(1))
                        .setFrom(row.getLong(2))
                        .setBelow(row.getLong(2) + 1)
                        .setClosedMicros(row.getLong(3))
                        .setSparedMicros(row.getLong(4))
                        .build()));
        return spans;
    }

    /** Returns the session's keys as the one column {@code __key}. */
    static String key(WindowCall window) {
        return "struct_pack("
                + IntStream.range(0, window.keys().size())
                        .mapToObj(i -> "k" + i + " := " + window.keys().get(i) + ", ")
                        .collect(Collectors.joining())
                + "k := 0) AS __key";
    }

    private String keyed(String rows) {
        return "SELECT " + key(window) + ", _partition, _offset, " + TIME + " AS t FROM " + rows + " AS "
                + Lexer.quoteName(alias);
    }

    private static String values(List<LateSpan> spans) {
        StringJoiner values =
                new StringJoiner(", ", "(VALUES ", ") AS __late(__partition, __from, __below, __closed, __spared)");
        for (LateSpan span : spans)
            values.add("(" + span.getPartition() + ", " + span.getFrom() + ", " + span.getBelow() + ", "
                    + span.getClosedMicros() + ", " + (span.hasSparedMicros() ? span.getSparedMicros() : "NULL") + ")");
        return values.toString();
    }
}
