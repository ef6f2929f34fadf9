package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.live.ErrorsTopic.Position;
import akkord.protocol.engine.topic.BadValue;
import akkord.protocol.engine.topic.FieldSurvey;
import akkord.protocol.engine.topic.ListCursor;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.grpc.v1.PartitionRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A temporary table that holds the present batch of a topic's records, parsed once. */
final class BatchTable {

    /** A batch has a new field, or a value that widens a column. The query must be planned again. */
    static final class ColumnsChanged extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient FieldSurvey survey;

        ColumnsChanged(FieldSurvey survey) {
            super(null, null, false, false);
            this.survey = survey;
        }
    }

    private static final long TYPICAL_ROWS = 10_000;

    private final DuckSession duck;
    private final TopicSnapshot topic;
    private final TopicTable table;
    private final String name;
    private final String select;
    private List<PartitionRecords> batch = List.of();
    private Problems problems;
    private final Map<Position, List<BadValue>> badValues = new ConcurrentHashMap<>();
    private Set<String> measured = Set.of();

    /** @param shape turns the query for the wanted columns into that for the table */
    BatchTable(
            DuckSession duck,
            TopicSnapshot topic,
            TopicTable table,
            String name,
            Predicate<String> columns,
            UnaryOperator<String> shape) {
        this.duck = duck;
        this.topic = topic;
        this.table = table;
        this.name = name;
        problems = new Problems(topic.name());
        select = shape.apply(table.select(
                duck.register(topic.rows(table, TYPICAL_ROWS, counted -> new ListCursor(batch), () -> problems)),
                columns));
        load(List.of());
    }

    String name() {
        return name;
    }

    /** Surveys the digits of these columns in every batch. Totals are not computed again, so a later type must fit all earlier numbers. */
    void measureNumbers(Predicate<String> columns) {
        measured = table.fields().stream()
                .filter(field -> field.isJsonNumber() && columns.test(field.column()))
                .map(TopicTable.Field::name)
                .collect(Collectors.toSet());
    }

    /** Returns the bad values of the present batch that the query does not tolerate, by their records. Their rows have NULL for them. */
    Map<Position, List<BadValue>> badValues() {
        return new HashMap<>(badValues);
    }

    /** Returns the problems other than {@link #badValues}. @throws ColumnsChanged before any row is used */
    Problems load(List<PartitionRecords> records) {
        batch = records;
        badValues.clear();
        problems = new Problems(topic.name(), topic::tolerates, bad -> badValues
                .computeIfAbsent(new Position(bad.partition(), bad.offset()), added -> new ArrayList<>())
                .add(bad));
        duck.execute("CREATE OR REPLACE TEMP TABLE " + name + " AS " + select);
        batch = List.of();
        boolean mayChange =
                problems.records() > 0 || !badValues.isEmpty() || topic.survey().hasPlaceholderColumn();
        if (records.isEmpty() || (!mayChange && measured.isEmpty())) return problems;
        topic.survey().widen(records, field -> mayChange || measured.contains(field));
        if (!topic.table().equals(table)) throw new ColumnsChanged(topic.survey());
        return problems;
    }
}
