package akkord.protocol.services.queue.temporary;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;

/** Counts a node's temporary queues in its memory budget. A few large queues cannot shut out the small ones, such as reply queues. */
final class HostMemory {

    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final long smallQueueBytesMax;
    private long bytes;

    HostMemory(MemoryBudget budget, long smallQueueBytesMax) {
        this.budget = budget;
        this.account = budget.open(Pool.TEMPORARY_QUEUES);
        this.smallQueueBytesMax = smallQueueBytesMax;
    }

    /** @throws RefusedException as retriable, if a queue that holds {@code queueBytes} may not take {@code more} now */
    void check(long queueBytes, long more) {
        long poolBytes = budget.limits().max(Pool.TEMPORARY_QUEUES);
        boolean isSmall = queueBytes + more <= smallQueueBytesMax;
        if (bytes + more > (isSmall ? poolBytes : poolBytes / 4 * 3))
            throw new RefusedException(
                    Condition.QUEUE_MEMORY_USED_UP,
                    "the memory for temporary queues is used up on the queue's node (akkord.memory); try again");
        if (!isSmall && more > budget.available(Pool.TEMPORARY_QUEUES))
            throw new RefusedException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "the memory for clients is used up on the queue's node (akkord.memory); try again");
    }

    /** @param change negative to release */
    void add(long change) {
        bytes += change;
        account.add(change);
    }
}
