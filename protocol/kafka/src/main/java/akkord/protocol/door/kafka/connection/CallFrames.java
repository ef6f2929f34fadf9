package akkord.protocol.door.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;

/**
 * Writes and parses the frames of short calls: the length, the call's number (8 bytes), a type (1 byte) and the payload. A positive type
 * makes a frame a request, and is its kind of call. The frames of one turn of the event loop leave together. Event loop only.
 */
public final class CallFrames {

    /** From the called node: the payload is the response. */
    public static final byte RESPONSE = 0;

    /** From the called node: there is no response. */
    public static final byte DECLINED = -1;

    /** From the caller: it no longer waits. */
    public static final byte CANCEL = -2;

    /** The called node echoes it. It also begins with one, whose number is the largest frame that its port accepts. */
    public static final byte PING = -3;

    public static final int HEADER_BYTES = Long.BYTES + Byte.BYTES;

    /** A call with a larger request or response is declined. */
    public static final int PAYLOAD_BYTES_MAX = 512 << 10;

    /** The most calls under way on a connection. */
    public static final int CALLS_MAX = 4096;

    /** A payload up to this size is written also to a connection that is behind. */
    private static final int SMALL_BYTES_MAX = 1 << 10;

    private static final byte[] NOTHING = {};

    public record Frame(long number, byte type, byte[] payload) {}

    private final Channel channel;
    private final ChannelFutureListener onSent;
    private boolean isFlushDue;

    /** @param onSent runs when a frame has left, or cannot be sent */
    public CallFrames(Channel channel, Runnable onSent) {
        this.channel = channel;
        this.onSent = written -> onSent.run();
    }

    /** Copies a frame that has no length prefix. */
    public static Frame parse(ByteBuf frame) {
        return new Frame(frame.readLong(), frame.readByte(), ByteBufUtil.getBytes(frame));
    }

    /** Whether the payload may be written now. Larger ones are not queued behind unsent bytes, so those stay bounded. */
    public boolean hasRoomFor(byte[] payload) {
        if (payload.length <= SMALL_BYTES_MAX) return true;
        if (!channel.isWritable()) channel.flush();
        return payload.length <= PAYLOAD_BYTES_MAX && channel.isWritable();
    }

    public void write(long number, byte type) {
        write(number, type, NOTHING);
    }

    public void write(long number, byte type, byte[] payload) {
        int length = HEADER_BYTES + payload.length;
        ByteBuf frame = channel.alloc().directBuffer(Integer.BYTES + length);
        channel.write(frame.writeInt(length).writeLong(number).writeByte(type).writeBytes(payload))
                .addListener(onSent);
        if (isFlushDue) return;
        isFlushDue = true;
        channel.eventLoop().execute(this::flush);
    }

    private void flush() {
        isFlushDue = false;
        channel.flush();
    }
}
