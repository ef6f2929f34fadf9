package akkord.protocol.net;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Chooses how much a door reads from a socket at a time. A connection that has to wait keeps its last read. While memory is short, a read
 * therefore takes no more than the fixed cost of a connection covers.
 */
final class ReadSizes extends AdaptiveRecvByteBufAllocator {

    /** Netty's default, which an allocator that the connections share does not get by itself. */
    private static final int READS_IN_A_ROW_MAX = 16;

    private final MemoryBudget budget;

    ReadSizes(MemoryBudget budget) {
        this.budget = budget;
        maxMessagesPerRead(READS_IN_A_ROW_MAX);
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's signature
    public Handle newHandle() {
        return new OfConnection((ExtendedHandle) super.newHandle(), budget);
    }

    private static final class OfConnection extends DelegatingHandle implements ExtendedHandle {
        private final MemoryBudget budget;

        OfConnection(ExtendedHandle adaptive, MemoryBudget budget) {
            super(adaptive);
            this.budget = budget;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator buffers) {
            long bytesMax = budget.isShort(Pool.RECEIVING) ? IncomingFrame.UNCOUNTED_BYTES_MAX : Integer.MAX_VALUE;
            return buffers.ioBuffer((int) Math.min(guess(), bytesMax));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier hasMore) {
            return ((ExtendedHandle) delegate()).continueReading(hasMore);
        }
    }
}
