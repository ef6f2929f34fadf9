package akkord.protocol.door.mqtt.packet;

import static akkord.protocol.door.mqtt.packet.ProtocolViolation.malformed;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;

/** Reads the data types of one packet (1.5). Each method throws {@link ProtocolViolation} if its field is malformed or cut off. */
record Fields(ByteBuf bytes) {

    static final int VARIABLE_BYTES_MAX = 4;

    boolean hasMore() {
        return bytes.isReadable();
    }

    int oneByte() {
        return need(1).readUnsignedByte();
    }

    int twoBytes() {
        return need(2).readUnsignedShort();
    }

    long fourBytes() {
        return need(4).readUnsignedInt();
    }

    int variable() {
        int value = 0;
        for (int index = 0; index < VARIABLE_BYTES_MAX; index++) {
            int next = oneByte();
            value |= (next & 0x7F) << (7 * index);
            if (next < 0x80) return value;
        }
        throw malformed("a variable byte integer has more than four bytes");
    }

    String text() {
        ByteString encoded = binary();
        if (!encoded.isValidUtf8()) throw malformed("a string is not valid UTF-8");
        String text = encoded.toStringUtf8();
        if (text.indexOf('\0') >= 0) throw malformed("a string contains the character U+0000");
        return text;
    }

    ByteString binary() {
        return copy(twoBytes());
    }

    ByteString rest() {
        return copy(bytes.readableBytes());
    }

    Fields section(int length) {
        return new Fields(need(length).readSlice(length));
    }

    private ByteString copy(int length) {
        need(length);
        byte[] copy = new byte[length];
        bytes.readBytes(copy);
        return UnsafeByteOperations.unsafeWrap(copy);
    }

    private ByteBuf need(int length) {
        if (bytes.readableBytes() < length) throw malformed("a field is longer than its packet");
        return bytes;
    }
}
