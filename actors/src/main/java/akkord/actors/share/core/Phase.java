package akkord.actors.share.core;

/** The delivery state of an in-flight offset. */
public enum Phase {
    /** Any member can acquire it. */
    AVAILABLE,
    /** Locked by a member until it is acknowledged or the lock expires. */
    ACQUIRED,
    /** Accepted by a member. */
    ACKNOWLEDGED,
    /** Never delivered again: it was rejected, reached the delivery limit, or has no record. */
    ARCHIVED;

    boolean isDone() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }
}
