package akkord.protocol.door.amqp.v10.codec;

import com.google.protobuf.ByteString;
import java.util.OptionalLong;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.jspecify.annotations.Nullable;

/** Splits a connection's input into protocol headers and checked frames. */
public final class FrameReader {

    private final int frameBytesMax;
    private ByteString input = ByteString.EMPTY;

    public FrameReader(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    public void append(ByteString bytes) {
        input = input.concat(bytes);
    }

    public int bufferedBytes() {
        return input.size();
    }

    /** The size of the incomplete frame; 0 if that is not known yet. */
    public long expectedBytes() {
        return input.size() < Frame.HEADER_BYTES ? 0 : Math.min(frameBytesMax, number(Integer.BYTES));
    }

    /** A protocol header as one big-endian number; empty if it is incomplete. */
    public OptionalLong nextHeader() {
        if (input.size() < Long.BYTES) return OptionalLong.empty();
        long header = number(Long.BYTES);
        input = input.substring(Long.BYTES);
        return OptionalLong.of(header);
    }

    /**
     * Null if the next frame is incomplete.
     *
     * @throws AmqpException if the frame is too large, malformed, nested too deeply, or of another type
     */
    public @Nullable Frame nextFrame(int type) {
        if (input.size() < Frame.HEADER_BYTES) return null;
        long size = number(Integer.BYTES);
        if (size < Frame.HEADER_BYTES || size > frameBytesMax)
            throw framing(
                    "a frame has " + Frame.HEADER_BYTES + " to " + frameBytesMax + " bytes, this one has " + size);
        if (input.size() < size) return null;
        Frame frame = new Frame(input.substring(0, (int) size));
        input = input.substring((int) size);
        if (frame.bodyStart() < Frame.HEADER_BYTES || frame.bodyStart() > size)
            throw framing("the frame's data offset lies outside the frame");
        if (frame.type() != type) throw framing("expected a frame of type " + type + ", not " + frame.type());
        if (!frame.isEmpty()) Encoded.check(frame.bytes(), frame.bodyStart());
        return frame;
    }

    private long number(int width) {
        long number = 0;
        for (int index = 0; index < width; index++) number = number << Byte.SIZE | (input.byteAt(index) & 0xff);
        return number;
    }

    private static AmqpException framing(String description) {
        return new AmqpException(ConnectionError.FRAMING_ERROR, description);
    }
}
