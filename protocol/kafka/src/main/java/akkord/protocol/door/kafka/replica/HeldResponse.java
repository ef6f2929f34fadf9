package akkord.protocol.door.kafka.replica;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import io.netty.buffer.ByteBuf;
import io.netty.util.AbstractReferenceCounted;
import io.netty.util.ReferenceCounted;

/** A leader's fetch response, counted in the memory budget until the last follower has written its records. */
final class HeldResponse extends AbstractReferenceCounted {

    private static final int UNCOUNTED_BYTES_MAX = 64 << 10;

    private final ByteBuf frame;
    private final MemoryAccount account;

    private HeldResponse(ByteBuf frame, MemoryBudget memory) {
        this.frame = frame;
        account = memory.open(Pool.REPLICATION);
        account.add(frame.capacity());
    }

    /** A new reference to the frame, which the caller releases. */
    static ReferenceCounted retain(ByteBuf frame, MemoryBudget memory) {
        return frame.capacity() <= UNCOUNTED_BYTES_MAX ? frame.retain() : new HeldResponse(frame.retain(), memory);
    }

    /**
     * The next fetch's byte limit: half of the pool that slow followers do not hold. Clients do not reduce it, and a
     * leader always sends one batch.
     */
    static int bytesToAsk(MemoryBudget memory, int bytesMax) {
        long left = memory.limits().max(Pool.REPLICATION) - memory.held(Pool.REPLICATION);
        return (int) Math.max(1, Math.min(bytesMax, left / 2));
    }

    @Override
    protected void deallocate() {
        frame.release();
        account.close();
    }

    @Override
    public ReferenceCounted touch(Object hint) {
        return this;
    }
}
