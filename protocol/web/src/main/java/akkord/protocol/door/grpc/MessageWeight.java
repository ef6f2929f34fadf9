package akkord.protocol.door.grpc;

import akkord.protocol.domain.HashCollisions;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that a message takes until it is answered, without decoding it: an element may be two bytes on the wire. */
final class MessageWeight {

    /** A record's objects, its place in the batch, and its position in the response. */
    static final long ELEMENT_BYTES = 200;

    /** A message is held as decoded values and as a batch. */
    private static final long COPIES = 2;

    private static final int DEPTH_MAX = 16;

    private long elements;

    /** Gets the texts of the message, if they are to be checked. */
    private final @Nullable HashCollisions collisions;

    private MessageWeight(@Nullable HashCollisions collisions) {
        this.collisions = collisions;
    }

    /** Counts nested messages, repeated values and unknown fields. In a malformed message, counts up to the error. */
    static long elements(byte[] message, @Nullable Descriptor type) {
        return walk(message, type, null);
    }

    /** Refuses a message with too many {@link HashCollisions} among its names. */
    static void checkNames(byte[] message, Descriptor type) {
        walk(message, type, new HashCollisions());
    }

    private static long walk(byte[] message, @Nullable Descriptor type, @Nullable HashCollisions collisions) {
        MessageWeight weight = new MessageWeight(collisions);
        try {
            weight.count(CodedInputStream.newInstance(message), type, 0);
        } catch (IOException malformed) {
            // The service's parser fails at the same place, and reports the error to the client.
        }
        return weight.elements;
    }

    static long of(int messageBytes, long elements) {
        return COPIES * messageBytes + ELEMENT_BYTES * elements;
    }

    private void count(CodedInputStream in, @Nullable Descriptor type, int depth) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            boolean isMessage = field != null && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            if (field == null || field.isRepeated() || isMessage) elements++;
            if (field != null && isMessage && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && depth < DEPTH_MAX) {
                int outer = in.pushLimit(in.readRawVarint32());
                count(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (collisions != null
                    && field != null
                    && field.getType() == FieldDescriptor.Type.STRING
                    && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                collisions.count(in.readString());
            } else if (wireType != WireFormat.WIRETYPE_START_GROUP && wireType != WireFormat.WIRETYPE_END_GROUP) {
                // A group has no length, so its fields are counted as they follow.
                in.skipField(tag);
            }
        }
    }
}
