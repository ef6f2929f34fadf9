package akkord.protocol.net;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Counts connections, all and by address, and says when there are too many. Any thread. */
public final class ConnectionLimits {

    /** The most connections above the limits that may stay open at a time until their peer is identified. */
    private static final int BEYOND_MAX = 1000;

    private final Supplier<ConnectionCounts> allowed;
    private final Map<InetAddress, Integer> open = new HashMap<>();
    private int total;
    private int beyond;

    /** @param allowed supplies the current limits; lowering them closes no open connection */
    public ConnectionLimits(Supplier<ConnectionCounts> allowed) {
        this.allowed = allowed;
    }

    /** Whether the connection may stay; if so, {@link #leave} must follow. */
    public synchronized boolean enter(InetAddress address) {
        ConnectionCounts counts = allowed.get();
        int here = open.getOrDefault(address, 0);
        int limit = counts.overrides().getOrDefault(address.getHostAddress(), counts.perAddressMax());
        if (total >= counts.max() || here >= limit) return false;
        open.put(address, here + 1);
        total++;
        return true;
    }

    public synchronized void leave(InetAddress address) {
        open.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
        total--;
    }

    /**
     * Whether a connection that {@link #enter} refused may stay open until its peer is identified; if so, {@link
     * #leaveBeyond} must follow.
     */
    public synchronized boolean enterBeyond() {
        if (beyond >= BEYOND_MAX) return false;
        beyond++;
        return true;
    }

    public synchronized void leaveBeyond() {
        beyond--;
    }

    public synchronized int total() {
        return total;
    }
}
