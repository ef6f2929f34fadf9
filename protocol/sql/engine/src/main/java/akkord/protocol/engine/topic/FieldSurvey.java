package akkord.protocol.engine.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.engine.FieldSummary;
import akkord.protocol.grpc.engine.FieldSummary.Kind;
import akkord.protocol.grpc.engine.FieldSummaryOrBuilder;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.schemas.Field;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the top-level fields of a topic's values. A field has the kind of its first value, unless that is a stray among its
 * first hundred, so later records cannot change it. */
public final class FieldSurvey {
    /** Longer names get no column. Bounds what the node remembers of a topic. */
    private static final int NAME_CHARS_MAX = 255;

    private static final int EARLY_VALUES = 100;
    /** The first value is a stray if more than this share of the early ones have one other kind. */
    private static final double OVERRULING_SHARE = 0.95;

    private static final int PLACEHOLDER_CHARS_MAX = 7;
    private static final Set<String> PLACEHOLDERS = Set.of("", "-", "?", "n/a", "na", "nan", "null", "none", "unknown");

    private final Map<String, FieldSummary.Builder> fields = new LinkedHashMap<>();
    private final Set<String> writerSchemas;
    private final RecordDecoder decoder;
    private final int fieldsMax;
    private boolean hasEncodedKeys;
    /** The fields as they were before the last {@link #widen}. */
    private Map<String, FieldSummary> narrower = Map.of();
    /** The fields that keep an earlier column, or stay without one. */
    private final Map<String, Optional<FieldSummary>> fixed = new HashMap<>();

    /** The fields of the present record, which count only if all of it is valid. */
    private final List<Seen> seen = new ArrayList<>();

    private record Seen(String name, Kind kind, NumberSize size) {}

    FieldSurvey(TopicColumns known, RecordDecoder decoder, int fieldsMax) {
        this.decoder = decoder;
        this.fieldsMax = fieldsMax;
        hasEncodedKeys = known.getHasEncodedKeys();
        writerSchemas = new LinkedHashSet<>(known.getWriterSchemasList());
        for (FieldSummary field : known.getFieldsList()) fields.put(field.getName(), field.toBuilder());
        for (String name : known.getFixedFieldsList())
            fixed.put(name, Optional.ofNullable(fields.get(name)).map(FieldSummary.Builder::build));
    }

    /** Records may come in any order: within a partition the offset says which is first, and between partitions the timestamp. */
    void add(int partition, FetchedRecord record) {
        add(partition, record, true, name -> true);
    }

    private static boolean isEarlier(int partition, FetchedRecord record, FieldSummary.Builder field) {
        return field.getFirstPartition() == partition
                ? record.getOffset() < field.getFirstOffset()
                : record.getTimestampMs() < field.getFirstTimestampMs();
    }

    /** For a live query: adds new fields and makes room for more digits, but changes no column's kind. */
    public void widen(List<PartitionRecords> batch, Predicate<String> wanted) {
        narrower = summaries().stream().collect(Collectors.toMap(FieldSummary::getName, field -> field));
        for (PartitionRecords part : batch)
            part.getRecordsList().forEach(record -> add(part.getPartition(), record, false, wanted));
    }

    /** Returns the fields to which the last {@link #widen} has given a column or another type. */
    public List<String> widened() {
        return summaries().stream()
                .filter(field -> !narrower.containsKey(field.getName())
                        || !FieldType.of(narrower.get(field.getName())).equals(FieldType.of(field)))
                .map(FieldSummary::getName)
                .toList();
    }

    /** Keeps the field as it was before the last {@link #widen}, until {@link #release}. */
    public void fix(String field) {
        fixed.put(field, Optional.ofNullable(narrower.get(field)));
    }

    public void release(String field) {
        fixed.remove(field);
    }

    /** Fixes each field's kind, for a live query. */
    void settleKinds() {
        fields.values().forEach(field -> field.setKind(kind(field)).clearEarlyKinds());
    }

    /** Returns the kind of the field's column. */
    static Kind kind(FieldSummaryOrBuilder field) {
        for (Kind kind : Kind.values())
            if (Collections.frequency(field.getEarlyKindsList(), kind) > OVERRULING_SHARE * field.getEarlyKindsCount())
                return kind;
        return field.getKind();
    }

    private void add(int partition, FetchedRecord record, boolean mayChangeKinds, Predicate<String> wanted) {
        hasEncodedKeys = hasEncodedKeys || decoder.key(record) != null;
        RecordDecoder.Decoded decoded = decoder.value(record);
        byte[] json = decoded == null ? record.getValue().toByteArray() : decoded.json();
        seen.clear();
        JsonObjects.FieldReader reader = (name, value) -> {
            if (wanted.test(name)) see(name, value);
        };
        if (json == null || !JsonObjects.read(json, reader)) return;
        if (decoded != null) writerSchemas.add(Integer.toString(decoded.schema()));
        for (Seen value : seen) {
            FieldSummary.Builder field = field(value.name());
            if (field == null) continue;
            Field declared = decoded == null
                    ? null
                    : decoded.fields().stream()
                            .filter(each -> each.name().equals(value.name()))
                            .findAny()
                            .orElse(null);
            FieldSummary typed = declared == null ? null : summary(declared);
            Kind kind = typed == null ? value.kind() : typed.getKind();
            if (rank(kind) > rank(field.getKind())
                    || (rank(kind) == rank(field.getKind()) && mayChangeKinds && isEarlier(partition, record, field)))
                field.setKind(kind)
                        .setHasSchema(typed != null)
                        .setStringKind(typed == null ? "" : typed.getStringKind())
                        .setFirstPartition(partition)
                        .setFirstOffset(record.getOffset())
                        .setFirstTimestampMs(record.getTimestampMs());
            if (mayChangeKinds && rank(kind) > Kind.PLACEHOLDERS_VALUE && field.getEarlyKindsCount() < EARLY_VALUES)
                field.addEarlyKinds(kind);
            if (kind == Kind.NUMBERS) (declared == null ? value.size() : NumberSize.of(declared)).widen(field);
        }
    }

    /** NULL gives way to a placeholder, and that to any other value. */
    private static int rank(Kind kind) {
        return Math.min(kind.getNumber(), Kind.BOOLEANS_VALUE);
    }

    /** Whether a column is text only for want of a real value. */
    public boolean hasPlaceholderColumn() {
        return fields.values().stream().anyMatch(field -> field.getKind() == Kind.PLACEHOLDERS);
    }

    boolean hasEncodedKeys() {
        return hasEncodedKeys;
    }

    boolean hasEncodedValues() {
        return !writerSchemas.isEmpty();
    }

    List<FieldSummary> summaries() {
        return fields.values().stream()
                .flatMap(field -> fixed.getOrDefault(field.getName(), Optional.of(field.build())).stream())
                .toList();
    }

    TopicColumns.Builder columns() {
        return TopicColumns.newBuilder()
                .addAllFields(summaries())
                .addAllFixedFields(fixed.keySet())
                .setHasEncodedKeys(hasEncodedKeys)
                .addAllWriterSchemas(writerSchemas);
    }

    /** Of a schema's field, with room for its widest value. */
    static FieldSummary summary(Field field) {
        FieldSummary.Builder summary =
                FieldSummary.newBuilder().setName(field.name()).setHasSchema(true);
        NumberSize.of(field).widen(summary);
        return summary.setStringKind(
                        FieldType.STRINGS.containsKey(field.kind().name())
                                ? field.kind().name()
                                : "")
                .setKind(
                        switch (field.kind()) {
                            case BOOLEAN -> Kind.BOOLEANS;
                            case INT, LONG, FLOAT, DOUBLE, DECIMAL -> Kind.NUMBERS;
                            case JSON -> Kind.NESTED;
                            default -> Kind.STRINGS;
                        })
                .build();
    }

    private void see(String name, JsonParser value) throws IOException {
        Kind kind =
                switch (value.currentToken()) {
                    case VALUE_TRUE, VALUE_FALSE -> Kind.BOOLEANS;
                    case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Kind.NUMBERS;
                    case VALUE_STRING ->
                        value.getTextLength() <= PLACEHOLDER_CHARS_MAX
                                        && PLACEHOLDERS.contains(value.getText().toLowerCase(Locale.ROOT))
                                ? Kind.PLACEHOLDERS
                                : Kind.STRINGS;
                    case VALUE_NULL -> Kind.ONLY_NULLS;
                    default -> Kind.NESTED;
                };
        seen.add(new Seen(name, kind, kind == Kind.NUMBERS ? NumberSize.of(value) : NumberSize.NONE));
    }

    private FieldSummary.@Nullable Builder field(String name) {
        FieldSummary.Builder known = fields.get(name);
        if (known != null || fields.size() >= fieldsMax || name.length() > NAME_CHARS_MAX) return known;
        // A name with half a surrogate pair would change on its way to the node.
        if (!UTF_8.newEncoder().canEncode(name)) return null;
        return fields.computeIfAbsent(name, added -> FieldSummary.newBuilder().setName(added));
    }
}
