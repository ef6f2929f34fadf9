package akkord.protocol.engine.iceberg;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.RowSource;
import akkord.protocol.engine.iceberg.columns.Column;
import akkord.protocol.engine.iceberg.columns.Columns;
import akkord.protocol.engine.topic.ListCursor;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.ReadRange.Span;
import akkord.protocol.engine.topic.RecordCursor;
import akkord.protocol.engine.topic.TombstoneCount;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.engine.topic.Topics;
import akkord.protocol.engine.topic.ValueChecks;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.TableCall;
import akkord.protocol.grpc.engine.TableCommit;
import akkord.protocol.grpc.engine.TablePosition;
import akkord.protocol.grpc.engine.TableReply;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.sql.Lexer;
import com.google.protobuf.ByteString;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;

/**
 * Plans the scan of a topic from its Iceberg table, with the same rows as from the log alone. The records that the table lacks come
 * from the log. Those that did not fit its columns are read from their stored bytes, by the same code as the log's.
 */
public final class TableAndTail {

    /** Misfits are held in memory. With more of them the statement reads the log. */
    private static final int MISFITS_MAX = 50_000;

    private static final int MISFIT_BYTES_MAX = 16 << 20;

    /** The reason for which the statement reads only the log. */
    private static final class Unusable extends Exception {
        private static final long serialVersionUID = 1L;

        Unusable(String why) {
            super(why, null, false, false);
        }
    }

    private final DuckSession duck;
    private final Topics topics;
    private final TopicSnapshot topic;
    private final TopicTable table;
    private final ReadRange range;

    /** By partition: the offsets that the statement needs, and those of them that come from the table. */
    private final List<Span> wanted;

    private final List<Span> covered = new ArrayList<>();

    public TableAndTail(DuckSession duck, Topics topics, TopicSnapshot topic, TopicTable table, ReadRange range) {
        this.duck = duck;
        this.topics = topics;
        this.topic = topic;
        this.table = table;
        this.range = range;
        wanted = topic.spans(range);
    }

    /**
     * Returns a query for the named columns; empty if the statement must read the log.
     *
     * @param names in lower case
     * @param explanation gets a line for EXPLAIN
     */
    public Optional<String> select(Set<String> names, boolean keepsOrder, Consumer<String> explanation) {
        // The log's indexes serve these better.
        if (!range.keys().isEmpty() || range.recordsMax() != Long.MAX_VALUE) return Optional.empty();
        try {

            Set<String> used = new HashSet<>(names);
            // A field's column has another name if its own is taken.
            for (TopicTable.Field field : table.fields())
                if (names.contains(field.name().toLowerCase(Locale.ROOT)))
                    used.add(field.column().toLowerCase(Locale.ROOT));
            String rows = select(column -> used.contains(column.toLowerCase(Locale.ROOT)));
            explanation.accept("  " + count(covered) + " of these offsets come from its Iceberg table");
            return Optional.of(keepsOrder ? "SELECT * FROM (" + rows + ") ORDER BY _partition, _offset" : rows);
        } catch (Unusable | RuntimeException failed) {
            topics.link().checkNotCancelled();
            explanation.accept("  Its Iceberg table is not used: " + failed.getMessage());
            return Optional.empty();
        }
    }

    private String select(Predicate<String> isUsed) throws Unusable {
        if (isUsed.test("_value") || isUsed.test("_headers"))
            throw new Unusable("the statement names _value or _headers");
        TableReply current = topics.link()
                .call(
                        NodeCall.newBuilder()
                                .setTable(TableCall.newBuilder()
                                        .setTopic(topic.name())
                                        .setCurrent(true)),
                        TableReply.parser());
        cover(current);
        TableFiles files = new TableFiles(topics.link(), topics.setup(), topic.name(), current.getCacheBytesMax());
        duck.onClose(files::close);
        TableDraft draft = TableDraft.forReading(files, current.getCommit());
        Columns columns = new Columns(draft.columns(), 0);
        String values = values(columns, isUsed);
        List<LiveFile> needed =
                draft.liveFiles().stream().filter(this::isNeeded).toList();
        if (needed.isEmpty()) throw new Unusable("it has none of the records");
        if (needed.stream().mapToLong(LiveFile::bytes).sum() > current.getCacheBytesMax())
            throw new Unusable("the files are larger than akkord.iceberg.cache-size-max");
        String stored = "SELECT * FROM "
                + ParquetSql.read(needed.stream()
                        .map(file -> files.read(file.data().location()))
                        .toList()) + " WHERE " + condition(current.getCommit());
        boolean hasErrors = needed.stream().anyMatch(file -> file.rowsWithError() > 0);
        boolean readsMisfits =
                table.fields().stream().map(TopicTable.Field::column).anyMatch(isUsed) && hasErrors;
        String isMisfit = readsMisfits ? "(_error IS NOT NULL)" : "false";
        if (isUsed.test("_key")
                && duck.value("SELECT 1 FROM (" + stored + ") WHERE _key_bytes IS NOT NULL LIMIT 1") != null)
            throw new Unusable("some keys are not plain text");
        List<PartitionRecords> misfits = misfits(stored + " AND " + isMisfit);
        Map<Integer, Tombstones> tombstones = hasErrors && !readsMisfits ? tombstones(stored) : Map.of();
        RowSource rest = topic.rows(
                table,
                count(wanted) - count(covered),
                problems -> rest(misfits, tombstones, problems),
                topic::newProblems);
        Schema scalars = new Schema(columns.storedSchema().columns().stream()
                .filter(column -> column.type().isPrimitiveType())
                .toList());
        return "SELECT " + values + " FROM (" + ParquetSql.widened(scalars, List.of(stored + " AND NOT " + isMisfit))
                + ") UNION ALL "
                + new ValueChecks(duck).select(table, rest, isUsed.and(TopicTable::isShown), rows -> rows);
    }

    private void cover(TableReply current) throws Unusable {
        TableCommit commit = current.getCommit();
        if (commit.getIsLatest() || commit.getWasPaused()) throw new Unusable("it does not follow the log");
        for (int partition = 0; partition < wanted.size(); partition++) {
            TablePosition position = partition < commit.getPositionsCount()
                    ? commit.getPositions(partition)
                    : TablePosition.getDefaultInstance();
            Span both = wanted.get(partition).and(new Span(position.getExactFrom(), position.getNext()));
            covered.add(both.isEmpty() ? new Span(0, 0) : both);
        }
        if (count(covered) < Math.max(1, current.getRecordsMin()))
            throw new Unusable("it has too few of the records (akkord.iceberg.sql-records-min)");
        if (commit.getTableSchema() != topic.resolvingSchema())
            throw new Unusable("its rows have another version of the schema");
    }

    private String values(Columns columns, Predicate<String> isUsed) throws Unusable {
        StringJoiner values = new StringJoiner(", ");
        for (TopicTable.Field field : table.fields()) {
            if (!isUsed.test(field.column())) continue;
            List<Column> own = columns.of(field.name());
            // The table follows every rename, and SQL only those of the subject's latest schema.
            boolean isAmbiguous = columns.mayBeRenamed(field.name()) && (own.isEmpty() || topic.resolvingSchema() == 0);
            values.add(SameValues.expression(field, own)
                            .filter(same -> !isAmbiguous)
                            .orElseThrow(
                                    () -> new Unusable("it has the field \"" + field.name() + "\" in another form"))
                    + " AS " + Lexer.quoteName(field.column()));
        }
        Stream.of("_partition", "_offset", "_timestamp", "_key").filter(isUsed).forEach(values::add);
        return values.toString();
    }

    private boolean isNeeded(LiveFile file) {
        Span micros = file.span(Columns.TIMESTAMP);
        return !new Span(micros.from() / 1000, micros.below() / 1000 + 1)
                        .and(range.timesMillis())
                        .isEmpty()
                && file.partitions()
                        .anyMatch(partition -> partition < covered.size()
                                && !covered.get(partition)
                                        .and(file.span(Columns.OFFSET))
                                        .isEmpty());
    }

    /** The table may have rows that retention has deleted from the log, and rows that are newer than the statement. */
    private String condition(TableCommit commit) {
        List<Long> from = covered.stream().map(Span::from).toList();
        List<Long> below = covered.stream().map(Span::below).toList();
        StringJoiner condition = new StringJoiner(" AND ").add("true");
        if (from.stream().anyMatch(offset -> offset > 0)) condition.add("_offset >= " + ParquetSql.ofPartition(from));
        if (!below.equals(
                commit.getPositionsList().stream().map(TablePosition::getNext).toList()))
            condition.add("_offset < " + ParquetSql.ofPartition(below));
        return condition.toString();
    }

    private record Tombstones(long count, long firstOffset) {}

    /** Counts the tombstones among these rows, by partition. */
    private Map<Integer, Tombstones> tombstones(String rows) {
        Map<Integer, Tombstones> found = new HashMap<>();
        duck.query(
                "SELECT _partition, count(*), min(_offset) FROM (" + rows
                        + ") WHERE _error IS NOT NULL AND _value IS NULL AND coalesce(epoch_ms(_timestamp), -1) BETWEEN "
                        + range.timesMillis().from() + " AND "
                        + (range.timesMillis().below() - 1) + " GROUP BY 1",
                row -> found.put(row.getInt(1), new Tombstones(row.getLong(2), row.getLong(3))));
        return found;
    }

    /** Returns the records of these rows, by partition. */
    private List<PartitionRecords> misfits(String rows) throws Unusable {
        if (duck.value("SELECT 1 FROM (" + rows + " LIMIT " + (MISFITS_MAX + 1) + ") HAVING count(*) > " + MISFITS_MAX
                        + " OR sum(coalesce(octet_length(_value), 0) + coalesce(strlen(_key), 0)) > "
                        + MISFIT_BYTES_MAX)
                != null) throw new Unusable("too many records do not fit its columns");
        List<PartitionRecords.Builder> records = IntStream.range(0, covered.size())
                .mapToObj(partition -> PartitionRecords.newBuilder().setPartition(partition))
                .toList();
        String schemaId =
                "list_filter(_headers, lambda h: h.name = " + Lexer.quoteString(Envelope.VALUE_HEADER) + ")[-1].value";
        duck.query(
                "SELECT _partition, _offset, coalesce(epoch_ms(_timestamp), -1), encode(_key), _value, " + schemaId
                        + " FROM (" + rows + ") ORDER BY 1, 2",
                row -> {
                    if (!range.timesMillis().contains(row.getLong(3))) return;
                    FetchedRecord.Builder record = records.get(row.getInt(1))
                            .addRecordsBuilder()
                            .setOffset(row.getLong(2))
                            .setTimestampMs(row.getLong(3));
                    bytes(row, 4).ifPresent(record::setKey);
                    bytes(row, 5).ifPresent(record::setValue);
                    bytes(row, 6).ifPresent(id -> record.addHeadersBuilder()
                            .setName(Envelope.VALUE_HEADER)
                            .setValue(id));
                });
        return records.stream().map(PartitionRecords.Builder::build).toList();
    }

    private static Optional<ByteString> bytes(ResultSet row, int column) throws SQLException {
        return Optional.ofNullable(row.getBytes(column)).map(ByteString::copyFrom);
    }

    /** Reads each partition's records before the table, its misfits, and its tail. */
    private RecordCursor rest(List<PartitionRecords> misfits, Map<Integer, Tombstones> tombstones, Problems problems) {
        List<Supplier<RecordCursor>> cursors = new ArrayList<>();
        for (PartitionRecords part : misfits) {
            ReadRange one = range.withPartitions(partition -> partition == part.getPartition());
            Span inTable = covered.get(part.getPartition());
            cursors.add(() -> topic.cursor(one.withOffsets(new Span(0, inTable.from())), problems));
            cursors.add(() -> {
                Tombstones found = tombstones.getOrDefault(part.getPartition(), new Tombstones(0, 0));
                problems.add(TombstoneCount.at(topic.name(), part.getPartition(), found.firstOffset()), found.count());
                return new ListCursor(List.of(part));
            });
            cursors.add(() -> topic.cursor(one.withOffsets(new Span(inTable.below(), Long.MAX_VALUE)), problems));
        }
        return new TombstoneCount(new ChainedCursor(cursors), problems);
    }

    private static long count(List<Span> spans) {
        return spans.stream().mapToLong(Span::length).sum();
    }
}
