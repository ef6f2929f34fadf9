package akkord.protocol.partition;

/** The durability that a producer's acknowledgement waits for. */
public enum Acks {
    /** Nothing: answered before it is written. */
    NONE,
    /** The leader's log, without a flush. */
    LEADER,
    /** Every in-sync replica. */
    ALL
}
