package akkord.protocol.memory.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory of each holder, and decides which requests are admitted.
 * <ul>
 * <li>A request is admitted if it fits both its pool and the area. Large requests leave the last eighth of both to
 *     small ones.
 * <li>A pool within its {@linkplain MemoryLimits#guaranteed guaranteed share} always admits one more request, so no
 *     pool starves another, and a request larger than the budget runs alone.
 * <li>Waiters of a pool are served in order, small and large ones separately. A holder that already has half of what
 *     the others leave is passed over.
 * <li>Memory that already exists, such as a response, is {@linkplain #add added} without waiting, and delays later
 *     admissions.
 * <li>While requests wait or are refused, holders whose clients have stalled are evicted, the largest first. A droppable holder
 *     loses only data that can be read again, and so counts as stalled much sooner.
 * </ul>
 *
 * @param <T> identifies a holder to the caller
 */
public final class MemoryLedger<T> {

    /** Requests up to this size may use the last eighth. */
    public static final long SMALL_BYTES_MAX = 256 << 10;

    /** Evicting a smaller holder is not worth a client's connection, unless it is in the pool that is short. */
    private static final long EVICTED_BYTES_MIN = 64 << 10;

    /** A droppable holder is stalled when its client is so far behind. A client that reads has taken a good part of a message by then. */
    private static final long DROPPED_AFTER_NANOS = 250_000_000;

    private static final long SMALL_SESSION_BYTES_MAX = 64 << 10;

    private static final Pool[] POOLS = Pool.values();

    private final MemoryLimits limits;
    private final long[] heldInArea = new long[Area.values().length];
    private final List<PoolState> pools =
            Arrays.stream(POOLS).map(pool -> new PoolState()).toList();
    private final Set<Holder<T>> awaitingClients = new LinkedHashSet<>();
    private int waiters;
    private long heapLeftBytes = Long.MAX_VALUE;

    /** One connection's, request's or stream's memory in one pool. */
    public static final class Holder<T> {
        private final T owner;
        private final Pool pool;
        private final boolean isDroppable;
        private long bytes;
        private boolean isWaiting;
        private long wantedBytes;
        private boolean isClosed;
        private boolean awaitsClient;
        /** How far the client was behind the minimum rate at {@link #sinceNanos}. */
        private long lagNanos;

        private long sinceNanos;

        /** The client's address, if this is an admitted connection. */
        private @Nullable String address;

        private long surplusBytes;

        public Holder(T owner, Pool pool) {
            this(owner, pool, false);
        }

        /** @param isDroppable whether an eviction only drops data that can be read again, and leaves the client connected */
        public Holder(T owner, Pool pool, boolean isDroppable) {
            this.isDroppable = isDroppable;
            this.owner = owner;
            this.pool = pool;
        }

        public long bytes() {
            return bytes;
        }

        public boolean isClosed() {
            return isClosed;
        }
    }

    /** A pool's state for metrics. The last two count from the start. */
    public record Usage(Pool pool, long heldBytes, int waiting, long refusals, long evictions) {}

    private final class PoolState {
        final Set<Holder<T>> small = new LinkedHashSet<>();
        final Set<Holder<T>> large = new LinkedHashSet<>();
        final Map<String, Integer> connections = new HashMap<>();
        long held;
        /** Of the connections that were admitted although the pool was full. */
        long surplusBytes;
        /** The largest request that was refused since the last look for stalled clients. */
        long refusedBytes;

        long refusals;
        long evictions;

        Set<Holder<T>> queue(long bytes) {
            return bytes <= SMALL_BYTES_MAX ? small : large;
        }
    }

    public MemoryLedger(MemoryLimits limits) {
        this.limits = limits;
    }

    /**
     * The size at which a request is counted. One that is larger than the pool admits fills the pool and runs alone.
     */
    public long clamp(Pool pool, long bytes) {
        return Math.min(bytes, forLarge(limits.max(pool)));
    }

    /** Takes the bytes if they fit now. For clients that are refused instead of waiting. */
    public boolean tryTake(Holder<T> holder, long bytes) {
        if (holder.isClosed) return false;
        PoolState pool = state(holder.pool);
        if (pool.held - holder.bytes > limits.guaranteed(holder.pool)
                && !fits(holder.pool, bytes, holder.bytes + bytes)
                && !fitsAsSmallSession(holder, bytes)) return refuse(pool, bytes);
        change(holder, bytes);
        return true;
    }

    /**
     * Takes the bytes of a new connection. In a full pool, addresses with few connections together get a sixteenth more, so a host that
     * leaks connections shuts out no other.
     */
    public boolean tryConnect(Holder<T> holder, String address, long bytes) {
        if (holder.isClosed) return false;
        PoolState pool = state(holder.pool);
        if (pool.held > limits.guaranteed(holder.pool) && !fits(holder.pool, bytes, bytes)) {
            long surplusMax = limits.max(holder.pool) / 16;
            boolean hasFew = pool.connections.getOrDefault(address, 0) * bytes < surplusMax / 2;
            if (!hasFew || pool.surplusBytes + bytes > surplusMax) return refuse(pool, bytes);
            holder.surplusBytes = bytes;
            pool.surplusBytes += bytes;
        }
        holder.address = address;
        pool.connections.merge(address, 1, Integer::sum);
        change(holder, bytes);
        return true;
    }

    /**
     * Queues the holder for the bytes. A holder waits for one request at a time.
     *
     * @return the holders that now have what they waited for, which may include this one
     */
    public List<T> request(Holder<T> holder, long bytes) {
        if (holder.isWaiting || holder.isClosed) throw new IllegalStateException("the holder is waiting or closed");
        Set<Holder<T>> queue = state(holder.pool).queue(bytes);
        holder.wantedBytes = bytes;
        if (queue.isEmpty() && isWithinFairShare(holder) && isAdmitted(holder)) {
            change(holder, bytes);
            return List.of(holder.owner);
        }
        holder.isWaiting = true;
        waiters++;
        queue.add(holder);
        return grant();
    }

    /** Counts memory that already exists, unless the pool is a quarter beyond its maximum: then the caller must drop it. */
    public boolean addUnlessOverdrawn(Holder<T> holder, long bytes) {
        if (holder.isClosed) return false;
        PoolState pool = state(holder.pool);
        if (pool.held > limits.guaranteed(holder.pool) && pool.held + bytes > limits.max(holder.pool) / 4 * 5)
            return refuse(pool, bytes);
        change(holder, bytes);
        return true;
    }

    /**
     * Counts memory that already exists, or releases memory if {@code bytes} is negative. Ignored after {@link #close}.
     *
     * @return the holders that now have what they waited for
     */
    public List<T> add(Holder<T> holder, long bytes) {
        if (holder.isClosed) return List.of();
        if (holder.bytes + bytes < 0)
            throw new IllegalStateException(holder.pool + ": releasing " + -bytes + " of " + holder.bytes + " bytes");
        change(holder, bytes);
        return bytes < 0 ? grant() : List.of();
    }

    /** Releases everything and leaves the queue. Returns the holders that now have what they waited for. */
    public List<T> close(Holder<T> holder) {
        if (holder.isClosed) return List.of();
        holder.isClosed = true;
        if (holder.address != null) {
            state(holder.pool)
                    .connections
                    .computeIfPresent(holder.address, (same, count) -> count == 1 ? null : count - 1);
            state(holder.pool).surplusBytes -= holder.surplusBytes;
        }
        if (holder.awaitsClient) awaitingClients.remove(holder);
        if (holder.isWaiting) {
            state(holder.pool).queue(holder.wantedBytes).remove(holder);
            holder.isWaiting = false;
            waiters--;
        }
        change(holder, -holder.bytes);
        return grant();
    }

    /** From now on the holder's memory is released only if its client sends or reads. */
    public void awaitClient(Holder<T> holder, long nowNanos) {
        if (holder.isClosed || holder.awaitsClient) return;
        if (holder.lagNanos > 0) holder.lagNanos = Math.max(0, holder.lagNanos - (nowNanos - holder.sinceNanos));
        holder.sinceNanos = nowNanos;
        holder.awaitsClient = true;
        awaitingClients.add(holder);
    }

    /** The client has sent or read these bytes, which ends {@link #awaitClient}. A trickle does not make up for the wait. */
    public void clientTransferred(Holder<T> holder, long bytes, long nowNanos) {
        if (holder.isClosed || !holder.awaitsClient) return;
        long earnedNanos = (long) (bytes * 1e9 / limits.clientBytesPerSecondMin());
        holder.lagNanos = Math.max(0, lagNanos(holder, nowNanos) - earnedNanos);
        holder.sinceNanos = nowNanos;
        holder.awaitsClient = false;
        awaitingClients.remove(holder);
    }

    /** The stalled holders whose clients must be disconnected to make room. The caller closes them. */
    public List<T> evictions(long nowNanos) {
        Set<Holder<T>> victims = new LinkedHashSet<>();
        for (Pool pool : POOLS) {
            long shortBytes = shortage(pool);
            state(pool).refusedBytes = 0;
            if (shortBytes >= 0) chooseVictims(pool, shortBytes, nowNanos, victims);
        }
        victims.forEach(victim -> state(victim.pool).evictions++);
        return victims.stream().map(victim -> victim.owner).toList();
    }

    /** The largest request that the pool waits for or has refused; -1 if there is none. */
    private long shortage(Pool pool) {
        PoolState state = state(pool);
        long bytes = state.refusedBytes > 0 ? state.refusedBytes : -1;
        for (Holder<T> waiter : state.small) bytes = Math.max(bytes, waiter.wantedBytes);
        for (Holder<T> waiter : state.large) bytes = Math.max(bytes, waiter.wantedBytes);
        return bytes;
    }

    private void chooseVictims(Pool pool, long shortBytes, long nowNanos, Set<Holder<T>> victims) {
        long capacity = capacity(pool.area());
        boolean isAreaFull = held(pool.area()) + shortBytes > forLarge(capacity);
        List<Holder<T>> stalled = awaitingClients.stream()
                .filter(holder -> lagNanos(holder, nowNanos) >= stalledAfterNanos(holder))
                .filter(holder -> holder.pool == pool
                        ? holder.bytes > 0
                        : isAreaFull && holder.pool.area() == pool.area() && holder.bytes >= EVICTED_BYTES_MIN)
                .sorted(Comparator.<Holder<T>>comparingLong(holder -> holder.bytes)
                        .reversed())
                .toList();
        long toFree = Math.max(shortBytes, capacity / 4);
        for (Holder<T> holder : stalled) {
            if (toFree <= 0) return;
            victims.add(holder);
            toFree -= holder.bytes;
        }
    }

    private long stalledAfterNanos(Holder<T> holder) {
        return holder.isDroppable
                ? Math.min(DROPPED_AFTER_NANOS, limits.stalledAfterNanos())
                : limits.stalledAfterNanos();
    }

    /** How much a large request could get now without the guaranteed share. */
    public long available(Pool pool) {
        return Math.max(
                0,
                Math.min(
                        forLarge(limits.max(pool)) - state(pool).held,
                        forLarge(capacity(pool.area())) - held(pool.area())));
    }

    public boolean hasWaiters(Pool pool) {
        return !state(pool).small.isEmpty() || !state(pool).large.isEmpty();
    }

    /**
     * Lowers the capacity of the heap to what the node's state leaves, or raises it again.
     *
     * @return the holders that now have what they waited for
     */
    public List<T> limitHeap(long leftBytes) {
        heapLeftBytes = leftBytes;
        return grant();
    }

    /** Clients keep a fifth of their budget, however large the state is. */
    private long capacity(Area area) {
        long whole = limits.capacity(area);
        return area == Area.HEAP ? Math.max(whole / 5, Math.min(whole, heapLeftBytes)) : whole;
    }

    public long held(Area area) {
        return heldInArea[area.ordinal()];
    }

    public long held(Pool pool) {
        return state(pool).held;
    }

    public List<Usage> usage() {
        return Arrays.stream(POOLS)
                .map(pool -> {
                    PoolState state = state(pool);
                    return new Usage(
                            pool, state.held, state.small.size() + state.large.size(), state.refusals, state.evictions);
                })
                .toList();
    }

    private List<T> grant() {
        if (waiters == 0) return List.of();
        List<T> granted = new ArrayList<>();
        // Later pools first: their waiters release what they hold in earlier ones.
        for (int i = POOLS.length - 1; i >= 0; i--) {
            grant(pools.get(i).large, granted);
            grant(pools.get(i).small, granted);
        }
        return granted;
    }

    private void grant(Set<Holder<T>> queue, List<T> granted) {
        if (queue.isEmpty()) return;
        for (Iterator<Holder<T>> line = queue.iterator(); line.hasNext(); ) {
            Holder<T> waiter = line.next();
            if (!isWithinFairShare(waiter)) continue;
            if (!isAdmitted(waiter)) return;
            line.remove();
            waiter.isWaiting = false;
            waiters--;
            change(waiter, waiter.wantedBytes);
            granted.add(waiter.owner);
        }
    }

    private boolean isWithinFairShare(Holder<T> waiter) {
        long leftByOthers = limits.max(waiter.pool) - (state(waiter.pool).held - waiter.bytes);
        return waiter.bytes == 0 || waiter.bytes + waiter.wantedBytes <= leftByOthers / 2;
    }

    private boolean isAdmitted(Holder<T> waiter) {
        return state(waiter.pool).held <= limits.guaranteed(waiter.pool)
                || fits(waiter.pool, waiter.wantedBytes, waiter.wantedBytes);
    }

    /** @param requestBytes the whole request, of which {@code bytes} may be a part */
    private boolean fits(Pool pool, long bytes, long requestBytes) {
        if (requestBytes > SMALL_BYTES_MAX) return bytes <= available(pool);
        return state(pool).held + bytes <= limits.max(pool) && held(pool.area()) + bytes <= capacity(pool.area());
    }

    /** A connection that was admitted to a full pool needs a few channels or subscriptions to be of use. */
    private boolean fitsAsSmallSession(Holder<T> holder, long bytes) {
        if (holder.pool != Pool.DOOR_CONNECTIONS || holder.bytes + bytes > SMALL_SESSION_BYTES_MAX) return false;
        long surplus = limits.max(holder.pool) / 8;
        return held(holder.pool) + bytes <= limits.max(holder.pool) + surplus
                && held(Area.HEAP) + bytes <= capacity(Area.HEAP) + surplus;
    }

    private boolean refuse(PoolState pool, long bytes) {
        pool.refusedBytes = Math.max(pool.refusedBytes, bytes);
        pool.refusals++;
        return false;
    }

    private void change(Holder<T> holder, long bytes) {
        holder.bytes += bytes;
        state(holder.pool).held += bytes;
        heldInArea[holder.pool.area().ordinal()] += bytes;
    }

    private PoolState state(Pool pool) {
        return pools.get(pool.ordinal());
    }

    private static long lagNanos(Holder<?> holder, long nowNanos) {
        return holder.lagNanos + (nowNanos - holder.sinceNanos);
    }

    private static long forLarge(long bytes) {
        return bytes - bytes / 8;
    }
}
