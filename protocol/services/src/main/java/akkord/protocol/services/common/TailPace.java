package akkord.protocol.services.common;

/** Where a reader inside the node gets a partition's new records. */
public enum TailPace {
    /** On the event loop that has written them, if there is one. The reader must not block. */
    PROMPT,
    /** On a thread that may wait for the disk. */
    BLOCKING
}
