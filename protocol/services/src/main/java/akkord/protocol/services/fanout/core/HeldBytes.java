package akkord.protocol.services.fanout.core;

import java.util.concurrent.atomic.AtomicLong;

/** The memory of all inboxes of a node, and its limits. Any thread. */
public final class HeldBytes {

    /** Once half of the node's limit is used, an inbox gets only this fraction of its own limit. */
    private static final int SCARCE_DIVISOR = 16;

    private final long nodeBytesMax;
    private final long inboxBytesMax;
    private final AtomicLong held = new AtomicLong();

    public HeldBytes(long nodeBytesMax, long inboxBytesMax) {
        this.nodeBytesMax = nodeBytesMax;
        this.inboxBytesMax = inboxBytesMax;
    }

    public long get() {
        return held.get();
    }

    void add(long bytes) {
        held.addAndGet(bytes);
    }

    boolean isExceeded() {
        return held.get() > nodeBytesMax;
    }

    long inboxBytesMax() {
        return held.get() > nodeBytesMax / 2 ? inboxBytesMax / SCARCE_DIVISOR : inboxBytesMax;
    }
}
