package akkord.protocol.schemas.protobuf;

import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.SchemaLimits;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Prints a file as text, without comments and with full type names. Messages keep their order, which message indexes rely on. */
final class ProtoPrinter {

    private final StringBuilder text = new StringBuilder();
    private final ProtoOptions options;
    private final boolean isProto3;
    private final boolean sorts;
    private final int charsMax;
    private int depth;

    private ProtoPrinter(FileDescriptor file, boolean sorts, SchemaLimits limits) {
        this.charsMax = limits.schemaBytesMax();
        this.options = new ProtoOptions(file);
        this.isProto3 = ProtoTypes.isProto3(file);
        this.sorts = sorts;
    }

    static String print(FileDescriptor file, SchemaLimits limits) {
        return new ProtoPrinter(file, false, limits).file(file);
    }

    /** Orders fields by number, and imports, custom options, enums, reservations and services by name. */
    static String printSorted(FileDescriptor file, SchemaLimits limits) {
        return new ProtoPrinter(file, true, limits).file(file);
    }

    private String file(FileDescriptor file) {
        line("syntax = \"" + (isProto3 ? "proto3" : "proto2") + "\";");
        if (!file.getPackage().isEmpty()) line("package " + file.getPackage() + ";");
        paragraph(() -> imports(file.toProto()));
        paragraph(() -> optionLines(file.getOptions()));
        for (Descriptor message : file.getMessageTypes()) paragraph(() -> message(message));
        for (EnumDescriptor type : ordered(file.getEnumTypes(), EnumDescriptor::getName))
            paragraph(() -> enumType(type));
        paragraph(() -> extensions(file.getExtensions()));
        for (ServiceDescriptor service : ordered(file.getServices(), ServiceDescriptor::getName))
            paragraph(() -> service(service));
        return text.toString();
    }

    private void imports(FileDescriptorProto file) {
        Set<Integer> shared = new HashSet<>(file.getPublicDependencyList());
        Set<Integer> weak = new HashSet<>(file.getWeakDependencyList());
        for (String kind : List.of("", "public ", "weak ")) {
            List<String> paths = new ArrayList<>();
            for (int i = 0; i < file.getDependencyCount(); i++)
                if (kind.equals(shared.contains(i) ? "public " : weak.contains(i) ? "weak " : ""))
                    paths.add(file.getDependency(i));
            for (String path : ordered(paths, name -> name)) line("import " + kind + ProtoOptions.quoted(path) + ";");
        }
    }

    private void message(Descriptor message) {
        block("message " + message.getName(), () -> body(message));
    }

    private void body(Descriptor message) {
        optionLines(message.getOptions());
        DescriptorProto proto = message.toProto();
        for (DescriptorProto.ReservedRange range :
                ordered(proto.getReservedRangeList(), DescriptorProto.ReservedRange::getStart))
            line("reserved " + range(range.getStart(), range.getEnd() - 1) + ";");
        reservedNames(proto.getReservedNameList());
        for (DescriptorProto.ExtensionRange range : proto.getExtensionRangeList())
            line("extensions " + range(range.getStart(), range.getEnd() - 1) + ";");
        Set<Descriptor> inline = new HashSet<>();
        message.getFields().stream()
                .filter(ProtoPrinter::isInline)
                .forEach(field -> inline.add(field.getMessageType()));
        Deque<Descriptor> nested = new ArrayDeque<>(message.getNestedTypes());
        nested.removeAll(inline);
        Set<OneofDescriptor> printed = new HashSet<>();
        for (FieldDescriptor field : ordered(message.getFields(), FieldDescriptor::getNumber)) {
            // A map's entry and a group count among the nested messages, at the place of their field.
            while (isInline(field)
                    && !nested.isEmpty()
                    && nested.element().getIndex() < field.getMessageType().getIndex()) message(nested.remove());
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (oneof == null) field(field);
            else if (printed.add(oneof)) oneof(oneof);
        }
        nested.forEach(this::message);
        ordered(message.getEnumTypes(), EnumDescriptor::getName).forEach(this::enumType);
        extensions(message.getExtensions());
    }

    private static boolean isInline(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.GROUP
                || (field.isMapField()
                        && field.getMessageType().getContainingType() == field.getContainingType()
                        && field.getMessageType().getFields().size() == 2);
    }

    private void oneof(OneofDescriptor oneof) {
        block("oneof " + oneof.getName(), () -> {
            optionLines(oneof.getOptions());
            ordered(oneof.getFields(), FieldDescriptor::getNumber).forEach(this::field);
        });
    }

    private void field(FieldDescriptor field) {
        String number = " = " + field.getNumber();
        if (field.getType() == FieldDescriptor.Type.GROUP) {
            Descriptor group = field.getMessageType();
            block(label(field) + "group " + group.getName() + number, () -> body(group));
            return;
        }
        String type = label(field) + ProtoTypes.nameOf(field);
        if (isInline(field)) {
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            type = "map<" + ProtoTypes.nameOf(entry.get(0)) + ", " + ProtoTypes.nameOf(entry.get(1)) + ">";
        }
        List<String> settings = new ArrayList<>();
        if (field.hasDefaultValue()) settings.add("default = " + defaultOf(field));
        if (!field.getJsonName().equals(ProtoTextParser.jsonName(field.getName())))
            settings.add("json_name = " + ProtoOptions.quoted(field.getJsonName()));
        settings.addAll(optionsOf(field.getOptions()));
        line(type + " " + field.getName() + number + brackets(settings) + ";");
    }

    private String label(FieldDescriptor field) {
        if (field.isRepeated()) return "repeated ";
        if (field.isRequired()) return "required ";
        if (field.getRealContainingOneof() != null) return "";
        return !isProto3 || (field.toProto().getProto3Optional() && !field.isExtension()) ? "optional " : "";
    }

    private static String defaultOf(FieldDescriptor field) {
        String given = field.toProto().getDefaultValue();
        return switch (field.getJavaType()) {
            case STRING -> ProtoOptions.quoted(given);
            case BYTE_STRING -> '"' + given + '"';
            case INT, LONG -> ProtoPayloads.digits(field, field.getDefaultValue());
            // Wire reads no plus in an exponent.
            default -> given.replace("+", "");
        };
    }

    private void extensions(List<FieldDescriptor> extensions) {
        for (FieldDescriptor extension : extensions)
            block("extend ." + extension.getContainingType().getFullName(), () -> field(extension));
    }

    private void enumType(EnumDescriptor type) {
        block("enum " + type.getName(), () -> {
            optionLines(type.getOptions());
            type.toProto()
                    .getReservedRangeList()
                    .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd()) + ";"));
            reservedNames(type.toProto().getReservedNameList());
            for (EnumValueDescriptor value : type.getValues())
                line(value.getName() + " = " + value.getNumber() + brackets(optionsOf(value.getOptions())) + ";");
        });
    }

    private void service(ServiceDescriptor service) {
        block("service " + service.getName(), () -> {
            optionLines(service.getOptions());
            for (MethodDescriptor method : service.getMethods()) {
                String head = "rpc " + method.getName() + " (" + (method.isClientStreaming() ? "stream ." : ".")
                        + method.getInputType().getFullName() + ") returns ("
                        + (method.isServerStreaming() ? "stream ." : ".")
                        + method.getOutputType().getFullName() + ")";
                if (optionsOf(method.getOptions()).isEmpty()) line(head + ";");
                else block(head, () -> optionLines(method.getOptions()));
            }
        });
    }

    private void reservedNames(List<String> names) {
        for (String name : ordered(names, same -> same)) line("reserved " + ProtoOptions.quoted(name) + ";");
    }

    private static String range(int first, int last) {
        if (first == last) return Integer.toString(first);
        return first + " to " + (last >= ProtoRules.FIELD_NUMBER_MAX ? "max" : Integer.toString(last));
    }

    private List<String> optionsOf(Message all) {
        // Protobuf's own options are already in the order of their numbers. The sort is stable.
        return ordered(
                options.print(all), option -> option.startsWith("(") ? option.substring(0, option.indexOf('=')) : "");
    }

    private void optionLines(Message all) {
        for (String option : optionsOf(all)) line("option " + option + ";");
    }

    private static String brackets(List<String> settings) {
        return settings.isEmpty() ? "" : " [" + String.join(", ", settings) + "]";
    }

    private <T, K extends Comparable<K>> List<T> ordered(List<T> all, Function<T, K> key) {
        return sorts ? all.stream().sorted(Comparator.comparing(key)).toList() : all;
    }

    private void block(String head, Runnable body) {
        line(head + " {");
        depth++;
        body.run();
        depth--;
        line("}");
    }

    /** After an empty line, unless it prints nothing. */
    private void paragraph(Runnable content) {
        int before = text.length();
        text.append('\n');
        content.run();
        if (text.length() == before + 1) text.setLength(before);
    }

    private void line(String content) {
        text.append("  ".repeat(depth)).append(content).append('\n');
        if (text.length() > charsMax)
            throw new InvalidSchemaException("The Protobuf schema is too large when its types have their full names; "
                    + SchemaLimits.limit("max-schema-size", charsMax) + ".");
    }
}
