package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.topic.RecordColumn;
import akkord.protocol.engine.topic.Schemas;
import akkord.protocol.grpc.engine.TargetTopic;
import akkord.protocol.grpc.engine.TargetTopic.Encoding;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.schemas.Field;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.PayloadType;
import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.sql.JsonValues;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the rows of a named query into the records that its topic accepts. */
final class ResultRecords {
    private static final JsonFactory JSON = new JsonFactory();
    /** Allows for the time until the record is appended. */
    private static final long CLOCK_SLACK_MILLIS = 60_000;

    private final TargetTopic topic;
    private final List<SqlColumn> columns;
    /** The field for each column; empty for one that is left out. */
    private final List<String> fields = new ArrayList<>();

    private final Optional<Schemas.Registered> keySchema;
    private final Optional<Schemas.Registered> valueSchema;
    private final RecordBuffer buffer;

    /** @throws SqlFailure if the topic needs a schema that is missing, or that lacks a column */
    ResultRecords(SessionLink link, TargetTopic topic, List<SqlColumn> columns, boolean hasKeys) {
        this.topic = topic;
        this.columns = columns;
        buffer = new RecordBuffer(link, topic.getName(), topic.getBatchBytesMax());
        keySchema = hasKeys ? schema(link, topic.getKeys(), "-key") : Optional.empty();
        valueSchema = schema(link, topic.getValues(), "-value");
        for (SqlColumn column : columns)
            fields.add(
                    valueSchema.map(schema -> field(schema, column.getName())).orElse(column.getName()));
    }

    private Optional<Schemas.Registered> schema(SessionLink link, Encoding encoding, String suffix) {
        if (encoding == Encoding.PLAIN) return Optional.empty();
        return Optional.of(new Schemas(link)
                .latest(topic.getName() + suffix)
                .orElseThrow(() -> new SqlFailure(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "the results need a schema, but the subject " + topic.getName() + suffix
                                + " has none that the query's user may read")));
    }

    private String field(Schemas.Registered schema, String column) {
        List<String> names = schema.schema().payloadType().fields().stream()
                .map(Field::name)
                .filter(column::equalsIgnoreCase)
                .toList();
        if (!names.isEmpty()) return names.contains(column) ? column : names.get(0);
        if (topic.getValues() == Encoding.CHECKED) return column;
        if (RecordColumn.isNamed(column)) return "";
        throw new SqlFailure(
                        SqlState.UNDEFINED_COLUMN,
                        "the schema of " + topic.getName() + "-value has no field \"" + column + "\"")
                .withHint("Name the result's columns with AS.");
    }

    /** Whether a source's key can be written as it is. */
    boolean takesAnyKey() {
        return topic.getKeys() == Encoding.PLAIN;
    }

    /**
     * Returns why the topic would refuse the record; empty if it is written.
     *
     * @param record with its key in plain text, and perhaps its timestamp
     * @param row null for a tombstone
     * @param sourcePartition a record without a key goes to the same one, which keeps the order of the times
     * @param alsoWithKey whether one with a key does too, since its producer may have hashed the key otherwise than the node
     */
    Optional<String> write(NewRecord.Builder record, @Nullable SqlRow row, int sourcePartition, boolean alsoWithKey) {
        try {
            if (record.hasKey() && keySchema.isPresent()) {
                String key = record.getKey().toStringUtf8();
                record.setKey(encoded(
                        keySchema.get(),
                        topic.getKeys(),
                        ByteString.copyFromUtf8(Trees.object().textNode(key).toString()),
                        record::getKey));
            }
            if (row != null)
                record.setValue(
                        valueSchema.isEmpty()
                                ? json(row, true)
                                : encoded(
                                        valueSchema.get(), topic.getValues(), json(row, true), () -> json(row, false)));
        } catch (InvalidPayloadException mismatch) {
            return Optional.of(
                    "its result does not match the schema of " + topic.getName() + ": " + mismatch.getMessage());
        }
        if (topic.getNeedsKeys() && !record.hasKey())
            return Optional.of("its result has no key, which the compacted topic " + topic.getName() + " needs");
        long age = System.currentTimeMillis() - record.getTimestampMs();
        if (record.getTimestampMs() < 0
                || age + CLOCK_SLACK_MILLIS > topic.getBeforeMsMax()
                || -age > topic.getAfterMsMax()) record.clearTimestampMs();
        int size = record.build().getSerializedSize();
        if (size + RecordBuffer.BATCH_OVERHEAD > topic.getBatchBytesMax())
            return Optional.of(
                    "its result has " + size + " bytes, too many for the max.message.bytes of " + topic.getName());
        buffer.add(
                (record.hasKey() && !alsoWithKey) || sourcePartition < 0
                        ? RecordBuffer.ANY_PARTITION
                        : sourcePartition % topic.getPartitions(),
                record);
        return Optional.empty();
    }

    void flush() {
        buffer.flush();
    }

    /** @param otherwise a second spelling, for a schema that refuses the first */
    private static ByteString encoded(
            Schemas.Registered schema, Encoding encoding, ByteString json, Supplier<ByteString> otherwise) {
        PayloadType type = schema.schema().payloadType();
        byte[] payload;
        try {
            payload = type.fromJson(json.toByteArray(), JsonStyle.PLAIN);
        } catch (InvalidPayloadException mismatch) {
            payload = type.fromJson(otherwise.get().toByteArray(), JsonStyle.PLAIN);
        }
        return ByteString.copyFrom(encoding == Encoding.SCHEMA ? Envelope.wrap(schema.id(), type, payload) : payload);
    }

    ByteString json(SqlRow row, boolean withNulls) {
        ByteString.Output bytes = ByteString.newOutput();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            for (int i = 0; i < columns.size(); i++) {
                String text = row.getValues(i).hasText() ? row.getValues(i).getText() : null;
                if (fields.get(i).isEmpty() || (text == null && !withNulls)) continue;
                json.writeFieldName(fields.get(i));
                String type = columns.get(i).getType();
                if (text != null && topic.getValues() == Encoding.SCHEMA && type.equals("bytea"))
                    json.writeBinary(HexFormat.of().parseHex(text.substring(2)));
                else JsonValues.write(json, type, text);
            }
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteString();
    }
}
