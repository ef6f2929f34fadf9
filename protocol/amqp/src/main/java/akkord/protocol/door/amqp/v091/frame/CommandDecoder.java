package akkord.protocol.door.amqp.v091.frame;

import static akkord.protocol.door.amqp.v091.frame.ReplyCode.CHANNEL_ERROR;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.COMMAND_INVALID;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.FRAME_ERROR;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.NOT_IMPLEMENTED;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.RESOURCE_ERROR;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.UNEXPECTED_FRAME;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns a client's frames into commands. The frames of a message may be interleaved with those of other channels. After an exception
 * the connection must be closed; a malformed frame has been consumed, unless the code is FRAME_ERROR.
 */
public final class CommandDecoder {

    /** The objects of a command, and of each value in its tables. */
    private static final long COMMAND_BYTES = 256;

    private static final long VALUE_BYTES = 128;

    private static final byte[] EMPTY = {};

    private final FrameLimits limits;
    private final Map<Integer, Arriving> arriving = new HashMap<>(2);
    private int frameBytesMax;
    private int channelMax;
    private boolean acceptsContent;
    private long arrivingBytes;
    private long incompleteFrameBytes;

    /** A message of which some frames are missing. */
    private static final class Arriving {
        final Method publish;
        long heapBytes;

        @Nullable
        Properties properties;

        long bodyBytes;
        long receivedBytes;
        /** Grows with the frames, so that an announced size allocates nothing. */
        byte[] body = EMPTY;

        Arriving(Method publish, long heapBytes) {
            this.publish = publish;
            this.heapBytes = heapBytes;
        }
    }

    public CommandDecoder(FrameLimits limits) {
        this.limits = limits;
        frameBytesMax = limits.loginFrameBytesMax();
    }

    /** Sets the negotiated limits. Until then only channel 0 is accepted. */
    public void tune(int frameBytesMax, int channelMax) {
        this.frameBytesMax = frameBytesMax;
        this.channelMax = channelMax;
    }

    /** Until this call {@code basic.publish} is refused, so that a client without a login reserves no memory. */
    public void acceptContent() {
        acceptsContent = true;
    }

    /** The whole size of the messages, or else of the frame, that have begun to arrive. */
    public long expectedBytes() {
        return Math.max(arrivingBytes, incompleteFrameBytes);
    }

    /**
     * Consumes whole frames until a command is complete. A message above the limit is returned without content as soon as its size is
     * known, and its body is skipped.
     *
     * @return null if more input is needed
     */
    public @Nullable Command next(ByteBuf in) {
        incompleteFrameBytes = 0;
        while (in.readableBytes() >= FrameType.PREFIX_BYTES) {
            int start = in.readerIndex();
            int type = in.getUnsignedByte(start);
            int channel = in.getUnsignedShort(start + 1);
            long size = in.getUnsignedInt(start + 3);
            // Some clients do not count the frame's own bytes.
            if (size > frameBytesMax)
                throw FRAME_ERROR.because("a frame has " + size + " bytes, and the limit is " + frameBytesMax);
            if (in.readableBytes() < size + FrameType.OVERHEAD_BYTES) {
                incompleteFrameBytes = size + FrameType.OVERHEAD_BYTES;
                return null;
            }
            ByteBuf payload = in.skipBytes(FrameType.PREFIX_BYTES).readSlice((int) size);
            if (in.readUnsignedByte() != FrameType.END) throw FRAME_ERROR.because("a frame lacks its end marker");
            Command command = frame(type, channel, payload);
            if (command != null) return command;
        }
        return null;
    }

    private @Nullable Command frame(int type, int channel, ByteBuf payload) {
        if (channel > channelMax)
            throw CHANNEL_ERROR.because("channel " + channel + " is above the negotiated maximum of " + channelMax);
        return switch (type) {
            case FrameType.METHOD -> method(channel, payload);
            case FrameType.HEADER -> header(channel, payload);
            case FrameType.BODY -> body(channel, payload);
            case FrameType.HEARTBEAT -> {
                if (channel != 0) throw UNEXPECTED_FRAME.because("a heartbeat must be on channel 0");
                yield null;
            }
            default -> throw FRAME_ERROR.because("a frame has the unknown type " + type);
        };
    }

    private @Nullable Command method(int channel, ByteBuf payload) {
        if (arriving.containsKey(channel))
            throw UNEXPECTED_FRAME.because("expected the rest of a message on channel " + channel + ", not a method");
        FieldReader fields = new FieldReader(payload, limits.tableDepthMax());
        int number = (int) fields.longInt();
        MethodId id = MethodId.of(number);
        if (id == null)
            throw NOT_IMPLEMENTED.because(
                    "method " + (number & 0xffff) + " of class " + (number >>> Short.SIZE) + " is not supported");
        Method method = MethodDecoder.decode(id, fields);
        long heapBytes = COMMAND_BYTES + heapBytes(payload, fields);
        if (id != MethodId.BASIC_PUBLISH) return new Command(channel, id, method, null, heapBytes);
        if (!acceptsContent) throw COMMAND_INVALID.because("the connection is not open yet");
        arriving.put(channel, new Arriving(method, heapBytes));
        arrivingBytes += heapBytes;
        return null;
    }

    private @Nullable Command header(int channel, ByteBuf payload) {
        Arriving message = arriving.get(channel);
        if (message == null || message.properties != null)
            throw UNEXPECTED_FRAME.because("a content header on channel " + channel + " follows no basic.publish");
        FieldReader fields = new FieldReader(payload, limits.tableDepthMax());
        if (fields.shortInt() != MethodId.BASIC_CLASS)
            throw UNEXPECTED_FRAME.because("a content header has another class than its method");
        fields.shortInt();
        message.bodyBytes = fields.longLong();
        if (message.bodyBytes < 0) throw FRAME_ERROR.because("a content header announces an impossible size");
        if (isTooLarge(message)) {
            message.properties = Properties.NONE;
            return new Command(channel, MethodId.BASIC_PUBLISH, message.publish, null, COMMAND_BYTES);
        }
        message.properties = Properties.read(fields);
        long moreBytes = heapBytes(payload, fields) + message.bodyBytes;
        message.heapBytes += moreBytes;
        arrivingBytes += moreBytes;
        if (arriving.size() > 1 && arrivingBytes > limits.incompleteBytesMax())
            throw RESOURCE_ERROR.because("the messages that are arriving at once have more than "
                    + limits.incompleteBytesMax() + " bytes (akkord.amqp.incomplete-size-max)");
        return complete(channel, message, message.properties);
    }

    private @Nullable Command body(int channel, ByteBuf payload) {
        Arriving message = arriving.get(channel);
        if (message == null || message.properties == null)
            throw UNEXPECTED_FRAME.because("a content body on channel " + channel + " follows no content header");
        int size = payload.readableBytes();
        long total = message.receivedBytes + size;
        if (total > message.bodyBytes) throw FRAME_ERROR.because("a body is longer than its content header says");
        if (!isTooLarge(message)) {
            if (total > message.body.length)
                message.body = Arrays.copyOf(message.body, (int) Math.min(message.bodyBytes, 4 * total));
            payload.readBytes(message.body, (int) message.receivedBytes, size);
        }
        message.receivedBytes = total;
        return complete(channel, message, message.properties);
    }

    private @Nullable Command complete(int channel, Arriving message, Properties properties) {
        if (message.receivedBytes < message.bodyBytes) return null;
        arriving.remove(channel);
        arrivingBytes -= message.heapBytes;
        if (isTooLarge(message)) return null;
        ByteString body = UnsafeByteOperations.unsafeWrap(message.body);
        return new Command(
                channel, MethodId.BASIC_PUBLISH, message.publish, new Content(properties, body), message.heapBytes);
    }

    private boolean isTooLarge(Arriving message) {
        return message.bodyBytes > limits.bodyBytesMax();
    }

    private static long heapBytes(ByteBuf payload, FieldReader fields) {
        return payload.writerIndex() + VALUE_BYTES * fields.values();
    }
}
