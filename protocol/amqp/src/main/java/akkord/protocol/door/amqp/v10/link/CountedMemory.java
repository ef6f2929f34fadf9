package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.memory.MemoryAccount;

/** Counts a connection's bytes in one pool of the memory budget. It counts in steps, so a message seldom takes the budget's lock. */
public final class CountedMemory {

    private static final long STEP_BYTES = 8 << 10;

    private final MemoryAccount account;
    private long heldBytes;
    private long countedBytes;

    public CountedMemory(MemoryAccount account) {
        this.account = account;
    }

    public long bytes() {
        return heldBytes;
    }

    /** @throws RuntimeException a retriable refusal, if the budget has no room */
    public void reserve(long bytes) {
        long more = steps(heldBytes + bytes) - countedBytes;
        if (more > 0 && !account.tryReserve(more)) throw MemoryAccount.refusal();
        heldBytes += bytes;
        countedBytes += more;
    }

    /**
     * Counts memory that exists already.
     *
     * @throws RuntimeException a retriable refusal, if the budget is far overdrawn
     */
    public void add(long bytes) {
        long more = steps(heldBytes + bytes) - countedBytes;
        if (more > 0 && !account.addUnlessOverdrawn(more)) throw MemoryAccount.refusal();
        heldBytes += bytes;
        countedBytes += more;
    }

    public void release(long bytes) {
        heldBytes -= bytes;
        account.release(countedBytes - steps(heldBytes));
        countedBytes = steps(heldBytes);
    }

    public MemoryAccount account() {
        return account;
    }

    private static long steps(long bytes) {
        return bytes / STEP_BYTES * STEP_BYTES;
    }
}
