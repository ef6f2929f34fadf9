package akkord.protocol.schemas.protobuf;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.SchemaLimits;
import com.google.common.base.Utf8;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that bytes are a message, without building it. Unknown fields pass, as Protobuf intends. A known field in another
 * encoding does not: a parser would silently drop it. Used by one thread.
 */
final class ProtoCheck {

    private static final int NO_GROUP = 0;

    private final ProtoContext context;
    private byte[] bytes = new byte[0];
    private long values;

    ProtoCheck(ProtoContext context) {
        this.context = context;
    }

    /** The number of fields and elements in all payloads that were checked. */
    long values() {
        return values;
    }

    /** @param depth of the enclosing message, if the payload is in an {@code Any} */
    void check(Descriptor type, byte[] payload, int depth) {
        bytes = payload;
        try {
            message(type, CodedInputStream.newInstance(payload), NO_GROUP, depth);
        } catch (IOException malformed) {
            throw malformed(malformed);
        }
    }

    /** @param type null in an unknown group @param group the field number that ends a group */
    private void message(@Nullable Descriptor type, CodedInputStream in, int group, int depth) throws IOException {
        int depthMax = context.limits().payloadDepthMax();
        if (depth >= depthMax)
            throw new InvalidPayloadException(
                    "it is nested too deeply; " + SchemaLimits.limit("max-payload-depth", depthMax));
        List<FieldDescriptor> required = type == null ? List.of() : context.requiredFields(type);
        BitSet present = required.isEmpty() ? null : new BitSet();
        int tag = in.readTag();
        for (; tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_END_GROUP; tag = in.readTag()) {
            int number = WireFormat.getTagFieldNumber(tag);
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(number);
            try {
                values++;
                if (field != null) known(field, WireFormat.getTagWireType(tag), in, depth + 1);
                else if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_START_GROUP) in.skipField(tag);
                else message(null, in, number, depth + 1);
            } catch (IOException | InvalidPayloadException wrong) {
                throw (wrong instanceof InvalidPayloadException inner ? inner : malformed(wrong))
                        .inField(field == null ? "#" + number : field.getName());
            }
            if (present != null && field != null) present.set(field.getIndex());
        }
        if (WireFormat.getTagFieldNumber(tag) != group)
            throw new InvalidPayloadException("the payload is malformed: the start and end of a group do not match");
        for (FieldDescriptor field : required)
            if (present != null && !present.get(field.getIndex()))
                throw new InvalidPayloadException(field.getName(), "it is required and missing");
    }

    private void known(FieldDescriptor field, int wireType, CodedInputStream in, int depth) throws IOException {
        int expected = field.getLiteType().getWireType();
        if (wireType == expected) {
            value(field, in, depth);
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            int outer = in.pushLimit(length(in));
            for (; !in.isAtEnd(); values++) value(field, in, depth);
            in.popLimit(outer);
        } else {
            throw new InvalidPayloadException("it has wire type " + wireType + ", but its type "
                    + ProtoTypes.nameOf(field) + " has wire type " + expected);
        }
    }

    private void value(FieldDescriptor field, CodedInputStream in, int depth) throws IOException {
        switch (field.getType()) {
            case MESSAGE -> {
                int outer = in.pushLimit(length(in));
                message(field.getMessageType(), in, NO_GROUP, depth);
                in.popLimit(outer);
            }
            case GROUP -> message(field.getMessageType(), in, field.getNumber(), depth);
            case STRING -> {
                int length = length(in);
                int from = in.getTotalBytesRead();
                in.skipRawBytes(length);
                if (!Utf8.isWellFormed(bytes, from, length))
                    throw new InvalidPayloadException("the string is not UTF-8");
            }
            case BYTES -> in.skipRawBytes(length(in));
            case FLOAT, FIXED32, SFIXED32 -> in.skipRawBytes(Integer.BYTES);
            case DOUBLE, FIXED64, SFIXED64 -> in.skipRawBytes(Long.BYTES);
            default -> in.readRawVarint64();
        }
    }

    private int length(CodedInputStream in) throws IOException {
        long length = in.readRawVarint64();
        int left = bytes.length - in.getTotalBytesRead();
        if (length < 0 || length > left)
            throw new InvalidPayloadException("the payload is truncated: " + Long.toUnsignedString(length)
                    + " bytes are needed, " + left + " left");
        return (int) length;
    }

    private static InvalidPayloadException malformed(Exception cause) {
        String reason = String.valueOf(cause.getMessage());
        return new InvalidPayloadException(
                reason.contains("ended unexpectedly")
                        ? "the payload is truncated"
                        : "the payload is malformed: " + reason.replaceFirst("\\.$", ""));
    }
}
