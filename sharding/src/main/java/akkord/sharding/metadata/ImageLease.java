package akkord.sharding.metadata;

import java.time.Duration;

/** A node trusts its metadata for a limited time after other nodes have confirmed it. Any thread. */
public interface ImageLease {

    /** Whether this node has the lease. */
    boolean holds();

    Duration duration();

    /** Whether another node's process has certainly ended, and its lease with it. */
    boolean isGone(int nodeId);
}
