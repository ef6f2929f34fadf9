package akkord.protocol.door.amqp.v091.channel;

import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.door.amqp.v091.frame.Content;
import akkord.protocol.door.amqp.v091.frame.FieldWriter;
import akkord.protocol.door.amqp.v091.frame.FrameType;
import akkord.protocol.door.amqp.v091.frame.FrameWriter;
import akkord.protocol.door.amqp.v091.frame.MethodId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gathers a connection's frames into few buffers. Event loop only. */
public final class Output {

    public static final Consumer<FieldWriter> NO_FIELDS = fields -> {};

    private static final int BUFFER_BYTES = 32 << 10;

    /** A client that does not read its replies is not read above this. Deliveries do not count: their acks must get through. */
    private static final long UNSENT_REPLY_BYTES_MAX = 1 << 20;

    private final Channel socket;
    private final Runnable onDrained;
    private @Nullable ByteBuf buffer;
    private int frameBytesMax = FrameType.FRAME_BYTES_MIN;
    private int bufferedReplyBytes;
    private long unsentReplyBytes;
    private long writes;
    private boolean needsFlush;

    /** @param onDrained runs when {@link #isCongested} may have ended */
    public Output(Channel socket, Runnable onDrained) {
        this.socket = socket;
        this.onDrained = onDrained;
    }

    public void tune(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    public void method(int channel, MethodId id, Consumer<FieldWriter> fields) {
        write(channel, id, fields, null);
    }

    public void write(int channel, MethodId id, Consumer<FieldWriter> fields, @Nullable Content content) {
        ByteBuf out = buffer();
        int start = out.writerIndex();
        try {
            FrameWriter frames = new FrameWriter(out).method(channel, id, fields);
            if (content != null) frames.content(channel, content, frameBytesMax);
        } catch (RuntimeException | OutOfMemoryError incomplete) {
            out.writerIndex(start);
            throw incomplete;
        }
        if (id != MethodId.BASIC_DELIVER) bufferedReplyBytes += out.writerIndex() - start;
        if (out.writerIndex() >= BUFFER_BYTES) pass();
    }

    /** Writes {@code connection.close} on channel 0, and otherwise {@code channel.close}. */
    public void close(int channel, AmqpException error, MethodId cause) {
        method(channel, channel == 0 ? MethodId.CONNECTION_CLOSE : MethodId.CHANNEL_CLOSE, fields -> fields.shortInt(
                        error.code().number())
                .shortString(error.getMessage())
                .longInt(cause.number()));
    }

    public void heartbeat() {
        new FrameWriter(buffer()).heartbeat();
    }

    /** Whether the socket takes more deliveries. */
    public boolean isWritable() {
        return socket.isWritable();
    }

    public boolean isCongested() {
        return unsentReplyBytes > UNSENT_REPLY_BYTES_MAX;
    }

    /** Grows with every buffer that goes to the socket. */
    public long writes() {
        return writes;
    }

    public void flush() {
        pass();
        if (!needsFlush) return;
        needsFlush = false;
        socket.flush();
    }

    private ByteBuf buffer() {
        if (buffer == null) buffer = socket.alloc().ioBuffer();
        return buffer;
    }

    private void pass() {
        ByteBuf full = buffer;
        if (full == null) return;
        int replyBytes = bufferedReplyBytes;
        buffer = null;
        bufferedReplyBytes = 0;
        unsentReplyBytes += replyBytes;
        writes++;
        needsFlush = true;
        socket.write(full).addListener(sent -> {
            if (isCongested()) onDrained.run();
            unsentReplyBytes -= replyBytes;
        });
    }
}
