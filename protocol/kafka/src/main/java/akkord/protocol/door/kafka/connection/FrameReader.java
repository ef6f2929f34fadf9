package akkord.protocol.door.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Cuts what comes in into frames: four bytes of length, then that many bytes. Small frames are slices of what
 * was read; a frame that did not come whole gets a buffer of its own, which the socket then writes into
 * ({@link FrameAllocator}). That buffer grows with what has come, so that a length alone costs nothing.
 */
public final class FrameReader {

    private static final int LENGTH_BYTES = 4;

    /** A frame's buffer begins with this, or {@link #GROWTH} times what came with the length, and grows as it fills. */
    private static final int FIRST_BYTES = 8 * 1024;

    private static final int GROWTH = 8;

    /** From this size on the buffer only doubles, so that its capacity stays close to the bytes received. */
    private static final int DOUBLES_FROM_BYTES = 1024 * 1024;

    /** After a large frame, the next one's buffer starts at the same size, up to this limit, to avoid copying. */
    private static final int TRUSTED_BYTES_MAX = DOUBLES_FROM_BYTES;

    /** Frames up to this size, those of ordinary clients, ask for room only once. Up to {@link #FIRST_BYTES} they need none. */
    private static final int MEDIUM_BYTES_MAX = 64 * 1024;

    private final FrameAllocator allocator;
    private final ByteBufAllocator memory;
    private final int frameBytesMax;
    private final Frames frames;
    private @Nullable ByteBuf unread;
    private @Nullable ByteBuf growing;
    private int growingSize;
    private int lastLargeBytes;
    private boolean beforeFirstFrame = true;
    private boolean refused;
    private boolean awaitsRoom;

    /** Where frames go. */
    public interface Frames {
        boolean isReady();

        /** Takes over the reference. */
        void frame(ByteBuf frame);

        /** The minimum size of the next frame. */
        default int frameBytesMin() {
            return RequestDecoder.HEADER_BYTES_MIN;
        }

        /** The maximum size of the next frame, if below the reader's own limit. */
        default int frameBytesMax() {
            return Integer.MAX_VALUE;
        }

        void foreign(ForeignProtocol protocol);

        void hangUp(String why);

        /**
         * Whether memory for a frame that has not come whole may grow by so many bytes. If not, nothing more is to be
         * read until {@link FrameReader#roomAgain}.
         */
        default boolean takeRoom(int bytes) {
            return true;
        }

        /** As {@link #takeRoom}, for all of a frame of medium size. */
        default boolean takeRoomForMedium(int size) {
            return true;
        }

        /** Releases all room that was taken. */
        default void giveRoomBack() {}
    }

    public FrameReader(FrameAllocator allocator, ByteBufAllocator memory, int frameBytesMax, Frames frames) {
        this.allocator = allocator;
        this.memory = memory;
        this.frameBytesMax = frameBytesMax;
        this.frames = frames;
    }

    /** Takes over the reference. */
    @SuppressWarnings("ReferenceEquality") // the very buffer that grows, not one of equal bytes
    public void read(ByteBuf in) {
        if (refused) {
            in.release();
        } else if (in == growing) {
            in.release(); // the reference that the allocator took for this read
            grow(in);
        } else {
            unread = joined(in);
            deliver();
        }
    }

    /** Delivers buffered frames while {@link Frames#isReady}. */
    void deliver() {
        while (!refused && unread != null && frames.isReady() && next(unread)) {}
        if (unread != null && (refused || !unread.isReadable())) {
            unread.release();
            unread = null;
        }
    }

    /** Whether the next frame, or the rest of one, waits for {@link Frames#takeRoom room}. */
    boolean awaitsRoom() {
        return awaitsRoom;
    }

    /** Retries the memory reservation; {@link #deliver} continues if it succeeds. */
    void roomAgain() {
        awaitsRoom = false;
        ByteBuf frame = growing;
        if (frame != null && !frame.isWritable()) grow(frame);
    }

    /** The size of the buffer with the bytes that are not delivered yet; 0 if there are none. */
    int unreadBytes() {
        return unread == null ? 0 : unread.capacity();
    }

    /** Whether part of a request has come and the rest has not. */
    boolean isInsideFrame() {
        return growing != null || (unread != null && frames.isReady());
    }

    /** The bytes received of an incomplete frame; approximate on other threads. */
    long bytesSoFar() {
        ByteBuf frame = growing;
        return frame == null ? 0 : frame.writerIndex();
    }

    private boolean next(ByteBuf in) {
        if (growing != null) return fill(in, growing);
        if (in.readableBytes() < LENGTH_BYTES) return false;
        int size = in.getInt(in.readerIndex());
        if (beforeFirstFrame && ForeignProtocol.of(size) != ForeignProtocol.NONE) {
            refused = true;
            frames.foreign(ForeignProtocol.of(size));
            return false;
        }
        beforeFirstFrame = false;
        int most = Math.min(frameBytesMax, frames.frameBytesMax());
        if (size < frames.frameBytesMin() || size > most) {
            refused = true;
            frames.hangUp("it announced a request of " + size + " bytes; " + frames.frameBytesMin() + " to " + most
                    + " are accepted");
            return false;
        }
        if (in.readableBytes() - LENGTH_BYTES >= size) {
            expectAfter(size);
            frames.frame(in.skipBytes(LENGTH_BYTES).readRetainedSlice(size));
            return true;
        }
        begin(in, size);
        return false;
    }

    private void begin(ByteBuf in, int size) {
        int trusted = Math.min(lastLargeBytes, TRUSTED_BYTES_MAX);
        int came = in.readableBytes() - LENGTH_BYTES;
        int first = Math.min(size, Math.max(Math.max(FIRST_BYTES, trusted), came * GROWTH));
        awaitsRoom = size > MEDIUM_BYTES_MAX
                ? !frames.takeRoom(first)
                : size > FIRST_BYTES && !frames.takeRoomForMedium(size);
        if (awaitsRoom) return;
        ByteBuf frame = memory.directBuffer(first, size);
        frame.writeBytes(in.skipBytes(LENGTH_BYTES));
        growing = frame;
        growingSize = size;
        allocator.readInto(frame);
        grow(frame);
    }

    /** Copies bytes that bypassed the allocator because a handler (TLS) comes first in the pipeline. */
    private boolean fill(ByteBuf in, ByteBuf frame) {
        frame.writeBytes(in, Math.min(in.readableBytes(), frame.writableBytes()));
        grow(frame);
        return in.isReadable();
    }

    private void grow(ByteBuf frame) {
        if (frame.readableBytes() == growingSize) {
            growing = null;
            allocator.readElsewhere();
            expectAfter(growingSize);
            frames.giveRoomBack();
            frames.frame(frame);
        } else if (!frame.isWritable()) {
            long growth = frame.capacity() < DOUBLES_FROM_BYTES ? GROWTH : 2;
            int capacity = (int) Math.min(growingSize, frame.capacity() * growth);
            awaitsRoom = growingSize > MEDIUM_BYTES_MAX && !frames.takeRoom(capacity - frame.capacity());
            if (!awaitsRoom) frame.capacity(capacity);
        }
    }

    /** A large frame is usually followed by another. */
    private void expectAfter(int size) {
        lastLargeBytes = size > FrameAllocator.READ_BYTES_MAX ? size : 0;
        allocator.expectLargeFrame(lastLargeBytes > 0);
    }

    private ByteBuf joined(ByteBuf in) {
        ByteBuf before = unread;
        if (before == null) return in;
        try {
            if (!before.isWritable(in.readableBytes())) before = moved(before, in.readableBytes());
            return before.writeBytes(in);
        } finally {
            in.release();
        }
    }

    /**
     * Copies the unread bytes into a new buffer with twice the needed size, since much may arrive while delivery is
     * paused. Delivered frames keep the old buffer.
     */
    private ByteBuf moved(ByteBuf before, int more) {
        ByteBuf larger = memory.directBuffer(2 * (before.readableBytes() + more));
        larger.writeBytes(before);
        before.release();
        unread = larger;
        return larger;
    }

    /** Releases all buffers. Later input is dropped. */
    public void close() {
        refused = true;
        allocator.readElsewhere();
        if (growing != null) growing.release();
        if (unread != null) unread.release();
        growing = null;
        unread = null;
        frames.giveRoomBack();
    }
}
