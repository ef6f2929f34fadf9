package akkord.protocol.door.amqp.v091.channel;

import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.door.amqp.v091.frame.Content;
import akkord.protocol.door.amqp.v091.frame.FieldWriter;
import akkord.protocol.door.amqp.v091.frame.FrameType;
import akkord.protocol.door.amqp.v091.frame.FrameWriter;
import akkord.protocol.door.amqp.v091.frame.MethodId;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gathers a connection's frames into few buffers. Event loop only. */
public final class Output {

    public static final Consumer<FieldWriter> NO_FIELDS = fields -> {};

    private static final int BUFFER_BYTES = 32 << 10;
    private static final int NO_CHANNEL = -1;

    /** A client that does not read its replies is not read above this. Deliveries do not count: their acks must get through. */
    private static final long UNSENT_REPLY_BYTES_MAX = 1 << 20;

    private final Channel socket;
    private final Runnable onDrained;
    private @Nullable ByteBuf buffer;
    private int frameBytesMax = FrameType.FRAME_BYTES_MIN;
    private int bufferedReplyBytes;
    private long unsentReplyBytes;
    private boolean needsFlush;

    /** The channel on which a delivery is partly written, and the frames of that channel that must wait for its end. */
    private int deliveringChannel = NO_CHANNEL;

    private @Nullable ByteBuf postponed;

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
        boolean waits = channel == deliveringChannel;
        int bytes = append(waits ? postponed() : buffer(), frames -> {
            frames.method(channel, id, fields);
            if (content != null) frames.content(channel, content, frameBytesMax);
        });
        if (waits) return;
        bufferedReplyBytes += bytes;
        passIfFull();
    }

    /** Writes {@code basic.deliver} without its body. One delivery at a time. */
    void beginDelivery(int channel, Consumer<FieldWriter> fields, Content content) {
        append(buffer(), frames -> frames.method(channel, MethodId.BASIC_DELIVER, fields)
                .header(channel, content));
        deliveringChannel = channel;
    }

    void continueDelivery(ByteString body, boolean isLast) {
        append(buffer(), frames -> frames.body(deliveringChannel, body, frameBytesMax));
        if (isLast) deliveringChannel = NO_CHANNEL;
        if (isLast && postponed != null) {
            bufferedReplyBytes += postponed.readableBytes();
            buffer().writeBytes(postponed);
            postponed.release();
            postponed = null;
        }
        passIfFull();
    }

    /** Writes all of the frames or none, and returns their size. */
    private static int append(ByteBuf out, Consumer<FrameWriter> frames) {
        int start = out.writerIndex();
        try {
            frames.accept(new FrameWriter(out));
        } catch (RuntimeException | OutOfMemoryError incomplete) {
            out.writerIndex(start);
            throw incomplete;
        }
        return out.writerIndex() - start;
    }

    private ByteBuf postponed() {
        if (postponed == null) postponed = Unpooled.buffer();
        return postponed;
    }

    private void passIfFull() {
        if (buffer().writerIndex() >= BUFFER_BYTES) pass();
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
        return unsentReplyBytes + (postponed == null ? 0 : postponed.readableBytes()) > UNSENT_REPLY_BYTES_MAX;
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
        needsFlush = true;
        socket.write(full).addListener(sent -> {
            if (isCongested()) onDrained.run();
            unsentReplyBytes -= replyBytes;
        });
    }
}
