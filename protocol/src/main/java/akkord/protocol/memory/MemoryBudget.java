package akkord.protocol.memory;

import akka.actor.typed.Extension;
import akkord.protocol.memory.core.Area;
import akkord.protocol.memory.core.MemoryLedger;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** A node's {@link MemoryLedger} behind a lock. {@link NodeMemory} has the node's instance. Any thread. */
public final class MemoryBudget implements Extension {

    /** Guarded by its own monitor, which is never held while other code is called. */
    final MemoryLedger<MemoryAccount> ledger;

    final StateBudget state;
    final Executor executor;
    final LongSupplier nanoTime;
    /** Every client may hold so much, and asking for it takes no lock. */
    private static final long SHARE_BYTES_MIN = 32 << 10;

    private final MemoryLimits limits;

    /** @param executor continues the requests that have waited */
    public MemoryBudget(MemoryLimits limits, Executor executor, LongSupplier nanoTime) {
        this(limits, executor, nanoTime, StateBudget.unlimited());
    }

    MemoryBudget(MemoryLimits limits, Executor executor, LongSupplier nanoTime, StateBudget state) {
        this.state = state;
        this.limits = limits;
        this.ledger = new MemoryLedger<>(limits);
        this.executor = executor;
        this.nanoTime = nanoTime;
    }

    /** For a door that runs without a node. */
    public static MemoryBudget unlimited() {
        long plenty = Long.MAX_VALUE / 4;
        return new MemoryBudget(new MemoryLimits(plenty, plenty, plenty, 1), Runnable::run, System::nanoTime);
    }

    /** An account that is never evicted. It costs nothing while it holds nothing. */
    public MemoryAccount open(Pool pool) {
        return open(pool, () -> {});
    }

    /** @param onEvicted disconnects the stalled client and drops what the account counted; must not block */
    public MemoryAccount open(Pool pool, Runnable onEvicted) {
        return new MemoryAccount(this, pool, false, onEvicted);
    }

    /**
     * An account for stored data that waits for a client's socket. Others need not wait until that client counts as stalled.
     *
     * @param onEvicted drops the data, which is read again when the client reads; must not block
     */
    public MemoryAccount openDroppable(Pool pool, Runnable onEvicted) {
        return new MemoryAccount(this, pool, true, onEvicted);
    }

    public MemoryLimits limits() {
        return limits;
    }

    /** Bytes that a large request could get now. For readers that can ask for less. */
    public long available(Pool pool) {
        synchronized (ledger) {
            return ledger.available(pool);
        }
    }

    /** Whether anything is {@link #available}. It takes no lock, because doors ask for each message, and so may miss the latest change. */
    public boolean hasRoom(Pool pool) {
        return ledger.available(pool) > 0;
    }

    /** Whether requests wait for the pool, or a large one would. As {@link #hasRoom}, it takes no lock. */
    public boolean isShort(Pool pool) {
        return ledger.hasWaiters(pool) || !hasRoom(pool);
    }

    /** Whether the pool's area holds an eighth more than its capacity. */
    public boolean isOverdrawn(Pool pool) {
        synchronized (ledger) {
            return ledger.held(pool.area()) > limits.capacity(pool.area()) / 8 * 9;
        }
    }

    /** Whether half of the pool is {@link #available}, so that it can take bytes that were not reserved. */
    public boolean hasPlenty(Pool pool) {
        return available(pool) >= limits.max(pool) / 2;
    }

    /**
     * Whether a client that holds so much of a pool may get more of what it could also wait for, such as unacknowledged messages. It may
     * have half of what the others leave of three quarters of the pool, so the last quarter stays for new clients.
     */
    public boolean isWithinShare(Pool pool, long heldBytes) {
        return heldBytes <= SHARE_BYTES_MIN || heldBytes + held(pool) <= limits.max(pool) / 4 * 3;
    }

    public long held(Pool pool) {
        synchronized (ledger) {
            return ledger.held(pool);
        }
    }

    public List<MemoryLedger.Usage> usage() {
        synchronized (ledger) {
            return ledger.usage();
        }
    }

    /** Disconnects stalled clients if others wait for memory or were refused since the last call. */
    public void evictStalled() {
        List<MemoryAccount> victims;
        synchronized (ledger) {
            victims = ledger.evictions(nanoTime.getAsLong());
        }
        victims.forEach(MemoryAccount::evict);
    }

    /** Tells each of the two budgets what the other holds, because both cannot be full in one heap. */
    void shareHeapWithState() {
        long held;
        synchronized (ledger) {
            held = ledger.held(Area.HEAP);
        }
        long left = state.shareWithClients(held);
        List<MemoryAccount.Waiter> granted;
        synchronized (ledger) {
            granted = MemoryAccount.waiters(ledger.limitHeap(left));
        }
        granted.forEach(this::resume);
    }

    /** Not on the releasing thread, which may be an event loop or hold a lock. */
    void resume(MemoryAccount.Waiter next) {
        executor.execute(() -> next.granted().complete(next.bytes()));
    }
}
