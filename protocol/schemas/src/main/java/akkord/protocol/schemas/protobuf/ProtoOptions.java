package akkord.protocol.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Options between text and descriptors. Protobuf's own options are typed fields. Custom options from a text stay uninterpreted,
 * so they need no definition; those of a descriptor are printed by the extensions that its imports define.
 */
final class ProtoOptions {

    private static final String UNINTERPRETED = "uninterpreted_option";

    private final FileDescriptor file;
    private @Nullable ExtensionRegistry extensions;

    ProtoOptions(FileDescriptor file) {
        this.file = file;
    }

    /** @param target called only if there are options, so that a descriptor has no empty ones */
    static void read(List<OptionElement> options, Supplier<? extends Message.Builder> target) {
        for (OptionElement option : options) {
            Message.Builder builder = target.get();
            Descriptor type = builder.getDescriptorForType();
            FieldDescriptor field = option.isParenthesized() ? null : type.findFieldByName(option.getName());
            Object value = field == null ? null : typed(field, option);
            if (value == null) builder.addRepeatedField(type.findFieldByName(UNINTERPRETED), uninterpreted(option));
            else if (field != null && field.isRepeated()) builder.addRepeatedField(field, value);
            else builder.setField(field, value);
        }
    }

    private static @Nullable Object typed(FieldDescriptor field, OptionElement option) {
        String text = option.getValue().toString();
        Object value =
                switch (field.getJavaType()) {
                    case BOOLEAN -> option.getKind() == OptionElement.Kind.BOOLEAN ? Boolean.valueOf(text) : null;
                    case STRING -> option.getKind() == OptionElement.Kind.STRING ? text : null;
                    case ENUM -> field.getEnumType().findValueByName(text);
                    default -> null;
                };
        if (value == null && field.getJavaType() != FieldDescriptor.JavaType.MESSAGE)
            throw new IllegalArgumentException("the option " + option.getName() + " cannot be " + text);
        return value;
    }

    private static UninterpretedOption uninterpreted(OptionElement option) {
        UninterpretedOption.Builder kept = UninterpretedOption.newBuilder();
        OptionElement last = option;
        while (true) {
            kept.addNameBuilder().setNamePart(last.getName()).setIsExtension(last.isParenthesized());
            if (!(last.getValue() instanceof OptionElement inner)) break;
            last = inner;
        }
        Object value = last.getValue();
        if (value instanceof Map<?, ?> members) kept.setAggregateValue(members(members));
        else if (last.getKind() == OptionElement.Kind.STRING)
            kept.setStringValue(ByteString.copyFromUtf8(value.toString()));
        else kept.setIdentifierValue(value instanceof List ? literal(value) : value.toString());
        return kept.build();
    }

    private static String members(Map<?, ?> members) {
        return members.entrySet().stream()
                .map(member -> member.getKey() + ": " + literal(member.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static String literal(Object value) {
        if (value instanceof Map<?, ?> members) return "{" + members(members) + "}";
        if (value instanceof List<?> list)
            return list.stream().map(ProtoOptions::literal).collect(Collectors.joining(", ", "[", "]"));
        if (value instanceof OptionElement.OptionPrimitive primitive)
            return primitive.getValue().toString();
        return quoted(value.toString());
    }

    static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char next : text.toCharArray()) {
            if (next == '"' || next == '\\') quoted.append('\\').append(next);
            else if (next < ' ') quoted.append(String.format("\\%03o", (int) next));
            else quoted.append(next);
        }
        return quoted.append('"').toString();
    }

    /** Each option as {@code name = value}. */
    List<String> print(Message options) {
        List<String> printed = new ArrayList<>();
        withExtensions(options).getAllFields().forEach((field, values) -> {
            for (Object value : field.isRepeated() ? (List<?>) values : List.of(values)) {
                if (field.getName().equals(UNINTERPRETED) && !field.isExtension())
                    printed.add(print(UninterpretedOption.newBuilder()
                            .mergeFrom((Message) value)
                            .build()));
                else
                    printed.add((field.isExtension() ? "(" + field.getFullName() + ")" : field.getName()) + " = "
                            + print(field, value));
            }
        });
        return printed;
    }

    private static String print(FieldDescriptor field, Object value) {
        if (value instanceof Message message)
            return "{" + TextFormat.printer().escapingNonAscii(false).shortDebugString(message) + "}";
        if (value instanceof String text) return quoted(text);
        if (value instanceof ByteString bytes) return '"' + TextFormat.escapeBytes(bytes) + '"';
        if (value instanceof EnumValueDescriptor symbol) return symbol.getName();
        return ProtoPayloads.digits(field, value);
    }

    private static String print(UninterpretedOption option) {
        String name = option.getNameList().stream()
                .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
                .collect(Collectors.joining("."));
        if (option.hasAggregateValue()) return name + " = {" + option.getAggregateValue() + "}";
        if (option.hasStringValue())
            return name + " = " + quoted(option.getStringValue().toStringUtf8());
        if (option.hasPositiveIntValue()) return name + " = " + Long.toUnsignedString(option.getPositiveIntValue());
        if (option.hasNegativeIntValue()) return name + " = " + option.getNegativeIntValue();
        if (option.hasDoubleValue()) return name + " = " + option.getDoubleValue();
        return name + " = " + option.getIdentifierValue();
    }

    private Message withExtensions(Message options) {
        if (options.getUnknownFields().getSerializedSize() == 0) return options;
        if (extensions == null) extensions = ProtoTypes.extensionsOf(file);
        try {
            return DynamicMessage.parseFrom(options.getDescriptorForType(), options.toByteString(), extensions);
        } catch (InvalidProtocolBufferException wrong) {
            throw new IllegalArgumentException("a custom option does not match its definition", wrong);
        }
    }
}
