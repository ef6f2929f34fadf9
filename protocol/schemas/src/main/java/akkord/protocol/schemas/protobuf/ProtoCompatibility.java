package akkord.protocol.schemas.protobuf;

import akkord.protocol.schemas.Incompatibility;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.Type;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rules of "Updating A Message Type" in Protobuf's language guide. Fields are matched by number and messages by name. Any of the
 * writer's messages can be a record's type, so the reader must have them all.
 */
final class ProtoCompatibility {

    private record Pair(Descriptor reader, Descriptor writer) {}

    private final List<Incompatibility> problems = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    private final Deque<Pair> open = new ArrayDeque<>();

    private ProtoCompatibility() {}

    static List<Incompatibility> problems(FileDescriptor reader, FileDescriptor writer) {
        if (!reader.getPackage().equals(writer.getPackage()))
            return List.of(new Incompatibility(
                    "",
                    "the writer's package is \"" + writer.getPackage() + "\", the reader's is \"" + reader.getPackage()
                            + "\""));
        ProtoCompatibility comparison = new ProtoCompatibility();
        Map<String, Descriptor> readable = new HashMap<>();
        for (FileDescriptor file : ProtoTypes.withImports(reader))
            ProtoTypes.messagesOf(file).forEach(message -> readable.putIfAbsent(message.getFullName(), message));
        for (Descriptor written : ProtoTypes.messagesOf(writer)) {
            if (written.getOptions().getMapEntry()) continue;
            Descriptor read = readable.get(written.getFullName());
            if (read == null) comparison.report("", "the reader lacks the writer's message " + written.getFullName());
            else comparison.schedule(read, written);
        }
        while (!comparison.open.isEmpty()) comparison.messages(comparison.open.remove());
        return comparison.problems;
    }

    private void schedule(Descriptor reader, Descriptor writer) {
        Pair pair = new Pair(reader, writer);
        if (seen.add(pair)) open.add(pair);
    }

    private void messages(Pair pair) {
        for (FieldDescriptor read : pair.reader().getFields()) {
            FieldDescriptor written = pair.writer().findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired()))
                report(read.getFullName(), "the reader requires it, and the writer may leave it out");
            if (written != null) fields(read, written);
        }
        for (OneofDescriptor oneof : pair.reader().getRealOneofs()) readersOneof(oneof, pair.writer());
        for (FieldDescriptor written : pair.writer().getFields())
            if (written.getRealContainingOneof() != null
                    && pair.reader().findFieldByNumber(written.getNumber()) == null)
                report(
                        written.getFullName(),
                        "the reader lacks this field of the writer's oneof "
                                + written.getRealContainingOneof().getName() + ", and would see the oneof as not set");
    }

    private void fields(FieldDescriptor read, FieldDescriptor written) {
        String path = read.getFullName();
        if (!isReadable(read, written)) {
            boolean isText = read.getType() == Type.STRING && written.getType() == Type.BYTES;
            report(
                    path,
                    "the writer's " + ProtoTypes.nameOf(written) + " cannot be read as " + ProtoTypes.nameOf(read)
                            + (isText ? ", since bytes need not be UTF-8" : ""));
        } else if (read.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            schedule(read.getMessageType(), written.getMessageType());
        } else if (written.isPackable() && !read.isRepeated()) {
            report(path, "the writer's repeated numbers cannot be read as a single one");
        } else if (read.isRequired() && read.getType() == Type.ENUM && !hasAllNumbers(read, written)) {
            report(path, "the reader requires it, and its enum lacks numbers that the writer can write");
        }
    }

    private static boolean isReadable(FieldDescriptor read, FieldDescriptor written) {
        if (read.getType() == Type.BYTES && written.getType() == Type.STRING) return true;
        if (encoding(read.getType()) != encoding(written.getType())) return false;
        // A map's entry is named after its field, which may be renamed.
        return read.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                || (read.isMapField() && written.isMapField())
                || ProtoTypes.nameOf(read).equals(ProtoTypes.nameOf(written));
    }

    /** One type for all that share an encoding. */
    private static Type encoding(Type type) {
        return switch (type) {
            case INT32, UINT32, INT64, UINT64, BOOL, ENUM -> Type.INT64;
            case SINT32, SINT64 -> Type.SINT64;
            case FIXED32, SFIXED32 -> Type.FIXED32;
            case FIXED64, SFIXED64 -> Type.FIXED64;
            case FLOAT, DOUBLE, STRING, BYTES, MESSAGE, GROUP -> type;
        };
    }

    private static boolean hasAllNumbers(FieldDescriptor read, FieldDescriptor written) {
        return written.getType() == Type.ENUM
                && written.getEnumType().getValues().stream()
                        .allMatch(value -> read.getEnumType().findValueByNumber(value.getNumber()) != null);
    }

    /** A reader keeps one field of a oneof, so the writer must never set two of them. */
    private void readersOneof(OneofDescriptor oneof, Descriptor writer) {
        FieldDescriptor first = null;
        for (FieldDescriptor read : oneof.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (written == null) continue;
            if (first == null) first = written;
            else if (written.getRealContainingOneof() == null
                    || written.getRealContainingOneof() != first.getRealContainingOneof())
                report(
                        read.getFullName(),
                        "the writer can set it together with " + first.getName() + ", but the reader's oneof "
                                + oneof.getName() + " keeps only one of them");
        }
    }

    private void report(String path, String reason) {
        if (problems.size() < Incompatibility.REPORTED_MAX) problems.add(new Incompatibility(path, reason));
    }
}
