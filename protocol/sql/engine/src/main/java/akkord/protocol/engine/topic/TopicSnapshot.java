package akkord.protocol.engine.topic;

import akkord.protocol.engine.duckdb.RowSource;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.topic.ReadRange.Span;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.FieldSummary;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.OffsetSpan;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.engine.TopicState;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.schemas.wire.SchemaId;
import akkord.protocol.sql.DeclaredColumn;
import akkord.protocol.sql.Lexer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A topic up to fixed offsets, and its columns.
 *
 * <p>The columns must fit every record that a statement reads, so those records are surveyed first. The node remembers how far a
 * topic was surveyed, and the next statement reads only what is new. A statement on a part of a large topic surveys only that part
 * and the newest records.
 */
public final class TopicSnapshot {

    /** How many of the oldest and newest records stand for a topic that is too large to survey. */
    private static final int SAMPLE_RECORDS = 2000;

    private final SessionLink link;
    private final EngineSetup setup;
    private final TopicState state;
    private final RecordDecoder decoder;
    private final Progress discovery;
    private final Progress scans;
    private final List<Span> spans;
    private final FieldSurvey survey;
    private final Map<String, List<PartitionRecords>> lookups = new HashMap<>();
    /** The columns that a named live query has stored, which later changes of the topic do not affect. */
    private final Optional<TopicColumns> stored;

    private final String declared;
    private final Schemas schemas;
    private final Predicate<BadValue> isTolerated;
    private final boolean isAsWritten;
    private final List<Problems> problems = new CopyOnWriteArrayList<>();

    /** By partition. */
    private List<Span> unsurveyed;

    private boolean isSampled;

    /** False if the statement only lists the topic in the catalogue. */
    private boolean isQueried;

    TopicSnapshot(
            SessionLink link,
            EngineSetup setup,
            TopicState state,
            Schemas schemas,
            Predicate<BadValue> isTolerated,
            Optional<TopicColumns> stored,
            boolean isAsWritten,
            Progress discovery,
            Progress scans) {
        this.schemas = schemas;
        this.isTolerated = isTolerated;
        this.isAsWritten = isAsWritten;
        this.link = link;
        this.setup = setup;
        this.state = state;
        this.stored = stored;
        declared = stored.map(TopicColumns::getDeclaredColumns).orElse(state.getDeclaredColumns());
        decoder = new RecordDecoder(schemas, this::tableSchema);
        this.discovery = discovery;
        this.scans = scans;
        spans = state.getPartitionsList().stream()
                .map(span -> new Span(span.getFrom(), span.getBelow()))
                .toList();
        TopicColumns known = stored.orElseGet(() -> remembered(schemas));
        survey = new FieldSurvey(known, decoder, setup.getColumnsMax());
        unsurveyed = IntStream.range(0, state.getPartitionsCount())
                .mapToObj(partition -> spans.get(partition)
                        .and(new Span(
                                partition < known.getReadBelowCount() ? known.getReadBelow(partition) : 0,
                                Long.MAX_VALUE)))
                .toList();
    }

    private Optional<Schemas.Registered> tableSchema() {
        if (isAsWritten) return Optional.empty();
        int id = stored.map(TopicColumns::getTableSchema).orElse(0);
        return id > 0 ? schemas.find(new SchemaId.Numeric(id)) : schemas.latest(name() + "-value");
    }

    /** Whether records were written with this field, which resolving them against the table's schema renames. */
    boolean hasFormerName(String column) {
        return !isAsWritten
                && stored.isEmpty()
                && declared.isBlank()
                && table().fields().stream().noneMatch(field -> field.name().equalsIgnoreCase(column))
                && survey.columns().getWriterSchemasList().stream().anyMatch(id -> schemas.hasField(id, column));
    }

    /** Returns the same records, each decoded by its own schema alone. */
    TopicSnapshot asWritten() {
        return new TopicSnapshot(link, setup, state, schemas, isTolerated, stored, true, discovery, scans);
    }

    /** What the node remembers, unless that came from another version of the table's schema, or from a schema that this user may not read. */
    private TopicColumns remembered(Schemas schemas) {
        TopicColumns known = state.getColumns();
        boolean isValid = known.getWriterSchemasCount() == 0
                || (known.getTableSchema() == decoder.tableSchema()
                        && known.getWriterSchemasList().stream().allMatch(schemas::mayRead));
        return isValid ? known : TopicColumns.getDefaultInstance();
    }

    /** The column that is the records' key, if the topic is a table of their latest values; else empty. */
    public String keyColumn() {
        return state.getKeyColumn();
    }

    /** Returns the query for which the topic's name stands; empty unless the topic is a view. */
    public String view() {
        return state.getView().strip();
    }

    public boolean hasOpenTransaction() {
        return state.getPartitionsList().stream().anyMatch(OffsetSpan::getHasOpenTransaction);
    }

    public long retentionMillis() {
        return state.hasRetentionMs() ? state.getRetentionMs() : Long.MAX_VALUE;
    }

    /** How long a tombstone stays at least. */
    public long deleteRetentionMillis() {
        return state.hasCompactionLagMs() ? state.getDeleteRetentionMs() : Long.MAX_VALUE;
    }

    /** From these a later statement gets the same table. */
    public TopicColumns columns() {
        return survey.columns()
                .setTopicId(id())
                .setDeclaredColumns(declared)
                .setAsWritten(isAsWritten)
                .setTableSchema(usesSchema() ? decoder.tableSchema() : 0)
                .build();
    }

    /** Only the {@link RecordColumn}s, for which no record is read. */
    public TopicTable withoutFields() {
        return TopicTable.of(name(), List.of(), true);
    }

    private boolean usesSchema() {
        return survey.hasEncodedValues()
                || stored.map(columns -> columns.getTableSchema() > 0)
                        .orElse(state.getRequiresJsonSchema() || count(spans) == 0);
    }

    public String name() {
        return state.getName();
    }

    public String id() {
        return state.getColumns().getTopicId();
    }

    /** Empty unless the topic is compacted. */
    public OptionalLong compactionLagMillis() {
        return state.hasCompactionLagMs() ? OptionalLong.of(state.getCompactionLagMs()) : OptionalLong.empty();
    }

    /** The committed records, by partition. */
    public List<Span> spans() {
        return spans;
    }

    /** Columns that fit all records in the range. */
    public TopicTable table(ReadRange range) {
        isQueried = true;
        if (stored.isPresent() || (!declared.isBlank() && range.keys().isEmpty())) return table();
        if (isLookup(range)) lookUp(range);
        else if (range.equals(ReadRange.ALL) || count(unsurveyed) <= setup.getDiscoveryRecordsMax()) surveyAll();
        else {
            sample();
            // The first records of the topic are not the first of its unsurveyed part.
            List<Span> part = within(range.recordsMax() == Long.MAX_VALUE ? unsurveyed : spans(), range);
            survey(part, lookedUp(range));
        }
        return table();
    }

    /** Returns the columns with which a live query begins. */
    public TopicTable liveTable() {
        // A later plan of the same query keeps the kinds.
        if (!isQueried) {
            table(ReadRange.ALL.withRecordsMax(0));
            survey.settleKinds();
        }
        return table();
    }

    /** Returns the columns, and reads records only if none is known. */
    public TopicTable knownTable() {
        if (survey.summaries().isEmpty()) {
            sampledTable();
            remember();
        }
        return table();
    }

    /** Whether the range is one key of a table. {@link #latestRows} then gives just that key's row, if it has one. */
    public boolean isLookup(ReadRange range) {
        return !keyColumn().isEmpty() && lookedUp(range).onlyLatest();
    }

    /** Finds and surveys the key's latest record, by the rule of {@link TopicTable#latest}. */
    private List<PartitionRecords> lookUp(ReadRange range) {
        return lookups.computeIfAbsent(range.keys().get(0), key -> {
            Map<Integer, FetchedRecord> last = new HashMap<>();
            try (RecordCursor records =
                    new QueryCursor(link, name(), spans, range, state.hasCompactionLagMs(), scans, newProblems())) {
                for (FetchedRecord record = records.next(); record != null; record = records.next())
                    last.put(records.partition(), record);
            }
            last.forEach(survey::add);
            return last.entrySet().stream()
                    .map(found -> PartitionRecords.newBuilder()
                            .setPartition(found.getKey())
                            .addRecords(found.getValue())
                            .build())
                    .max(Comparator.<PartitionRecords>comparingLong(
                                    found -> found.getRecords(0).getTimestampMs())
                            .thenComparingInt(PartitionRecords::getPartition))
                    .filter(found -> found.getRecords(0).hasValue())
                    .stream()
                    .toList();
        });
    }

    /** The columns of the newest records and of those surveyed before. For listing many topics. */
    public TopicTable sampledTable() {
        if (!declared.isBlank()) return table();
        if (count(unsurveyed) <= SAMPLE_RECORDS) surveyAll();
        else sample();
        return table();
    }

    /** The columns as far as they are known. */
    public TopicTable table() {
        if (!declared.isBlank()) return TopicTable.declared(name(), DeclaredColumn.parse(declared));
        Map<String, FieldSummary> fields = new LinkedHashMap<>();
        if (usesSchema())
            decoder.tableFields().stream()
                    .limit(setup.getColumnsMax())
                    .forEach(field -> fields.put(field.name(), FieldSurvey.summary(field)));
        survey.summaries().forEach(field -> fields.putIfAbsent(field.getName(), field));
        return TopicTable.of(name(), List.copyOf(fields.values()), survey.hasEncodedKeys());
    }

    /** For records beyond this snapshot. */
    public FieldSurvey survey() {
        return survey;
    }

    /** Returns a row for each record in the range, also for a tombstone. */
    public RowSource rows(TopicTable table, ReadRange wanted, boolean reportsTombstones) {
        return rows(
                table,
                estimate(wanted),
                counted -> reportsTombstones
                        ? new TombstoneCount(cursor(wanted, counted), counted)
                        : cursor(wanted, counted),
                this::newProblems);
    }

    /**
     * For the last record of each key. Compaction may remove a key's last record of this snapshot, if a newer one has come meanwhile,
     * so a compacted topic is read beyond the snapshot.
     */
    public RowSource latestRows(TopicTable table, ReadRange wanted) {
        if (isLookup(wanted)) {
            List<PartitionRecords> found = lookUp(wanted);
            return rows(table, 1, counted -> new ListCursor(found), this::newProblems);
        }
        ReadRange range = lookedUp(wanted);
        List<Span> part = within(spans(), range);
        return new RecordRows(
                table,
                decoder,
                estimate(wanted),
                counted -> new QueryCursor(link, name(), part, range, state.hasCompactionLagMs(), scans, counted),
                this::newProblems);
    }

    private long estimate(ReadRange wanted) {
        ReadRange range = lookedUp(wanted);
        return !range.keys().isEmpty() ? range.keys().size() : Math.min(range.recordsMax(), count(spans(range)));
    }

    /** For records beyond this snapshot. */
    public RowSource rows(
            TopicTable table, long estimate, Function<Problems, RecordCursor> records, Supplier<Problems> counts) {
        return new RecordRows(table, decoder, estimate, records, counts);
    }

    /** Whether the topic has an Iceberg table with a row for each record. */
    public boolean hasIcebergTable() {
        return state.getHasTable() && !state.hasCompactionLagMs();
    }

    /** Returns the id of the schema against which values are resolved; 0 if there is none. */
    public int resolvingSchema() {
        return decoder.tableSchema();
    }

    /** Returns the offsets of the range, by partition. */
    public List<Span> spans(ReadRange range) {
        return within(spans(), range);
    }

    /** Reads the range from the log. */
    public RecordCursor cursor(ReadRange range, Problems counted) {
        return new QueryCursor(link, name(), spans(range), lookedUp(range), false, scans, counted);
    }

    /** Says for EXPLAIN which records a scan of the range reads. */
    public String explain(ReadRange wanted) {
        ReadRange range = lookedUp(wanted);
        List<Span> part = within(spans(), range);
        return "Read " + Lexer.quoteName(name()) + ": "
                + part.stream().filter(span -> !span.isEmpty()).count() + " of " + part.size() + " partitions, "
                + Math.min(range.recordsMax(), count(part)) + " of " + count(spans) + " offsets"
                + (range.timesMillis().equals(Span.ALL) ? "" : ", narrowed by the time index")
                + (range.keys().isEmpty()
                        ? ""
                        : ", narrowed by the key index to " + range.keys().size()
                                + (range.keys().size() == 1 ? " key" : " keys"));
    }

    /** Whether the statement gets a notice for this value, and not an error. */
    public boolean tolerates(BadValue bad) {
        return isTolerated.test(bad);
    }

    /** Counts that are reported with the statement's result. A bad value that is not tolerated fails the statement. */
    public Problems newProblems() {
        Problems added = new Problems(name(), isTolerated, bad -> {
            throw bad.failure(name());
        });
        problems.add(added);
        return added;
    }

    boolean findRareColumns() {
        if (!isQueried || !declared.isBlank() || stored.isPresent()) return false;
        int before = survey.summaries().size();
        surveyAll();
        return survey.summaries().size() > before;
    }

    List<SqlNotice> notices() {
        Problems all = new Problems(name());
        problems.forEach(all::keepLarger);
        List<SqlNotice> notices = new ArrayList<>(all.notices());
        if (isAsWritten)
            notices.add(SqlNotice.newBuilder()
                    .setMessage("the statement names a field that the schema of \"" + name()
                            + "\" has renamed, so each record has only the fields that it was written with")
                    .build());
        return notices;
    }

    /** The indexes know a key by its bytes, which for an encoded key are not its text. */
    private ReadRange lookedUp(ReadRange range) {
        return survey.hasEncodedKeys() ? range.withAnyKey() : range;
    }

    private void surveyAll() {
        if (count(unsurveyed) == 0) return;
        survey(unsurveyed, ReadRange.ALL);
        unsurveyed = spans().stream()
                .map(span -> new Span(span.below(), span.below()))
                .toList();
        remember();
    }

    private void remember() {
        TopicColumns.Builder known = columns().toBuilder();
        unsurveyed.forEach(span -> known.addReadBelow(span.from()));
        link.request(NodeCall.newBuilder().setRemember(known));
    }

    private void sample() {
        if (isSampled) return;
        isSampled = true;
        int each = Math.max(1, SAMPLE_RECORDS / 2 / unsurveyed.size());
        // The first values decide the kinds.
        survey(
                unsurveyed.stream()
                        .map(span -> span.and(new Span(span.from(), span.from() + each)))
                        .toList(),
                ReadRange.ALL);
        survey(
                unsurveyed.stream()
                        .map(span -> span.and(new Span(span.below() - each, span.below())))
                        .toList(),
                ReadRange.ALL);
    }

    private void survey(List<Span> part, ReadRange range) {
        try (RecordCursor records =
                new QueryCursor(link, name(), part, range, false, discovery, new Problems(name()))) {
            for (FetchedRecord record = records.next(); record != null; record = records.next())
                survey.add(records.partition(), record);
        }
    }

    private static List<Span> within(List<Span> spans, ReadRange range) {
        List<Span> part = new ArrayList<>();
        for (Span span : spans)
            part.add(range.partitions().test(part.size()) ? span.and(range.offsets()) : new Span(0, 0));
        return part;
    }

    private static long count(List<Span> spans) {
        return spans.stream().mapToLong(Span::length).sum();
    }
}
