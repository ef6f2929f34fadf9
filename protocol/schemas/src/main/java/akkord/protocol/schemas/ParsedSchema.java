package akkord.protocol.schemas;

import akkord.protocol.schema.SchemaType;
import java.util.List;

/** A valid schema with its references resolved. Immutable and thread-safe. Parsing is slow, so callers cache these. */
public interface ParsedSchema {

    SchemaType type();

    /**
     * The text to store and to serve. It is the same for sources that differ only in white space, and for a Protobuf
     * file's text and its descriptor. It does not contain the references, and parsing it gives the same text again.
     */
    String canonical();

    /** As {@link #canonical}, and also the same for sources that differ in an order that has no meaning. */
    String normalized();

    /** The answer to {@code ?format=serialized}: for Protobuf a FileDescriptorProto in base64, else {@link #canonical}. */
    default String serialized() {
        return canonical();
    }

    /**
     * Why this schema, as the reader, cannot read all records of {@code writer}; empty if it can. BACKWARD is {@code
     * newer.problemsReading(older)}, FORWARD is {@code older.problemsReading(newer)}.
     */
    List<Incompatibility> problemsReading(ParsedSchema writer);

    /** The schema's only type, or the first message of a Protobuf file. */
    PayloadType payloadType();

    /**
     * The Protobuf message at these indexes; the other formats ignore them.
     *
     * @throws InvalidPayloadException if the file has no such message
     */
    default PayloadType payloadType(List<Integer> messageIndexes) {
        return payloadType();
    }

    /**
     * The Protobuf message of this name, with or without its package; the other formats ignore the name.
     *
     * @throws InvalidPayloadException if the file has no such message
     */
    default PayloadType payloadType(String messageName) {
        return payloadType();
    }
}
