package akkord.protocol.memory;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.memory.core.MemoryLedger;
import akkord.protocol.memory.core.Pool;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one connection, request or stream holds in one pool. Reserve before reading or decoding, with {@link #reserve} or
 * {@link #tryReserve}; count what then exists with {@link #add} or {@link #set}, which never wait. After {@link #close} nothing is
 * counted, so callbacks may come late. Any thread.
 */
public final class MemoryAccount implements AutoCloseable {

    /** For a client that is refused or disconnected. */
    public static final String EXHAUSTED = "this node's memory for clients is used up (akkord.memory); try again";

    private final MemoryBudget budget;
    private final MemoryLedger<MemoryAccount> ledger;
    private final MemoryLedger.Holder<MemoryAccount> holder;
    private final Pool pool;
    private final Runnable onEvicted;
    /** Guarded by the ledger. */
    private @Nullable Waiter waiter;

    record Waiter(long bytes, CompletableFuture<Long> granted) {}

    MemoryAccount(MemoryBudget budget, Pool pool, boolean isDroppable, Runnable onEvicted) {
        this.budget = budget;
        this.ledger = budget.ledger;
        this.holder = new MemoryLedger.Holder<>(this, pool, isDroppable);
        this.pool = pool;
        this.onEvicted = onEvicted;
    }

    /** A refusal that every door reports as retriable. */
    public static RefusedException refusal() {
        return new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, EXHAUSTED);
    }

    /**
     * Waits for the bytes. One call at a time.
     *
     * @return the bytes that were counted, which are fewer if the request exceeds the pool; fails with {@link #refusal} if the
     *     account is closed first
     */
    public CompletableFuture<Long> reserve(long bytes) {
        Waiter own = new Waiter(ledger.clamp(pool, bytes), new CompletableFuture<>());
        List<Waiter> granted;
        synchronized (ledger) {
            if (holder.isClosed()) return CompletableFuture.failedFuture(refusal());
            List<MemoryAccount> admitted = ledger.request(holder, own.bytes());
            waiter = own;
            granted = waiters(admitted);
        }
        for (Waiter next : granted) {
            if (next.equals(own)) own.granted().complete(own.bytes());
            else budget.resume(next);
        }
        return own.granted();
    }

    /** False if the bytes do not fit now. */
    public boolean tryReserve(long bytes) {
        synchronized (ledger) {
            return ledger.tryTake(holder, bytes);
        }
    }

    /** Counts memory whose size was not known in advance. False if the budget is far overdrawn: the caller must drop it. */
    public boolean addUnlessOverdrawn(long bytes) {
        synchronized (ledger) {
            return ledger.addUnlessOverdrawn(holder, bytes);
        }
    }

    /** As {@link #tryReserve}, for a new connection; see {@link MemoryLedger#tryConnect}. */
    public boolean tryConnect(InetAddress address, long bytes) {
        // The connections of one address share its text.
        String host = address.getHostAddress().intern();
        synchronized (ledger) {
            return ledger.tryConnect(holder, host, bytes);
        }
    }

    public boolean isClosed() {
        synchronized (ledger) {
            return holder.isClosed();
        }
    }

    public void add(long bytes) {
        if (bytes == 0) return;
        List<Waiter> granted;
        synchronized (ledger) {
            granted = waiters(ledger.add(holder, bytes));
        }
        granted.forEach(budget::resume);
    }

    public void release(long bytes) {
        add(-bytes);
    }

    /** Counts exactly so many bytes from now on. */
    public void set(long bytes) {
        List<Waiter> granted;
        synchronized (ledger) {
            granted = waiters(ledger.add(holder, bytes - holder.bytes()));
        }
        granted.forEach(budget::resume);
    }

    /** The memory is now held until the client sends or reads. If it stalls while others wait, the account is evicted. */
    public void awaitClient() {
        long now = budget.nanoTime.getAsLong();
        synchronized (ledger) {
            ledger.awaitClient(holder, now);
        }
    }

    /** Ends {@link #awaitClient}. */
    public void clientTransferred(long bytes) {
        long now = budget.nanoTime.getAsLong();
        synchronized (ledger) {
            ledger.clientTransferred(holder, bytes, now);
        }
    }

    /** Releases everything, and fails a pending {@link #reserve}. */
    @Override
    public void close() {
        List<Waiter> granted;
        Waiter cancelled;
        synchronized (ledger) {
            cancelled = waiter;
            waiter = null;
            granted = waiters(ledger.close(holder));
        }
        granted.forEach(budget::resume);
        if (cancelled != null) budget.executor.execute(() -> cancelled.granted().completeExceptionally(refusal()));
    }

    boolean isWithinShare(long bytes) {
        return budget.isWithinShare(pool, bytes);
    }

    void evict() {
        try {
            onEvicted.run();
        } finally {
            close();
        }
    }

    static List<Waiter> waiters(List<MemoryAccount> granted) {
        if (granted.isEmpty()) return List.of();
        List<Waiter> waiters = new ArrayList<>(granted.size());
        for (MemoryAccount account : granted) waiters.add(account.takeWaiter());
        return waiters;
    }

    private Waiter takeWaiter() {
        Waiter taken = Objects.requireNonNull(waiter);
        waiter = null;
        return taken;
    }
}
