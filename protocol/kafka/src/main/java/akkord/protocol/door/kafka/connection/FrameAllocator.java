package akkord.protocol.door.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the channel the buffer of the frame that is coming in to read into, so that a large request is written
 * once, by the socket. One per channel.
 */
public final class FrameAllocator implements RecvByteBufAllocator {

    /** A read that belongs to no large frame: enough for many small requests. */
    private static final int READ_BYTES_MIN = 512;

    private static final int FIRST_READ_BYTES = 2 * 1024;

    static final int READ_BYTES_MAX = 64 * 1024;

    /**
     * When a large frame is expected, only this much is read before it has its own buffer, because these bytes must be
     * copied.
     */
    private static final int BEGINNING_BYTES = 512;

    private final RecvByteBufAllocator usual =
            new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, FIRST_READ_BYTES, READ_BYTES_MAX);
    private final BooleanSupplier isMemoryShort;
    private @Nullable ByteBuf frame;
    private boolean expectsLargeFrame;

    public FrameAllocator() {
        this(() -> false);
    }

    /** @param isMemoryShort makes reads small, because a connection that has to wait keeps its last one */
    FrameAllocator(BooleanSupplier isMemoryShort) {
        this.isMemoryShort = isMemoryShort;
    }

    /** Directs reads into {@code growing} until {@link #readElsewhere}. Event loop only. */
    void readInto(ByteBuf growing) {
        frame = growing;
    }

    void readElsewhere() {
        frame = null;
    }

    void expectLargeFrame(boolean expected) {
        expectsLargeFrame = expected;
    }

    @Override
    public Handle newHandle() {
        return new FrameHandle((ExtendedHandle) usual.newHandle());
    }

    @SuppressWarnings("deprecation") // the channel casts to ExtendedHandle and nothing newer replaces it
    private final class FrameHandle extends DelegatingHandle implements ExtendedHandle {

        private final ExtendedHandle usualHandle;

        FrameHandle(ExtendedHandle usualHandle) {
            super(usualHandle);
            this.usualHandle = usualHandle;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator memory) {
            ByteBuf target = frame;
            if (target != null && target.isWritable()) return target.retain();
            if (expectsLargeFrame) return memory.ioBuffer(BEGINNING_BYTES);
            return isMemoryShort.getAsBoolean() ? memory.ioBuffer(FIRST_READ_BYTES) : super.allocate(memory);
        }

        @Override
        public boolean continueReading(io.netty.util.UncheckedBooleanSupplier maybeMore) {
            return usualHandle.continueReading(maybeMore);
        }
    }
}
