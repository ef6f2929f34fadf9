package akkord.protocol.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The rules that protoc checks and protobuf-java does not. Clients in other languages refuse files that break them. */
final class ProtoRules {

    static final int FIELD_NUMBER_MAX = (1 << 29) - 1;

    private static final Set<JavaType> MAP_KEYS =
            EnumSet.of(JavaType.INT, JavaType.LONG, JavaType.BOOLEAN, JavaType.STRING);

    private ProtoRules() {}

    /** @throws IllegalArgumentException for the first broken rule */
    static void check(FileDescriptor file) {
        file.getEnumTypes().forEach(ProtoRules::check);
        for (Descriptor message : ProtoTypes.messagesOf(file)) {
            message.getEnumTypes().forEach(ProtoRules::check);
            if (message.getOptions().getMapEntry()) checkMapEntry(message);
            checkReserved(message);
            for (FieldDescriptor field : message.getFields()) {
                int number = field.getNumber();
                if (number > FIELD_NUMBER_MAX || (number >= 19_000 && number < 20_000))
                    throw broken(field.getFullName(), "has the number " + number + ", which Protobuf does not allow");
                if (field.hasDefaultValue() && ProtoTypes.isProto3(file))
                    throw broken(field.getFullName(), "has a default, which proto3 does not allow");
            }
        }
    }

    private static void checkMapEntry(Descriptor entry) {
        List<FieldDescriptor> fields = entry.getFields();
        boolean isPair = fields.size() == 2
                && fields.get(0).getNumber() == 1
                && fields.get(1).getNumber() == 2
                && fields.stream().allMatch(FieldDescriptor::isOptional);
        if (!isPair || !MAP_KEYS.contains(fields.get(0).getJavaType()))
            throw broken(entry.getFullName(), "is no entry of a map: its key must be an integer, a bool or a string");
    }

    private static void checkReserved(Descriptor message) {
        for (String name : message.toProto().getReservedNameList())
            if (message.findFieldByName(name) != null)
                throw broken(message.getFullName(), "uses the reserved name " + name);
        List<DescriptorProto.ReservedRange> ranges = message.toProto().getReservedRangeList();
        if (ranges.isEmpty()) return;
        TreeSet<Integer> numbers = new TreeSet<>();
        message.getFields().forEach(field -> numbers.add(field.getNumber()));
        for (DescriptorProto.ReservedRange range : ranges) {
            Integer used = numbers.ceiling(range.getStart());
            if (used != null && used < range.getEnd())
                throw broken(message.getFullName(), "uses the reserved number " + used);
        }
    }

    private static void check(EnumDescriptor type) {
        if (ProtoTypes.isProto3(type.getFile()) && type.getValues().get(0).getNumber() != 0)
            throw broken(type.getFullName(), "must begin with the number 0 in proto3");
        Set<Integer> numbers = new HashSet<>();
        for (EnumValueDescriptor value : type.getValues())
            if (!numbers.add(value.getNumber()) && !type.getOptions().getAllowAlias())
                throw broken(type.getFullName(), "has the number " + value.getNumber() + " twice without allow_alias");
    }

    private static IllegalArgumentException broken(String name, String rule) {
        return new IllegalArgumentException(name + " " + rule + ".");
    }
}
