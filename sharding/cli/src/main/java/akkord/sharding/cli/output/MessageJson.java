package akkord.sharding.cli.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Formats a gRPC message as one line of JSON. Every field appears under its lowerCamelCase name, even with its default
 * value, so that scripts need no presence checks; an absent optional field is null. Numbers are numbers, maps are
 * objects, bytes are Base64.
 */
public final class MessageJson {

    private static final JsonFactory FACTORY =
            JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();

    /** Writes one JSON value. */
    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator json) throws IOException;
    }

    private MessageJson() {}

    public static String of(Message message) {
        return text(json -> writeMessage(message, json));
    }

    /** Formats messages as an array, one element per line. */
    public static String of(Collection<? extends Message> messages) {
        return messages.stream().map(MessageJson::of).collect(Collectors.joining(",\n ", "[", "]"));
    }

    /** Returns the content as one line. */
    public static String text(Content content) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            content.writeTo(json);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString();
    }

    private static void writeMessage(Message message, JsonGenerator json) throws IOException {
        json.writeStartObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getRealContainingOneof() != null && !message.hasField(field)) continue;
            json.writeFieldName(field.getJsonName());
            if (field.isMapField()) writeMap((List<?>) message.getField(field), json);
            else if (field.hasPresence() && !message.hasField(field)) json.writeNull();
            else writeValue(message.getField(field), json);
        }
        json.writeEndObject();
    }

    private static void writeMap(List<?> entries, JsonGenerator json) throws IOException {
        json.writeStartObject();
        for (Object element : entries) {
            Message entry = (Message) element;
            List<FieldDescriptor> keyAndValue = entry.getDescriptorForType().getFields();
            json.writeFieldName(String.valueOf(entry.getField(keyAndValue.get(0))));
            writeValue(entry.getField(keyAndValue.get(1)), json);
        }
        json.writeEndObject();
    }

    private static void writeValue(Object value, JsonGenerator json) throws IOException {
        if (value instanceof Message message) writeMessage(message, json);
        else if (value instanceof EnumValueDescriptor constant) json.writeString(constant.getName());
        else if (value instanceof ByteString bytes) json.writeBinary(bytes.toByteArray());
        else if (value instanceof List<?> elements) {
            json.writeStartArray();
            for (Object element : elements) writeValue(element, json);
            json.writeEndArray();
        } else json.writeObject(value);
    }
}
