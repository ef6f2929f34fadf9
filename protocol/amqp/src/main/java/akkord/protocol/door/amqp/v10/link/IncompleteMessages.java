package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;

/**
 * Counts the messages of a connection whose last frame has not arrived. The protocol does not announce their size. Small ones count as they
 * grow. For a large one the connection waits for a {@link #reservation} of the greatest size, so that it can always be completed.
 */
public final class IncompleteMessages {

    private static final long SMALL_BYTES_MAX = 1 << 20;

    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final long messageBytesMax;
    private long bytes;
    private long countedBytes;
    private long reservation;

    IncompleteMessages(MemoryBudget budget, long messageBytesMax, Runnable onEvicted) {
        this.budget = budget;
        this.messageBytesMax = messageBytesMax;
        account = budget.open(Pool.DOOR_CONNECTIONS, onEvicted);
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the bytes that the connection must reserve before it reads on. */
    public long reservation() {
        return reservation;
    }

    /** @throws RuntimeException a retriable refusal, if the budget is far overdrawn */
    void addOrRefuse(long more) {
        bytes += more;
        if (bytes > countedBytes + reservation) {
            if (!account.addUnlessOverdrawn(more)) throw MemoryAccount.refusal();
            countedBytes += more;
        }
        account.clientTransferred(more);
        // The factor leaves most of the pool to the connections themselves.
        if (bytes > SMALL_BYTES_MAX
                || 4 * budget.held(Pool.DOOR_CONNECTIONS) > budget.limits().max(Pool.DOOR_CONNECTIONS))
            reservation = messageBytesMax;
    }

    /** A client can only stall while the node reads its socket. With a reservation, the connection watches for that itself. */
    public void setPausedByNode(boolean isPaused) {
        if (bytes == 0 || reservation > 0) return;
        if (isPaused) account.clientTransferred(0);
        else account.awaitClient();
    }

    void release(long fewer) {
        bytes -= fewer;
        countedBytes = Math.min(countedBytes, bytes);
        account.set(countedBytes);
        if (bytes > 0) return;
        reservation = 0;
        account.clientTransferred(fewer);
    }

    void close() {
        account.close();
    }
}
