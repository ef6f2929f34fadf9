package akkord.protocol.services.queue.temporary;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.queue.temporary.core.MemoryQueue;

/**
 * Counts a node's temporary queues in its memory budget, and decides which messages go to the disk. Messages may take half of the
 * memory, and those of small queues three quarters, so that backlogs slow no replies and shut out no new queue.
 */
final class HostMemory implements MemoryQueue.Storage {

    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final TemporarySettings settings;
    private final SpillFile disk;
    private long bytes;

    HostMemory(MemoryBudget budget, TemporarySettings settings, SpillFile disk) {
        this.budget = budget;
        this.account = budget.open(Pool.TEMPORARY_QUEUES);
        this.settings = settings;
        this.disk = disk;
    }

    /**
     * Checks that one more queue or consumer fits. A connection with many queues, or a queue with many consumers, leaves the last sixth
     * to the others.
     *
     * @param held the size of the connection's other queues, or of the queue's other consumers
     * @throws RefusedException as retriable, if there is no memory
     */
    void check(long held, long more) {
        if (bytes + more > (held > poolBytes() / 128 ? poolBytes() / 6 * 5 : poolBytes()))
            throw new RefusedException(
                    Condition.QUEUE_MEMORY_USED_UP,
                    "the memory for temporary queues is used up on the queue's node (akkord.memory); try again");
    }

    /** Whether the messages fit into memory or onto the disk. */
    boolean hasRoom(long queueBytes, long moreBytes) {
        return fitsInMemory(queueBytes, moreBytes) || disk.hasRoom(moreBytes);
    }

    @Override
    public boolean fitsInMemory(long queueBytes, long moreBytes) {
        if (queueBytes + moreBytes > settings.queueBytesMax()) return false;
        if (queueBytes + moreBytes <= settings.smallQueueBytesMax()) return bytes + moreBytes <= poolBytes() / 4 * 3;
        return bytes + moreBytes <= poolBytes() / 2 && moreBytes <= budget.available(Pool.TEMPORARY_QUEUES);
    }

    @Override
    public boolean canTrackMore() {
        return bytes < poolBytes() / 8 * 7;
    }

    @Override
    public SpillFile disk() {
        return disk;
    }

    /** @param change negative to release */
    void add(long change) {
        bytes += change;
        account.add(change);
    }

    private long poolBytes() {
        return budget.limits().max(Pool.TEMPORARY_QUEUES);
    }
}
