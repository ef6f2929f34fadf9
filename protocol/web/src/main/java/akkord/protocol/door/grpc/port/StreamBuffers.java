package akkord.protocol.door.grpc.port;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the request data that HTTP/2 has buffered for the streams of one connection. Akka HTTP lets a client send megabytes ahead
 * of each stream's reader and cannot take that window back, so the port stops reading the socket instead. Any thread.
 */
final class StreamBuffers {

    /** The count moves in steps of this size, so that a connection whose streams keep up never touches the budget. */
    private static final long STEP_BYTES = 64 << 10;

    private static final long MUCH_BYTES = 1 << 20;

    /** Connections are paused when their buffers together take this part of the pool's maximum. */
    private static final int PAUSE_DIVISOR = 4;

    private static final class Stream {
        long unreadBytes;
        boolean expectsData;
    }

    private final MemoryBudget memory;
    private final MemoryAccount account;
    private final long poolBytesMax;
    private final Map<Integer, Stream> streams = new HashMap<>();
    private long unreadBytes;
    private int expecting;
    private volatile long countedBytes;
    private Runnable onChange = () -> {};

    StreamBuffers(MemoryBudget memory) {
        this.memory = memory;
        account = memory.open(Pool.HTTP2_BUFFERS);
        poolBytesMax = memory.limits().max(Pool.HTTP2_BUFFERS);
    }

    synchronized void track(int streamId) {
        streams.putIfAbsent(streamId, new Stream());
    }

    synchronized void received(int streamId, int bytes) {
        Stream stream = streams.get(streamId);
        if (stream != null) add(stream, bytes);
    }

    /** The first window of a stream may have arrived before {@link #track}, so more can be read than was received. */
    synchronized void read(int streamId, int bytes) {
        Stream stream = streams.get(streamId);
        if (stream != null) add(stream, -Math.min(bytes, stream.unreadBytes));
    }

    synchronized void expect(int streamId, boolean expectsData) {
        Stream stream = streams.get(streamId);
        if (stream == null || stream.expectsData == expectsData) return;
        stream.expectsData = expectsData;
        expecting += expectsData ? 1 : -1;
        if (expectsData) changed();
    }

    synchronized void forget(int streamId) {
        expect(streamId, false);
        Stream stream = streams.remove(streamId);
        if (stream != null) add(stream, -stream.unreadBytes);
    }

    /**
     * Whether the socket must not be read now. Never while a stream has memory reserved for a message that is still arriving: it
     * could not release that memory.
     *
     * @param onChange runs once when it is worth asking again; must not block
     */
    boolean mustPause(Runnable onChange) {
        if (countedBytes == 0) return false;
        synchronized (this) {
            if (countedBytes == 0 || expecting > 0 || memory.held(Pool.HTTP2_BUFFERS) <= poolBytesMax / PAUSE_DIVISOR)
                return false;
            this.onChange = onChange;
            return true;
        }
    }

    /** Pausing has not been enough, and this connection holds a part of the excess. */
    boolean isOverdrawn() {
        return countedBytes > 0 && memory.held(Pool.HTTP2_BUFFERS) > poolBytesMax;
    }

    /** More than a stream that keeps up ever has buffered. */
    boolean holdsMuch() {
        return countedBytes >= MUCH_BYTES;
    }

    void close() {
        account.close();
    }

    private void add(Stream stream, long bytes) {
        stream.unreadBytes += bytes;
        unreadBytes += bytes;
        long counted = unreadBytes / STEP_BYTES * STEP_BYTES;
        if (counted == countedBytes) return;
        countedBytes = counted;
        account.set(counted);
        if (bytes < 0) changed();
    }

    private void changed() {
        Runnable action = onChange;
        onChange = () -> {};
        action.run();
    }
}
