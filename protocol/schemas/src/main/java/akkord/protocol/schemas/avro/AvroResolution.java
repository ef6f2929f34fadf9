package akkord.protocol.schemas.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/** Writes a checked payload as plain JSON, with the field names, defaults and symbols of a reader's schema. */
final class AvroResolution {
    private final AvroInput in;
    private final JsonGenerator out;
    private final SchemaLimits limits;
    private final AvroToJson unchanged;

    AvroResolution(AvroInput in, JsonGenerator out, SchemaLimits limits) {
        this.in = in;
        this.out = out;
        this.limits = limits;
        unchanged = new AvroToJson(in, out, JsonStyle.PLAIN);
    }

    void write(Schema written, Schema wanted) throws IOException {
        Schema writer = written.isUnion() ? written.getTypes().get(in.int32()) : written;
        Schema reader = counterpart(writer, wanted);
        if (reader == null) {
            unchanged.write(writer);
            return;
        }
        switch (writer.getType()) {
            case RECORD -> record(writer, reader);
            case ENUM -> {
                String symbol = writer.getEnumSymbols().get(in.int32());
                out.writeString(
                        reader.hasEnumSymbol(symbol) || reader.getEnumDefault() == null
                                ? symbol
                                : reader.getEnumDefault());
            }
            case ARRAY -> {
                out.writeStartArray();
                for (long count = in.block(); count > 0; count = in.block())
                    for (long i = 0; i < count; i++) write(writer.getElementType(), reader.getElementType());
                out.writeEndArray();
            }
            case MAP -> map(writer.getValueType(), reader.getValueType());
            case STRING, BYTES -> unchanged.write(reader.getType() == writer.getType() ? writer : reader);
            default -> unchanged.write(writer);
        }
    }

    private static @Nullable Schema counterpart(Schema writer, Schema wanted) {
        Schema promoted = null;
        for (Schema reader : wanted.isUnion() ? wanted.getTypes() : List.of(wanted)) {
            if (reader.getType() == writer.getType()
                    && (AvroCompatibility.matches(reader, writer) || AvroCompatibility.matches(writer, reader)))
                return reader;
            if (isStringOrBytes(writer) && isStringOrBytes(reader)) promoted = reader;
        }
        return promoted;
    }

    private static boolean isStringOrBytes(Schema type) {
        return type.getType() == Schema.Type.STRING
                || (type.getType() == Schema.Type.BYTES && type.getLogicalType() == null);
    }

    private void record(Schema writer, Schema reader) throws IOException {
        boolean[] isWritten = new boolean[reader.getFields().size()];
        out.writeStartObject();
        for (Schema.Field field : writer.getFields()) {
            Schema.Field read = readAs(field, writer, reader);
            out.writeFieldName((read == null ? field : read).name());
            if (read == null) unchanged.write(field.schema());
            else {
                isWritten[read.pos()] = true;
                write(field.schema(), read.schema());
            }
        }
        for (Schema.Field field : reader.getFields()) if (!isWritten[field.pos()]) defaultOf(field);
        out.writeEndObject();
    }

    /** The writer's aliases count too, since a live query keeps its schema while producers move to newer ones. */
    private static Schema.@Nullable Field readAs(Schema.Field field, Schema writer, Schema reader) {
        Schema.Field same = reader.getField(field.name());
        if (same != null) return same;
        for (Schema.Field other : reader.getFields())
            if (writer.getField(other.name()) == null
                    && (other.aliases().contains(field.name())
                            || field.aliases().contains(other.name()))) return other;
        return null;
    }

    private void defaultOf(Schema.Field field) throws IOException {
        try {
            if (!AvroFromJson.hasValidDefault(field, limits, new Steps(limits, 0))) return;
            byte[] value = new AvroFromJson(limits, new Steps(limits, 0))
                    .encode(field.schema(), Accessor.defaultValue(field), JsonStyle.STANDARD);
            out.writeFieldName(field.name());
            new AvroToJson(new AvroInput(value), out, JsonStyle.PLAIN).write(field.schema());
        } catch (Steps.Exhausted exhausted) {
            throw new InvalidPayloadException("the default of " + field.name() + " " + exhausted.getMessage());
        }
    }

    private void map(Schema writer, Schema reader) throws IOException {
        out.writeStartObject();
        for (long count = in.block(); count > 0; count = in.block())
            for (long i = 0; i < count; i++) {
                out.writeFieldName(new String(in.bytes(), UTF_8));
                write(writer, reader);
            }
        out.writeEndObject();
    }
}
