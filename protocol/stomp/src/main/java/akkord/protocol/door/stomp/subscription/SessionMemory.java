package akkord.protocol.door.stomp.subscription;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;

/**
 * Counts a connection's subscriptions, unacknowledged messages and open transactions in the memory budget. The count moves in steps,
 * so that a message seldom takes the budget's lock. Event loop only.
 */
public final class SessionMemory {

    private static final long STEP_BYTES = 4 << 10;

    private final MemoryBudget budget;
    private final MemoryAccount account;
    private long heldBytes;
    private long countedBytes;

    public SessionMemory(MemoryBudget budget) {
        this.budget = budget;
        account = budget.open(Pool.DOOR_CONNECTIONS);
    }

    /** @throws RuntimeException a retriable refusal, if the budget has no room */
    public void reserve(long bytes) {
        if (!tryReserve(bytes)) throw MemoryAccount.refusal();
    }

    public boolean tryReserve(long bytes) {
        long more = steps(heldBytes + bytes) - countedBytes;
        if (more > 0 && !account.tryReserve(more)) return false;
        heldBytes += bytes;
        countedBytes += Math.max(0, more);
        return true;
    }

    /** Whether the connection may get another message that it must acknowledge. */
    boolean isWithinShare() {
        return budget.isWithinShare(Pool.DOOR_CONNECTIONS, heldBytes);
    }

    /** Counts memory that exists already. */
    public void add(long bytes) {
        heldBytes += bytes;
        if (steps(heldBytes) == countedBytes) return;
        countedBytes = steps(heldBytes);
        account.set(countedBytes);
    }

    public void release(long bytes) {
        add(-bytes);
    }

    public void close() {
        account.close();
    }

    private static long steps(long bytes) {
        return bytes / STEP_BYTES * STEP_BYTES;
    }
}
