package akkord.protocol.schemas.protobuf;

import akkord.protocol.schemas.SchemaLimits;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state that the payloads of all messages of one schema share. Immutable. */
final class ProtoContext {

    private final SchemaLimits limits;
    private final Map<String, Descriptor> messages = new HashMap<>();
    private final Map<Descriptor, List<FieldDescriptor>> required = new HashMap<>();

    ProtoContext(FileDescriptor file, SchemaLimits limits) {
        this.limits = limits;
        for (FileDescriptor each : ProtoTypes.withImports(file))
            for (Descriptor message : ProtoTypes.messagesOf(each)) {
                messages.putIfAbsent(message.getFullName(), message);
                List<FieldDescriptor> fields = message.getFields().stream()
                        .filter(FieldDescriptor::isRequired)
                        .toList();
                if (!fields.isEmpty()) required.put(message, fields);
            }
    }

    SchemaLimits limits() {
        return limits;
    }

    List<FieldDescriptor> requiredFields(Descriptor message) {
        return required.isEmpty() ? List.of() : required.getOrDefault(message, List.of());
    }

    /** The message that an {@code Any} names, if the schema or one of its imports defines it. */
    @Nullable
    Descriptor messageAt(String typeUrl) {
        return messages.get(typeUrl.substring(typeUrl.lastIndexOf('/') + 1));
    }
}
