package akkord.protocol.schemas.protobuf;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.limits.JsonInput;
import akkord.protocol.schemas.limits.JsonScalars;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Builds a message from JSON in either style. The library's parser names no field, and expands numbers such as "1e99999999". */
final class ProtoFromJson {

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,40}(\\.\\d{1,40})?([eE][+-]?\\d{1,3})?");

    private final ProtoContext context;
    private final Map<Descriptor, Map<String, FieldDescriptor>> fieldsByName = new HashMap<>();

    ProtoFromJson(ProtoContext context) {
        this.context = context;
    }

    /** Required fields may be missing. */
    Message message(Descriptor type, JsonNode json) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        switch (JsonForm.of(type)) {
            case OBJECT -> fields(message, json);
            case ANY -> any(message, json);
            case WRAPPER -> message.setField(type.findFieldByNumber(1), value(type.findFieldByNumber(1), json));
            case TIMESTAMP, TEXT -> {
                if (json.isObject()) fields(message, json);
                else byLibrary(message, json);
            }
            case STRUCT -> byLibrary(message, json);
        }
        return message.buildPartial();
    }

    private void fields(DynamicMessage.Builder message, JsonNode json) {
        if (!json.isObject()) throw JsonInput.expected("an object", json);
        Descriptor type = message.getDescriptorForType();
        Map<String, FieldDescriptor> fields = fieldsByName.computeIfAbsent(type, ProtoFromJson::byName);
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            try {
                FieldDescriptor field = fields.get(member.getKey());
                if (field == null) throw new InvalidPayloadException(type.getName() + " has no such field");
                if (!member.getValue().isNull() || holdsNull(field)) set(message, field, member.getValue());
            } catch (InvalidPayloadException wrong) {
                throw wrong.inField(member.getKey());
            }
        }
    }

    private static Map<String, FieldDescriptor> byName(Descriptor type) {
        Map<String, FieldDescriptor> fields = new HashMap<>();
        type.getFields().forEach(field -> fields.put(field.getJsonName(), field));
        type.getFields().forEach(field -> fields.put(field.getName(), field));
        return fields;
    }

    private static boolean holdsNull(FieldDescriptor field) {
        if (field.isRepeated()) return false;
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType() == Value.getDescriptor();
            case ENUM -> field.getEnumType() == NullValue.getDescriptor();
            default -> false;
        };
    }

    private void set(DynamicMessage.Builder message, FieldDescriptor field, JsonNode json) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        if (oneof != null && message.hasOneof(oneof))
            throw new InvalidPayloadException("the oneof " + oneof.getName() + " already has the field "
                    + message.getOneofFieldDescriptor(oneof).getName());
        if (field.isMapField()) entries(message, field, json);
        else if (field.isRepeated()) elements(message, field, json);
        else message.setField(field, value(field, json));
    }

    private void elements(DynamicMessage.Builder message, FieldDescriptor field, JsonNode json) {
        if (!json.isArray()) throw JsonInput.expected("an array", json);
        for (int i = 0; i < json.size(); i++) {
            try {
                message.addRepeatedField(field, value(field, json.get(i)));
            } catch (InvalidPayloadException wrong) {
                throw wrong.inElement(i);
            }
        }
    }

    private void entries(DynamicMessage.Builder message, FieldDescriptor field, JsonNode json) {
        if (!json.isObject()) throw JsonInput.expected("an object", json);
        FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            String name = entry.getKey();
            boolean isFlag =
                    key.getType() == FieldDescriptor.Type.BOOL && (name.equals("true") || name.equals("false"));
            try {
                message.addRepeatedField(
                        field,
                        DynamicMessage.newBuilder(field.getMessageType())
                                .setField(
                                        key,
                                        value(
                                                key,
                                                isFlag
                                                        ? BooleanNode.valueOf(name.equals("true"))
                                                        : TextNode.valueOf(name)))
                                .setField(value, value(value, entry.getValue()))
                                .buildPartial());
            } catch (InvalidPayloadException wrong) {
                throw wrong.inField(name);
            }
        }
    }

    private Object value(FieldDescriptor field, JsonNode json) {
        boolean isSigned = !ProtoPayloads.isUnsigned(field);
        return switch (field.getJavaType()) {
            case BOOLEAN -> JsonScalars.flag(json);
            case INT -> (int) JsonScalars.integer(unquoted(json), Integer.SIZE, isSigned);
            case LONG -> JsonScalars.integer(unquoted(json), Long.SIZE, isSigned);
            case FLOAT -> JsonScalars.float32(unquoted(json));
            case DOUBLE -> JsonScalars.float64(unquoted(json));
            case STRING -> JsonScalars.text(json);
            case BYTE_STRING -> ByteString.copyFrom(JsonScalars.base64(json));
            case ENUM -> symbol(field.getEnumType(), json);
            case MESSAGE -> message(field.getMessageType(), json);
        };
    }

    /** Protobuf's JSON allows any number in quotes. */
    private static JsonNode unquoted(JsonNode json) {
        boolean isNumber = json.isTextual() && NUMBER.matcher(json.textValue()).matches();
        return isNumber ? DecimalNode.valueOf(new BigDecimal(json.textValue())) : json;
    }

    private static EnumValueDescriptor symbol(EnumDescriptor type, JsonNode json) {
        if (json.isNull() && type == NullValue.getDescriptor()) return NullValue.NULL_VALUE.getValueDescriptor();
        EnumValueDescriptor symbol = json.isTextual() ? type.findValueByName(json.textValue()) : null;
        if (json.isInt())
            symbol = ProtoTypes.isProto3(type.getFile())
                    ? type.findValueByNumberCreatingIfUnknown(json.intValue())
                    : type.findValueByNumber(json.intValue());
        if (symbol == null) throw JsonInput.expected("a value of the enum " + type.getName(), json);
        return symbol;
    }

    private void any(DynamicMessage.Builder any, JsonNode json) {
        if (!json.isObject()) throw JsonInput.expected("an object", json);
        if (json.isEmpty()) return;
        if (!json.path(ProtoToJson.TYPE).isTextual())
            throw new InvalidPayloadException("an Any needs the string " + ProtoToJson.TYPE);
        String url = json.get(ProtoToJson.TYPE).textValue();
        ObjectNode rest = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) json);
        rest.remove(ProtoToJson.TYPE);
        Descriptor fields = any.getDescriptorForType();
        any.setField(fields.findFieldByNumber(1), url).setField(fields.findFieldByNumber(2), content(url, rest));
    }

    private ByteString content(String url, ObjectNode json) {
        if (json.isEmpty()) return ByteString.EMPTY;
        if (json.size() == 1 && json.has(ProtoToJson.OPAQUE))
            return ByteString.copyFrom(JsonScalars.base64(json.get(ProtoToJson.OPAQUE)));
        Descriptor type = context.messageAt(url);
        if (type == null)
            throw new InvalidPayloadException(
                    ProtoToJson.TYPE, "neither the schema nor its imports define this message");
        return message(type, JsonForm.of(type) == JsonForm.OBJECT ? json : json.path("value"))
                .toByteString();
    }

    private static void byLibrary(DynamicMessage.Builder message, JsonNode json) {
        try {
            JsonFormat.parser().merge(json.toString(), message);
        } catch (InvalidProtocolBufferException wrong) {
            throw JsonInput.expected("a " + message.getDescriptorForType().getFullName(), json);
        }
    }
}
