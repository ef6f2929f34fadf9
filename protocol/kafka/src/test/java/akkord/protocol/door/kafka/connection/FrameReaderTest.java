package akkord.protocol.door.kafka.connection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Frames as a socket brings them: it asks for a buffer and fills as much of it as has come. */
class FrameReaderTest implements FrameReader.Frames {

    private static final int FRAME_BYTES_MAX = 4 * 1024 * 1024;
    private static final int LARGE_BYTES = 100_000;
    private static final int SEGMENT_BYTES = 65_483;

    private final ByteBufAllocator memory = new UnpooledByteBufAllocator(false);
    private final FrameAllocator allocator = new FrameAllocator();
    private final FrameReader reader = new FrameReader(allocator, memory, FRAME_BYTES_MAX, this);
    private final RecvByteBufAllocator.Handle handle = allocator.newHandle();
    private final List<byte[]> frames = new ArrayList<>();
    private final List<Integer> offered = new ArrayList<>();

    @AfterEach
    void close() {
        reader.close();
    }

    @Test
    void everyFrameComesAsItWasSentHoweverTheBytesAreCut() {
        Random random = new Random(20261221);
        List<byte[]> sent = new ArrayList<>();
        ByteBuf stream = Unpooled.buffer();
        for (int i = 0; i < 400; i++) {
            int size = random.nextInt(4) == 0 ? random.nextInt(20, 2_000_000) : random.nextInt(20, 3000);
            byte[] frame = new byte[size];
            random.nextBytes(frame);
            sent.add(frame);
            stream.writeInt(size).writeBytes(frame);
        }
        while (stream.isReadable()) come(stream, random.nextInt(3) == 0 ? random.nextInt(1, 40) : SEGMENT_BYTES);
        assertEquals(sent.size(), frames.size());
        for (int i = 0; i < sent.size(); i++) assertArrayEquals(sent.get(i), frames.get(i), "frame " + i);
    }

    @Test
    void ofALargeFrameThatFollowsAnotherOnlyTheBeginningIsCopied() {
        for (int i = 0; i < 3; i++) {
            offered.clear();
            ByteBuf stream = Unpooled.buffer().writeInt(LARGE_BYTES).writeZero(LARGE_BYTES);
            while (stream.isReadable()) come(stream, LARGE_BYTES);
        }
        assertEquals(3, frames.size());
        assertEquals(2, offered.size(), "reads of the last frame, of " + offered + " bytes");
        assertTrue(offered.get(0) <= 1024, "the beginning was " + offered.get(0) + " bytes");
    }

    /** One read, where so many bytes have come. */
    private void come(ByteBuf stream, int bytes) {
        ByteBuf buffer = handle.allocate(memory);
        offered.add(buffer.writableBytes());
        int read = Math.min(stream.readableBytes(), Math.min(bytes, buffer.writableBytes()));
        handle.attemptedBytesRead(buffer.writableBytes());
        handle.lastBytesRead(read);
        reader.read(buffer.writeBytes(stream, read));
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void frame(ByteBuf frame) {
        frames.add(ByteBufUtil.getBytes(frame));
        frame.release();
    }

    @Override
    public void foreign(ForeignProtocol protocol) {
        throw new AssertionError(protocol);
    }

    @Override
    public void hangUp(String why) {
        throw new AssertionError(why);
    }
}
