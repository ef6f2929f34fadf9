package akkord.protocol.door.amqp.v10.codec;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/** A complete frame, with its header. */
public record Frame(ByteString bytes) {

    public static final int AMQP = 0;
    public static final int SASL = 1;

    static final int HEADER_BYTES = 8;

    /** Keeps an idle connection alive. */
    public static final Frame EMPTY = of(AMQP, 0, ByteString.EMPTY);

    private static final int SMALL_ULONG = 0x53;
    private static final int TRANSFER = 0x14;
    private static final int DISPOSITION = 0x15;

    public static Frame of(int type, int channel, ByteString body) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .putInt(HEADER_BYTES + body.size())
                .put((byte) (HEADER_BYTES / Integer.BYTES))
                .put((byte) type)
                .putShort((short) channel);
        return new Frame(ByteString.copyFrom(header.flip()).concat(body));
    }

    public int type() {
        return unsigned(5);
    }

    public int channel() {
        return unsigned(6) << Byte.SIZE | unsigned(7);
    }

    public boolean isEmpty() {
        return bodyStart() == bytes.size();
    }

    /** The performative and its payload. */
    public ByteString body() {
        return bytes.substring(bodyStart());
    }

    /** True for the usual encoding of a transfer or disposition. */
    public boolean isOfDelivery() {
        int code = smallDescriptor();
        return code == TRANSFER || code == DISPOSITION;
    }

    /** True for the usual encoding of a transfer. */
    public boolean isTransfer() {
        return smallDescriptor() == TRANSFER;
    }

    int bodyStart() {
        return unsigned(4) * Integer.BYTES;
    }

    private int smallDescriptor() {
        int at = bodyStart();
        return at + 2 < bytes.size() && unsigned(at) == 0 && unsigned(at + 1) == SMALL_ULONG ? unsigned(at + 2) : -1;
    }

    private int unsigned(int at) {
        return bytes.byteAt(at) & 0xff;
    }
}
