package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.ResultRows;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Passes the rows of a {@link ResultTable} on: to the client of SUBSCRIBE, or as records to a named query's topic. */
final class LiveOutput {
    private static final DuckSession.Column TEXT = new DuckSession.Column("text", "VARCHAR");
    /** Marks a record of a table with the query's name and a digest of the row. */
    private static final String ROW_HEADER = "akkord-row";
    /** A larger change of a table is written in several transactions, each of which must end within a minute. */
    private static final int TRANSACTION_ROWS = 50_000;

    private final DuckSession duck;
    private final SessionLink link;
    private final LivePlan plan;
    private final LiveTarget target;
    private final Skipped skipped;
    private final ResultRows rows;
    private final List<SqlColumn> columns;
    private final Optional<ResultRecords> records;
    private final int key;
    private Problems counts = new Problems("");
    private long written;
    private long repeatedRows;
    private long deleted;
    private boolean isRetrying;

    LiveOutput(
            DuckSession duck,
            SessionLink link,
            LivePlan plan,
            RunStatement statement,
            Skipped skipped,
            int rowBytesMax) {
        this.duck = duck;
        this.link = link;
        this.plan = plan;
        this.skipped = skipped;
        target = statement.getTarget();
        List<DuckSession.Column> all = new ArrayList<>(plan.columns);
        all.addAll(Collections.nCopies(plan.tableKey.isPresent() ? 2 : plan.hasOrigin ? 1 : 0, TEXT));
        rows = new ResultRows(all, statement.getRequest().getPostgresTypes(), rowBytesMax);
        rows.skipLargeRows(
                failure -> skipped.add(counts, -1, FetchedRecord.getDefaultInstance(), failure.getMessage()));
        columns = rows.columns().subList(0, plan.columns.size());
        key = target.getKeyColumn().isEmpty() ? -1 : plan.indexOf(target.getKeyColumn());
        if (key < 0 && !target.getKeyColumn().isEmpty())
            throw new SqlFailure(
                    SqlState.UNDEFINED_COLUMN,
                    "the key \"" + target.getKeyColumn() + "\" is not a column of the result");
        records = statement.hasTarget()
                ? Optional.of(
                        new ResultRecords(link, target.getResults(), columns, key >= 0 || plan.tableKey.isPresent()))
                : Optional.empty();
    }

    List<SqlColumn> columns() {
        return columns;
    }

    /** While this is set, the results of windows get a header, because their windows have other rows too. */
    void setRetrying(boolean isRetrying) {
        this.isRetrying = isRetrying;
    }

    /** The rows and deletes since the last call. */
    long takeWritten() {
        long count = written;
        written = 0;
        return count;
    }

    /** The results of windows. Each gets the last millisecond of its window as its timestamp. */
    void windows(Problems problems) {
        int order =
                plan.hasOrigin ? columns.size() : Math.max(plan.indexOf("window_end"), plan.indexOf("window_start"));
        read(
                problems,
                "FROM " + ResultTable.NAME + (order < 0 || plan.hasOwnOrder ? "" : " ORDER BY c" + order + ", rowid"),
                row -> {
                    NewRecord.Builder record = keyed(row);
                    if (plan.hasOrigin) record.setTimestampMs((Long.parseLong(last(row, 1)) - 1) / 1000);
                    if (isRetrying) record.addHeaders(Skipped.header("akkord-retried", "true"));
                    write(record, row);
                });
    }

    /** The results of single records, with their timestamps and keys, in their order and with the tombstones between them. */
    void rows(Problems problems, RecordOrigin source, List<PartitionRecords> batch) {
        Deque<Origin> origins = new ArrayDeque<>();
        List<Refused> refused = new ArrayList<>();
        for (PartitionRecords part : batch.stream()
                .sorted(Comparator.comparingInt(PartitionRecords::getPartition))
                .toList())
            if (plan.hasOrigin)
                part.getRecordsList().forEach(record -> origins.add(new Origin(part.getPartition(), record)));
        read(
                problems,
                "FROM " + ResultTable.NAME + (plan.hasOrigin ? " ORDER BY c" + columns.size() + ", rowid" : ""),
                row -> {
                    if (!plan.hasOrigin) {
                        write(keyed(row), row);
                        return;
                    }
                    java.math.BigInteger position = new java.math.BigInteger(last(row, 1));
                    int partition = position.shiftRight(Long.SIZE).intValue();
                    while (origins.getFirst().partition != partition
                            || origins.getFirst().record.getOffset() != position.longValue())
                        pass(origins.removeFirst());
                    Origin origin = origins.getFirst();
                    origin.rows++;
                    tryToWrite(following(origin.record, keyed(row)), row, partition)
                            .ifPresent(reason -> refused.add(new Refused(origin, row, reason)));
                });
        origins.forEach(this::pass);
        for (Refused result : refused)
            // Retrying the record would repeat its other rows.
            if (result.origin().rows > 1) skipResult(result.row(), result.reason());
            else skipped.add(counts, source, result.origin().partition, result.origin().record, result.reason());
        records.ifPresent(ResultRecords::flush);
    }

    /** A record of the batch, with the number of its rows so far. */
    private static final class Origin {
        final int partition;
        final FetchedRecord record;
        int rows;

        Origin(int partition, FetchedRecord record) {
            this.partition = partition;
            this.record = record;
        }
    }

    private record Refused(Origin origin, SqlRow row, String reason) {}

    private void pass(Origin origin) {
        if (origin.record.hasValue() || plan.readsTombstones) return;
        NewRecord.Builder tombstone = following(origin.record, NewRecord.newBuilder());
        if (key >= 0 && origin.record.hasKey()) tombstone.setKey(origin.record.getKey());
        Optional<String> refusal = plan.keepsKeys && tombstone.hasKey()
                ? tryToWrite(tombstone, null, origin.partition)
                : Optional.of("it is a tombstone, and the results do not have its key");
        // A later retry could delete a newer value of the key.
        refusal.ifPresent(reason -> skipped.add(counts, origin.partition, origin.record, reason));
    }

    private NewRecord.Builder following(FetchedRecord source, NewRecord.Builder record) {
        if (key < 0 && source.hasKey() && records.orElseThrow().takesAnyKey()) record.setKey(source.getKey());
        return record.setTimestampMs(source.getTimestampMs());
    }

    /** Finds the rows of a table that earlier runs have written. Other records of its topic are left alone. */
    void loadTable(String latestRecords) {
        String prefix = Lexer.quoteString(target.getName() + " ");
        duck.execute(
                "CREATE OR REPLACE TEMP TABLE __written AS SELECT _key AS __key, split_part(mark, ' ', 2) AS __digest FROM (SELECT _key, json_extract_string(_headers, '"
                        + ROW_HEADER + "') AS mark FROM (" + latestRecords + ")) WHERE starts_with(mark, " + prefix
                        + ")");
    }

    /**
     * Writes the rows of a table that have changed, and tombstones for those that are gone.
     *
     * @param groups a query for the keys of the groups that were computed; empty if all were
     * @param commit ends a transaction
     */
    void table(Problems problems, Optional<String> groups, Runnable commit) {
        List<String> keys = plan.tableKey.orElseThrow().stream()
                .map(i -> (SqlType.elementOf(columns.get(i).getType())
                                .orElseThrow()
                                .isNumber()
                        ? "pg_json_number_text(c" + i + ")"
                        : "CAST(c" + i + " AS VARCHAR)"))
                .toList();
        String keyText = keys.isEmpty()
                ? Lexer.quoteString(target.getName())
                : keys.size() == 1
                        ? "coalesce(" + keys.get(0) + ", '\\N')"
                        : "CAST(to_json([" + String.join(", ", keys) + "]) AS VARCHAR)";
        String names =
                Lexer.quoteString(columns.stream().map(SqlColumn::getName).collect(Collectors.joining(",")));
        duck.execute("CREATE OR REPLACE TEMP TABLE __now AS SELECT *, " + keyText + " AS __key, left(md5(" + names
                + " || CAST(r AS VARCHAR)), 16) AS __digest FROM " + ResultTable.NAME + " r");
        String keyNames = plan.tableKey.orElseThrow().stream().map(i -> "c" + i).collect(Collectors.joining(", "));
        String before = "FROM __written"
                + groups.map(query ->
                                " WHERE __key IN (SELECT " + keyText + " FROM (" + query + ") g(" + keyNames + "))")
                        .orElse("");
        dropRepeatedKeys(problems);
        Consumer<Long> mayCommit = count -> {
            if (count % TRANSACTION_ROWS != 0) return;
            records.orElseThrow().flush();
            commit.run();
        };
        java.util.concurrent.atomic.AtomicLong changes = new java.util.concurrent.atomic.AtomicLong();
        read(problems, "FROM __now ANTI JOIN __written USING (__key, __digest)", row -> {
            NewRecord.Builder keyed = NewRecord.newBuilder().setKey(ByteString.copyFromUtf8(last(row, 2)));
            // A row that the topic refuses must not leave its earlier value standing.
            if (!write(
                    keyed.clone().addHeaders(Skipped.header(ROW_HEADER, target.getName() + " " + last(row, 1))), row))
                write(keyed, null);
            mayCommit.accept(changes.incrementAndGet());
        });
        duck.query("SELECT __key FROM (" + before + ") ANTI JOIN __now USING (__key)", row -> {
            write(NewRecord.newBuilder().setKey(ByteString.copyFromUtf8(row.getString(1))), null);
            mayCommit.accept(changes.incrementAndGet());
        });
        records.orElseThrow().flush();
        deleted += duck.execute("DELETE " + before);
        duck.execute("INSERT INTO __written SELECT __key, __digest FROM __now");
        deleted = duck.reclaim("__written", deleted);
    }

    /** Leaves out all rows that share their key, since none of them is the key's value. */
    private void dropRepeatedKeys(Problems problems) {
        long rowsNow = duck.execute(
                "DELETE FROM __now WHERE __key IN (SELECT __key FROM __now GROUP BY 1 HAVING count(*) > 1)");
        problems.add(
                "been skipped: several rows of the table have their key, and ALTER LIVE QUERY can name another",
                rowsNow - repeatedRows);
        if (rowsNow > repeatedRows)
            skipped.write(
                    problems.topic(),
                    Optional.empty(),
                    -1,
                    FetchedRecord.getDefaultInstance(),
                    rowsNow + " rows of the table are left out, because several have the same key");
        repeatedRows = rowsNow;
    }

    /** The column by which SQL can look a table's rows up; {@code _key} if the key is not one column's plain text. */
    String lookupColumn() {
        List<Integer> keys = plan.tableKey.orElseThrow();
        return keys.size() == 1 && columns.get(keys.get(0)).getType().matches("text|int.|numeric|uuid|date")
                ? columns.get(keys.get(0)).getName()
                : "_key";
    }

    private void read(Problems problems, String sql, Consumer<SqlRow> asRecord) {
        counts = problems;
        if (records.isEmpty())
            written += rows.read(
                    duck, sql, batch -> link.respond(SqlResponse.newBuilder().setRows(batch)));
        else {
            rows.read(duck, sql, batch -> batch.getRowsList().forEach(asRecord));
            records.get().flush();
        }
    }

    private NewRecord.Builder keyed(SqlRow row) {
        NewRecord.Builder record = NewRecord.newBuilder();
        return key >= 0 && row.getValues(key).hasText()
                ? record.setKey(row.getValues(key).getTextBytes())
                : record;
    }

    private static String last(SqlRow row, int fromTheEnd) {
        return row.getValues(row.getValuesCount() - fromTheEnd).getText();
    }

    /** Writes a result that has no single record, and returns whether the topic takes it. */
    private boolean write(NewRecord.Builder record, @Nullable SqlRow row) {
        Optional<String> refusal = tryToWrite(record, row, -1);
        refusal.ifPresent(reason -> skipResult(row, reason));
        return refusal.isEmpty();
    }

    private void skipResult(@Nullable SqlRow row, String reason) {
        skipped.add(
                counts,
                -1,
                FetchedRecord.newBuilder()
                        .setValue(
                                row == null
                                        ? ByteString.EMPTY
                                        : records.orElseThrow().json(row, true))
                        .build(),
                reason);
    }

    /** Returns why the topic would refuse the record; empty if it is written. */
    private Optional<String> tryToWrite(NewRecord.Builder record, @Nullable SqlRow row, int partition) {
        Optional<String> refusal = records.orElseThrow()
                .write(
                        record,
                        row,
                        partition,
                        key < 0
                                && plan.sources.size() == 1
                                && plan.sources.get(0).topic().spans().size()
                                        == target.getResults().getPartitions());
        if (refusal.isEmpty()) written++;
        return refusal;
    }
}
