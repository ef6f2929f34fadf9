package akkord.protocol.schemas;

import akkord.protocol.schema.SchemaType;
import java.util.Map;

/**
 * Everything that is needed to parse a schema. Nothing else is ever read, from a URL or from a file.
 *
 * @param text for Protobuf either the text of a .proto file or a FileDescriptorProto in base64
 * @param references the texts of all direct and indirect references, in any order, by the reference's name: the full
 *     name of an Avro type, the path of a Protobuf import, or the URI in a {@code $ref}
 */
public record SchemaSource(SchemaType type, String text, Map<String, String> references) {

    public SchemaSource(SchemaType type, String text) {
        this(type, text, Map.of());
    }
}
