package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.Conditions.Comparison;
import akkord.protocol.engine.topic.FieldType;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.ReadRange.Span;
import akkord.protocol.engine.topic.TopicTable;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Narrows the scan of a topic by its query's WHERE and LIMIT. DuckDB passes no filters to a table function. */
final class Pushdown {

    /** Longer lists are not worth evaluating value by value. */
    private static final int VALUES_MAX = 100;
    /** For more keys the index rules out hardly any part of a log. */
    private static final int KEYS_MAX = 1000;

    /** Up to here a double holds every integer. */
    private static final double EXACT_MAX = 9e15;

    private final DuckSession duck;

    Pushdown(DuckSession duck) {
        this.duck = duck;
    }

    /** @param keyColumn the column whose text is the key; may be empty */
    ReadRange range(TableReference table, Optional<TopicTable.Field> keyColumn) {
        ReadRange range = ReadRange.ALL;
        // Which record is a key's latest, and where a session begins, depend on the records outside a range.
        if (Trees.functionName(table.node().path("function")).equals("session")) return range;
        for (Comparison comparison : Conditions.on(table)) {
            if (comparison.column().equals("_key"))
                range = keys(comparison, false).map(range::withKeys).orElse(range);
            else if (keyColumn
                    .filter(key -> key.column().equalsIgnoreCase(comparison.column()))
                    .isPresent())
                range = keys(comparison, keyColumn.get().type().kind() == FieldType.Kind.INTEGER)
                        .map(range::withKeys)
                        .orElse(range);
            else if (!table.isLatest()) range = narrow(range, comparison);
        }
        return table.isLatest() || table.isWindow()
                ? range
                : limit(table).map(range::withRecordsMax).orElse(range);
    }

    /** Not for a key that is compared with a number, or that stands for bytes. */
    private Optional<List<String>> keys(Comparison comparison, boolean areIntegers) {
        if (!comparison.operator().equals("=") || comparison.values().size() > KEYS_MAX) return Optional.empty();
        Set<String> keys = new LinkedHashSet<>();
        for (JsonNode value : comparison.values()) {
            if (Trees.any(value, part -> Trees.is(part, "COLLATE"))) return Optional.empty();
            Optional<String> key = Trees.literal(value)
                    .filter(text -> value.at("/value/value").isTextual() != areIntegers)
                    .or(() -> evaluate(
                            "SELECT CASE WHEN typeof(v) IN ("
                                    + (areIntegers ? "'SMALLINT', 'INTEGER', 'BIGINT'" : "'VARCHAR'")
                                    + ") THEN CAST(v AS VARCHAR) END",
                            value))
                    .filter(text -> !text.startsWith("\\x"));
            if (key.isEmpty()) return Optional.empty();
            keys.add(key.get());
        }
        return Optional.of(List.copyOf(keys));
    }

    private ReadRange narrow(ReadRange range, Comparison comparison) {
        boolean isTime = comparison.column().equals("_timestamp");
        if (!isTime && !Set.of("_partition", "_offset").contains(comparison.column())) return range;
        if (comparison.operator().equals("LIKE") || comparison.values().size() > VALUES_MAX) return range;
        List<Span> spans = new ArrayList<>();
        for (JsonNode value : comparison.values()) {
            String number = isTime ? "epoch_us(TRY_CAST(v AS TIMESTAMPTZ)) / 1000::DOUBLE" : "TRY_CAST(v AS DOUBLE)";
            Optional<Double> bound = evaluate("SELECT " + number, value)
                    .map(com.google.common.primitives.Doubles::tryParse)
                    .filter(parsed -> Math.abs(parsed) < EXACT_MAX);
            if (bound.isEmpty()) return range;
            spans.add(span(comparison.operator(), bound.get()));
        }
        if (comparison.column().equals("_partition"))
            return range.withPartitions(partition -> spans.stream().anyMatch(span -> span.contains(partition)));
        Span hull = new Span(
                spans.stream().mapToLong(Span::from).min().orElseThrow(),
                spans.stream().mapToLong(Span::below).max().orElseThrow());
        return isTime ? range.withTimes(hull) : range.withOffsets(hull);
    }

    /** Rounds outwards, and treats a strict comparison like the other. */
    private static Span span(String operator, double bound) {
        return new Span(
                operator.startsWith("<") ? Long.MIN_VALUE : (long) Math.floor(bound),
                operator.startsWith(">") ? Long.MAX_VALUE : (long) Math.ceil(bound) + 1);
    }

    /** Empty if the value is NULL, or cannot be bound: the statement then reports that itself. */
    private Optional<String> evaluate(String selectOfV, JsonNode value) {
        try {
            return Optional.ofNullable(
                    duck.value(selectOfV + " FROM (SELECT try(" + duck.printExpression(value) + ") AS v)"));
        } catch (DuckSession.Failed unbound) {
            return Optional.empty();
        }
    }

    /** For {@code SELECT columns FROM topic LIMIT n}, where each record is a row of the result. */
    @SuppressWarnings("ReferenceEquality") // equal references at other places are other tables
    private static Optional<Long> limit(TableReference table) {
        JsonNode select = table.select();
        JsonNode limit = select.path("modifiers").path(0);
        boolean isPlain = select.path("from_table") == table.node()
                && Conditions.isPlain(table)
                && select.path("modifiers").size() == 1
                && Trees.type(limit).equals("LIMIT_MODIFIER")
                && select.path("group_sets").isEmpty()
                && select.path("aggregate_handling").asText().equals("STANDARD_HANDLING")
                && List.of("where_clause", "having", "qualify").stream().noneMatch(select::hasNonNull)
                && !limit.hasNonNull("offset")
                && !Trees.any(
                        select.path("select_list"),
                        part -> part.has("function_name")
                                && !part.path("is_operator").asBoolean());
        return isPlain
                ? Trees.literal(limit.path("limit")).map(Longs::tryParse).filter(rows -> rows >= 0)
                : Optional.empty();
    }
}
