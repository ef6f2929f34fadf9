package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.plan.JsonArithmetic;
import akkord.protocol.grpc.v1.NewRecord;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The running totals of a query without windows: a row of {@link Partials} for each group. Their source's records may be gone by the
 * next start, so changed rows are written to a compacted topic, in the transaction of the checkpoint.
 */
final class Totals {
    /** The view from which the query computes its rows. */
    static final String DUE = "__totals_due";

    private static final String NUMBERS = "BIGINT|HUGEINT|DOUBLE|DECIMAL\\(.*?\\)";
    private static final String TABLE = "__totals";

    /** Even with the escapes of JSON, such a row fits into a record of the totals' topic. */
    private static final int ROW_BYTES_MAX = 2 << 20;

    private final DuckSession duck;
    private final Partials partials;
    private final String ofBatch;
    private final List<DuckSession.Column> columns;
    private final boolean areGroupsApart;
    private boolean isComputed;
    private long deleted;
    private long unsaved;

    /** @param rows the FROM and WHERE that give the present batch's rows */
    Totals(DuckSession duck, Partials partials, String rows, boolean areGroupsApart) {
        this.areGroupsApart = areGroupsApart;
        this.duck = duck;
        this.partials = partials;
        ofBatch = partials.ofGroups(rows);
        duck.execute("CREATE OR REPLACE TEMP TABLE " + TABLE + " AS SELECT *, '' AS __id, false AS __unsaved FROM ("
                + partials.merge(ofBatch) + ") LIMIT 0");
        duck.execute("CREATE OR REPLACE TEMP VIEW " + DUE + " AS FROM " + TABLE);
        columns = duck.describe("SELECT * EXCLUDE (__id, __unsaved) FROM " + TABLE);
    }

    /** Equal for two queries that can share their totals. Numbers may widen. */
    String shape() {
        return JsonArithmetic.withoutRewrites(duck, partials.ofGroups("FROM t"))
                + columns.stream()
                        .map(column -> column.type().replaceAll(NUMBERS, "NUMBER"))
                        .toList();
    }

    /**
     * Reads the stored totals. Returns whether they are unchanged: one that does not fit its column's new type is rounded or NULL.
     *
     * @param saved a query for the latest records of the totals' topic
     */
    boolean load(String saved) {
        StringJoiner values = new StringJoiner(", ");
        StringJoiner isChanged = new StringJoiner(" OR ");
        for (int i = 0; i < columns.size(); i++) {
            String text = "json_extract_string(_value, " + i + ")";
            String type = columns.get(i).type();
            String parsed = type.contains("JSON")
                    ? "try(cast_to_type(" + text + ", pg_json_as_text(CAST(NULL AS " + type + "))))"
                    : text;
            String value = "TRY_CAST(" + parsed + " AS " + type + ")";
            values.add(value);
            isChanged.add("(" + text + " IS NOT NULL AND " + value + " IS NULL)");
            if (type.matches(NUMBERS))
                isChanged.add("TRY_CAST(" + text + " AS DECIMAL(38,18)) <> TRY_CAST(CAST(" + value
                        + " AS VARCHAR) AS DECIMAL(38,18))");
        }
        duck.execute("CREATE OR REPLACE TEMP TABLE __saved AS SELECT _key, _value FROM (" + saved + ")");
        duck.execute("INSERT INTO " + TABLE + " SELECT " + values + ", _key, false FROM __saved");
        boolean isExact = duck.value("SELECT 1 FROM __saved WHERE " + isChanged + " LIMIT 1") == null;
        duck.execute("DROP TABLE __saved");
        return isExact;
    }

    /** Adds the present batch. If that fails, nothing has changed. */
    void add() {
        duck.execute("CREATE OR REPLACE TEMP TABLE __added AS " + ofBatch);
        // A new type can give several rows one key, as "" and "n/a" both become NULL. Only one of them is replaced.
        String oneOfEachKey = " QUALIFY row_number() OVER ("
                + (partials.keyNames().isEmpty() ? "" : "PARTITION BY " + String.join(", ", partials.keyNames()))
                + ") = 1";
        String both = "SELECT * EXCLUDE (__unsaved) FROM " + TABLE + " t SEMI JOIN __added a ON "
                + same(partials.keyNames()) + oneOfEachKey + " UNION ALL SELECT *, NULL FROM __added";
        String bytes = columns.stream()
                .filter(column -> !column.type().matches(NUMBERS + "|INTEGER"))
                .map(column -> " + coalesce(strlen(CAST(" + column.name() + " AS VARCHAR)), 0)")
                .collect(Collectors.joining("", "0", ""));
        duck.execute("CREATE OR REPLACE TEMP TABLE __merged AS FROM ("
                + partials.merge(both, "coalesce(max(__id), CAST(uuid() AS VARCHAR)) AS __id") + ") WHERE CASE WHEN "
                + bytes + " > " + ROW_BYTES_MAX + " THEN error('the totals of its group would have more than "
                + ROW_BYTES_MAX + " bytes') ELSE true END");
        deleted += duck.execute("DELETE FROM " + TABLE + " WHERE __id IN (SELECT __id FROM __merged)");
        unsaved += duck.execute("INSERT INTO " + TABLE + " SELECT *, true FROM __merged");
        deleted = duck.reclaim(TABLE, deleted);
    }

    /** Narrows {@link #DUE} to the groups that have changed, and returns a query for their keys. Empty if all must be computed. */
    Optional<String> narrowToChanges() {
        if (!areGroupsApart || !isComputed) {
            isComputed = true;
            return Optional.empty();
        }
        duck.execute("CREATE OR REPLACE TEMP TABLE __changed AS FROM " + TABLE + " t SEMI JOIN (FROM " + TABLE
                + " WHERE __unsaved) a ON " + same(partials.groupNames()));
        duck.execute("CREATE OR REPLACE TEMP VIEW " + DUE + " AS FROM __changed");
        return Optional.of("SELECT " + String.join(", ", partials.groupNames()) + " FROM __changed");
    }

    private static String same(List<String> keys) {
        return keys.stream()
                .map(key -> " AND t." + key + " IS NOT DISTINCT FROM a." + key)
                .collect(Collectors.joining("", "true", ""));
    }

    /** At least the number of rows that {@link #save} will write. */
    long unsaved() {
        return unsaved;
    }

    /** Each record's value is a JSON array with the text of each column. */
    void save(RecordBuffer topic) {
        StringJoiner texts = new StringJoiner(", ");
        // DuckDB would read the text of an array of JSON back in another notation.
        for (DuckSession.Column column : columns) texts.add("CAST(pg_json_as_text(" + column.name() + ") AS VARCHAR)");
        duck.query(
                "SELECT __id, CAST(to_json([" + texts + "]) AS VARCHAR) FROM " + TABLE + " WHERE __unsaved",
                row -> topic.add(
                        RecordBuffer.ANY_PARTITION,
                        NewRecord.newBuilder()
                                .setKey(ByteString.copyFromUtf8(row.getString(1)))
                                .setValue(ByteString.copyFromUtf8(row.getString(2)))));
        duck.execute("UPDATE " + TABLE + " SET __unsaved = false WHERE __unsaved");
        unsaved = 0;
        topic.flush();
    }
}
