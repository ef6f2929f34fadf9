package akkord.protocol.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;

/** How a message looks in JSON. Protobuf's well-known types have forms of their own. */
enum JsonForm {
    OBJECT,
    ANY,
    TIMESTAMP,
    /** The value of its only field. */
    WRAPPER,
    /** A Duration or FieldMask: a string. */
    TEXT,
    /** A Struct, Value or ListValue: the JSON that it holds. */
    STRUCT;

    static JsonForm of(Descriptor message) {
        FileDescriptor file = message.getFile();
        if (file != BuiltInFiles.wellKnown(file.getName())) return OBJECT;
        return switch (file.getName()) {
            case "google/protobuf/any.proto" -> ANY;
            case "google/protobuf/timestamp.proto" -> TIMESTAMP;
            case "google/protobuf/wrappers.proto" -> WRAPPER;
            case "google/protobuf/duration.proto", "google/protobuf/field_mask.proto" -> TEXT;
            case "google/protobuf/struct.proto" -> STRUCT;
            default -> OBJECT;
        };
    }
}
