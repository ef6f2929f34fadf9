package akkord.protocol.door.mqtt.connection;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import org.jspecify.annotations.Nullable;

/** Counts a connection's unwritten messages and subscriptions in the node's budget, in steps, so that few messages take its lock. */
final class ConnectionMemory {

    /** So much is part of the fixed cost of a connection. */
    private static final long UNCOUNTED_BYTES = 1536;

    private static final long STEP_BYTES = 4 << 10;

    private final MemoryBudget budget;
    private @Nullable MemoryAccount account;
    private @Nullable MemoryAccount largeMessages;
    private long largeMessageBytes;
    private long countedBytes;
    private boolean isShort;

    ConnectionMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** False if the budget is so far overdrawn that the connection must end. */
    boolean set(long bytes) {
        long needed = Math.max(0, bytes - UNCOUNTED_BYTES + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
        long more = needed - countedBytes;
        if (more == 0) return true;
        if (account == null) account = budget.open(Pool.IN_FLIGHT);
        isShort = more > 0 && !account.tryReserve(more);
        if (isShort && !account.addUnlessOverdrawn(more)) return false;
        if (more < 0) account.release(-more);
        countedBytes = needed;
        return true;
    }

    /** Whether the last growth did not fit, so that the client should wait for its acknowledgements. */
    boolean isShort() {
        return isShort;
    }

    /** A large message keeps the memory in which it was received until it is written, so that further ones wait in their sockets. */
    void addLargeMessage(long bytes) {
        if (largeMessages == null) largeMessages = budget.open(Pool.RECEIVING);
        largeMessages.add(bytes);
        largeMessageBytes += bytes;
    }

    void keepLargeMessages(long unwrittenBytes) {
        if (largeMessages == null || largeMessageBytes <= unwrittenBytes) return;
        largeMessageBytes = unwrittenBytes;
        largeMessages.set(unwrittenBytes);
    }

    void close() {
        if (largeMessages != null) largeMessages.close();
        if (account != null) account.close();
    }
}
