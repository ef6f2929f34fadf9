package akkord.protocol.engine.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.engine.FieldSummary;
import akkord.protocol.grpc.engine.FieldSummary.Kind;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.schemas.Field;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Collects the top-level fields of a topic's values. A field has the kind of its first value, so later records cannot change it. */
public final class FieldSurvey {
    /** Longer names get no column. Bounds what the node remembers of a topic. */
    private static final int NAME_CHARS_MAX = 255;

    private static final int PLACEHOLDER_CHARS_MAX = 7;
    private static final Set<String> PLACEHOLDERS = Set.of("", "-", "?", "n/a", "na", "nan", "null", "none", "unknown");

    private final Map<String, FieldSummary.Builder> fields = new LinkedHashMap<>();
    private final Set<String> writerSchemas;
    private final RecordDecoder decoder;
    private final int fieldsMax;
    private boolean hasEncodedKeys;
    /** The fields of the present record, which count only if all of it is valid. */
    private final List<Seen> seen = new ArrayList<>();

    private record Seen(String name, Kind kind, NumberSize size) {}

    FieldSurvey(TopicColumns known, RecordDecoder decoder, int fieldsMax) {
        this.decoder = decoder;
        this.fieldsMax = fieldsMax;
        hasEncodedKeys = known.getHasEncodedKeys();
        writerSchemas = new LinkedHashSet<>(known.getWriterSchemasList());
        for (FieldSummary field : known.getFieldsList()) fields.put(field.getName(), field.toBuilder());
    }

    /** Records may come in any order: within a partition the offset says which is first, and between partitions the timestamp. */
    void add(int partition, FetchedRecord record) {
        add(
                partition,
                record,
                field -> field.getFirstPartition() == partition
                        ? record.getOffset() < field.getFirstOffset()
                        : record.getTimestampMs() < field.getFirstTimestampMs());
    }

    /** For a live query: adds new fields and makes room for more digits, but changes no column's kind. */
    public void widen(int partition, FetchedRecord record) {
        add(partition, record, field -> false);
    }

    private void add(int partition, FetchedRecord record, Predicate<FieldSummary.Builder> isEarlier) {
        hasEncodedKeys = hasEncodedKeys || decoder.key(record) != null;
        RecordDecoder.Decoded decoded = decoder.value(record);
        byte[] json = decoded == null ? record.getValue().toByteArray() : decoded.json();
        seen.clear();
        if (json == null || !JsonObjects.read(json, this::see)) return;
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
            if (rank(kind) > rank(field.getKind()) || (rank(kind) == rank(field.getKind()) && isEarlier.test(field)))
                field.setKind(kind)
                        .setHasSchema(typed != null)
                        .setStringKind(typed == null ? "" : typed.getStringKind())
                        .setFirstPartition(partition)
                        .setFirstOffset(record.getOffset())
                        .setFirstTimestampMs(record.getTimestampMs());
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
        return fields.values().stream().map(FieldSummary.Builder::build).toList();
    }

    TopicColumns.Builder columns() {
        return TopicColumns.newBuilder()
                .addAllFields(summaries())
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
