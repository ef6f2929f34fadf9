package akkord.protocol.door.amqp.v091.channel;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;

/** Decides whether a connection may start another publish, and counts its publishes in flight in the memory budget. Event loop only. */
public final class PublishWindow {

    /** The queues hold a message as its values and as part of a batch, beside the connection's own count. */
    private static final long COPIES = 3;

    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final long bytesMax;
    private long inFlightBytes;
    private long countedBytes;
    /** The part of the budget that may be used before the budget is asked again. */
    private long allowanceBytes;

    private boolean isBlocked;

    public PublishWindow(MemoryBudget budget, long bytesMax) {
        this.budget = budget;
        this.bytesMax = bytesMax;
        account = budget.open(Pool.IN_FLIGHT);
    }

    /** The queues refuse a message for which the budget has no room, so a publish waits here instead, with half of the room to spare. */
    boolean admits(long bytes) {
        if (isBlocked || inFlightBytes >= bytesMax) return false;
        if (allowanceBytes < COPIES * bytes) allowanceBytes = budget.available(Pool.IN_FLIGHT) / 2;
        if (allowanceBytes < COPIES * bytes && !canRunAlone()) return false;
        allowanceBytes -= COPIES * bytes;
        return true;
    }

    /** The budget always admits one more request to a pool that is within its guaranteed share. */
    private boolean canRunAlone() {
        return inFlightBytes == 0
                && budget.held(Pool.IN_FLIGHT) <= budget.limits().guaranteed(Pool.IN_FLIGHT) / 2;
    }

    void started(long bytes) {
        inFlightBytes += bytes;
    }

    void finished(long bytes) {
        inFlightBytes -= bytes;
    }

    /** Updates the budget, once after each burst of publishes and completions. */
    public void count() {
        allowanceBytes = 0;
        if (countedBytes == inFlightBytes) return;
        countedBytes = inFlightBytes;
        account.set(countedBytes);
    }

    public boolean isEmpty() {
        return inFlightBytes == 0;
    }

    public void setBlocked(boolean isBlocked) {
        this.isBlocked = isBlocked;
    }

    public void close() {
        account.close();
    }
}
