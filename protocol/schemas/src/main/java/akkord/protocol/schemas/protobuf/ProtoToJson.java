package akkord.protocol.schemas.protobuf;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.SchemaLimits;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Writes a payload as JSON, with the fields that have their default value. The library's printer has no plain style, and no limit
 * for an {@code Any} inside an {@code Any}.
 */
final class ProtoToJson {

    static final String TYPE = "@type";

    /** Holds the content of an {@code Any} whose type the schema does not define. */
    static final String OPAQUE = "@bytes";

    private final ProtoContext context;
    private final ProtoCheck check;
    private final JsonGenerator out;
    private final boolean isPlain;

    ProtoToJson(ProtoContext context, JsonGenerator out, JsonStyle style) {
        this.context = context;
        this.check = new ProtoCheck(context);
        this.out = out;
        this.isPlain = style == JsonStyle.PLAIN;
    }

    void write(Descriptor type, ByteString payload) throws IOException {
        message(parse(type, payload, 0), 0);
    }

    /** The reader's fields, and then the writer's whose number and name the reader lacks. If a number has changed its wire type, only the writer's. */
    void writeFor(Descriptor reader, Descriptor writer, ByteString payload) throws IOException {
        Predicate<FieldDescriptor> isResolved = field -> {
            FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
            return written == null
                    || written.getLiteType().getWireType()
                            == field.getLiteType().getWireType();
        };
        Message written = parse(writer, payload, 0);
        boolean fits = reader.getFields().stream().allMatch(isResolved);
        out.writeStartObject();
        if (fits) fields(parse(reader, payload, 0), 0);
        fields(
                written,
                0,
                field -> !fits
                        || (reader.findFieldByNumber(field.getNumber()) == null
                                && reader.findFieldByName(field.getName()) == null));
        out.writeEndObject();
    }

    private Message parse(Descriptor type, ByteString payload, int depth) throws IOException {
        check.check(type, payload.toByteArray(), depth);
        int valuesMax = context.limits().jsonValuesMax();
        if (check.values() > valuesMax)
            throw new InvalidPayloadException(
                    "it has too many values to be decoded; " + SchemaLimits.limit("max-json-values", valuesMax));
        CodedInputStream in = payload.newCodedInput();
        in.enableAliasing(true);
        in.setRecursionLimit(context.limits().payloadDepthMax());
        return DynamicMessage.newBuilder(type).mergeFrom(in).buildPartial();
    }

    private void message(Message message, int depth) throws IOException {
        Descriptor type = message.getDescriptorForType();
        switch (JsonForm.of(type)) {
            case OBJECT -> object(message, depth);
            case ANY -> any(message, depth);
            case TIMESTAMP -> timestamp(message, depth);
            case WRAPPER -> value(type.findFieldByNumber(1), field(message, 1), depth);
            case TEXT, STRUCT -> byLibrary(message);
        }
    }

    private void object(Message message, int depth) throws IOException {
        out.writeStartObject();
        fields(message, depth);
        out.writeEndObject();
    }

    private void fields(Message message, int depth) throws IOException {
        fields(message, depth, field -> true);
    }

    private void fields(Message message, int depth, Predicate<FieldDescriptor> wanted) throws IOException {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!wanted.test(field) || (field.hasPresence() && !message.hasField(field))) continue;
            out.writeFieldName(isPlain ? field.getName() : field.getJsonName());
            Object value = message.getField(field);
            if (field.isMapField()) map(field.getMessageType(), (List<?>) value, depth + 1);
            else if (!field.isRepeated()) value(field, value, depth);
            else {
                out.writeStartArray();
                for (Object element : (List<?>) value) value(field, element, depth);
                out.writeEndArray();
            }
        }
    }

    /** The last entry of a key counts. */
    private void map(Descriptor entryType, List<?> entries, int depth) throws IOException {
        Map<String, Object> byKey = new LinkedHashMap<>();
        for (Object entry : entries)
            byKey.put(
                    ProtoPayloads.digits(entryType.findFieldByNumber(1), field((Message) entry, 1)),
                    field((Message) entry, 2));
        out.writeStartObject();
        for (Map.Entry<String, Object> entry : byKey.entrySet()) {
            out.writeFieldName(entry.getKey());
            value(entryType.findFieldByNumber(2), entry.getValue(), depth);
        }
        out.writeEndObject();
    }

    private void value(FieldDescriptor field, Object value, int depth) throws IOException {
        switch (field.getJavaType()) {
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case INT -> out.writeNumber(ProtoPayloads.digits(field, value));
            case LONG -> {
                if (isPlain) out.writeNumber(ProtoPayloads.digits(field, value));
                else out.writeString(ProtoPayloads.digits(field, value));
            }
            case FLOAT -> out.writeNumber((Float) value);
            case DOUBLE -> out.writeNumber((Double) value);
            case STRING -> out.writeString((String) value);
            case BYTE_STRING -> out.writeBinary(((ByteString) value).toByteArray());
            case ENUM -> symbol((EnumValueDescriptor) value);
            case MESSAGE -> message((Message) value, depth + 1);
        }
    }

    private void symbol(EnumValueDescriptor symbol) throws IOException {
        if (symbol.getType() == NullValue.getDescriptor()) out.writeNull();
        else if (symbol.getIndex() < 0) out.writeNumber(symbol.getNumber());
        else out.writeString(symbol.getName());
    }

    private void timestamp(Message timestamp, int depth) throws IOException {
        long seconds = (Long) field(timestamp, 1);
        int nanos = (Integer) field(timestamp, 2);
        if (Timestamps.isValid(seconds, nanos))
            out.writeString(Instant.ofEpochSecond(seconds, nanos).toString());
        else object(timestamp, depth);
    }

    private void any(Message any, int depth) throws IOException {
        String url = (String) field(any, 1);
        ByteString content = (ByteString) field(any, 2);
        Descriptor type = context.messageAt(url);
        out.writeStartObject();
        if (!url.isEmpty() || !content.isEmpty()) out.writeStringField(TYPE, url);
        if (type == null) {
            if (!content.isEmpty()) out.writeBinaryField(OPAQUE, content.toByteArray());
        } else if (JsonForm.of(type) == JsonForm.OBJECT) {
            fields(parse(type, content, depth + 1), depth + 1);
        } else {
            out.writeFieldName("value");
            message(parse(type, content, depth + 1), depth + 1);
        }
        out.writeEndObject();
    }

    private void byLibrary(Message message) throws IOException {
        try {
            out.writeRawValue(
                    JsonFormat.printer().omittingInsignificantWhitespace().print(message));
        } catch (InvalidProtocolBufferException | IllegalArgumentException invalid) {
            throw new InvalidPayloadException(
                    "a " + message.getDescriptorForType().getName() + " has no form in JSON: " + invalid.getMessage());
        }
    }

    private static Object field(Message message, int number) {
        return message.getField(message.getDescriptorForType().findFieldByNumber(number));
    }
}
