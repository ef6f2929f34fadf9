package akkord.protocol.services.mirror.source;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.jspecify.annotations.Nullable;

/**
 * Counts a source's responses in the node's budget, from their size prefix until they are handled. A connection whose response does not
 * fit is not read until it does, so the heap does not grow with the number of mirrors and brokers. Only the selector's thread uses it.
 */
final class ResponseMemory implements ChannelBuilder {

    /** Smaller responses never wait. */
    private static final int UNCOUNTED_BYTES_MAX = 64 << 10;

    private final ChannelBuilder channels;
    private final SourceLimits limits;
    private final Runnable wakeUp;
    private final Map<String, Connection> connections = new HashMap<>();
    private final Set<String> oversized = new HashSet<>();
    private final AtomicBoolean hasNewGrant = new AtomicBoolean();

    /** @param wakeUp ends the selector's wait; called on any thread */
    ResponseMemory(ChannelBuilder channels, SourceLimits limits, Runnable wakeUp) {
        this.channels = channels;
        this.limits = limits;
        this.wakeUp = wakeUp;
    }

    /** The selector allocates nothing from its own pool. It asks once in each poll whether to try the waiting connections again. */
    MemoryPool ofSelector() {
        return new Connection("") {
            @Override
            public boolean isOutOfMemory() {
                return !hasNewGrant.getAndSet(false);
            }
        };
    }

    /** Whether the last poll has closed the connection because its response was above the limit. */
    boolean wasOversized(String id) {
        return oversized.contains(id);
    }

    /** Releases the responses of the last poll, and the memory of the connections that are closed. */
    void endPoll(Selector selector) {
        oversized.clear();
        for (NetworkReceive receive : selector.completedReceives()) {
            Connection connection = connections.get(receive.source());
            if (connection != null) connection.release(receive.payload());
        }
        connections.values().removeIf(connection -> {
            boolean isClosed =
                    selector.channel(connection.id) == null && selector.closingChannel(connection.id) == null;
            if (isClosed) connection.account.close();
            return isClosed;
        });
    }

    @Override
    public KafkaChannel buildChannel(
            String id, SelectionKey key, int bytesMax, MemoryPool ofSelector, ChannelMetadataRegistry registry) {
        Connection connection = new Connection(id);
        Connection former = connections.put(id, connection);
        if (former != null) former.account.close();
        return channels.buildChannel(id, key, bytesMax, connection, registry);
    }

    @Override
    public void configure(Map<String, ?> configs) {
        channels.configure(configs);
    }

    @Override
    public void close() {
        connections.values().forEach(connection -> connection.account.close());
        channels.close();
    }

    /** A connection receives at most one response in a poll. */
    private class Connection implements MemoryPool {
        final String id;
        final MemoryAccount account = limits.memory().open(Pool.MIRRORED);
        private @Nullable CompletableFuture<Long> reserved;

        Connection(String id) {
            this.id = id;
        }

        @Override
        public @Nullable ByteBuffer tryAllocate(int bytes) {
            if (bytes > limits.responseBytesMax()) {
                oversized.add(id);
                throw new InvalidReceiveException("a response of " + bytes + " bytes");
            }
            if (bytes <= UNCOUNTED_BYTES_MAX) return ByteBuffer.allocate(bytes);
            if (reserved == null) {
                reserved = account.reserve(bytes);
                reserved.thenRun(() -> {
                    hasNewGrant.set(true);
                    wakeUp.run();
                });
            }
            if (!reserved.isDone()) return null;
            reserved = null;
            account.set(bytes);
            return ByteBuffer.allocate(bytes);
        }

        @Override
        public void release(ByteBuffer response) {
            account.set(0);
        }

        @Override
        public long size() {
            return Long.MAX_VALUE;
        }

        @Override
        public long availableMemory() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isOutOfMemory() {
            return false;
        }
    }
}
